// Package expression adapts CEL to shares: it compares numbers with a tolerance, and finds mistakes in assertions.
package expression

import (
	"math"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// tolerance is absolute for shares, and relative for larger numbers such as rates.
const tolerance = 1e-12

// TolerantComparisons makes a program treat numbers as equal if they differ only by a rounding error. Rounding the shares
// instead would break sums, and comparisons with fractions such as 1.0/3.0.
func TolerantComparisons() cel.ProgramOption {
	return cel.CustomDecoratorV2(func(step interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		call, isCall := step.(interpreter.InterpretableCall)
		if !isCall {
			return step, nil
		}
		compare := comparisonOf(call.Function())
		if compare == nil {
			return step, nil
		}

		apply := func(args ...ref.Val) ref.Val { return compare(args[0], args[1]) }
		return interpreter.NewCall(call.ID(), call.Function(), call.OverloadID(), call.Args(), apply), nil
	})
}

type comparison func(a, b ref.Val) ref.Val

// comparisonOf returns nil for a function that is not a comparison.
func comparisonOf(function string) comparison {
	switch function {
	case operators.Equals:
		return func(a, b ref.Val) ref.Val { return types.Bool(equal(a, b)) }
	case operators.NotEquals:
		return func(a, b ref.Val) ref.Val { return types.Bool(!equal(a, b)) }
	case operators.Less:
		return ordered(-1)
	case operators.LessEquals:
		return ordered(-1, 0)
	case operators.Greater:
		return ordered(1)
	case operators.GreaterEquals:
		return ordered(0, 1)
	case operators.In:
		return isIn
	}
	return nil
}

// ordered returns the comparison that holds if a minus b has one of the signs.
func ordered(signs ...types.Int) comparison {
	return func(a, b ref.Val) ref.Val {
		comparer, hasOrder := a.(traits.Comparer)
		switch {
		case !hasOrder:
			return types.NoSuchOverloadErr()
		case isNaN(a) || isNaN(b):
			return types.False
		case areClose(a, b):
			return types.Bool(slices.Contains(signs, 0))
		}

		order := comparer.Compare(b)
		if sign, isSign := order.(types.Int); isSign {
			return types.Bool(slices.Contains(signs, sign))
		}
		return order // an error
	}
}

func equal(a, b ref.Val) bool {
	left, leftIsList := a.(traits.Lister)
	right, rightIsList := b.(traits.Lister)
	if leftIsList && rightIsList {
		return slices.EqualFunc(itemsOf(left), itemsOf(right), equal)
	}
	return areClose(a, b) || types.Equal(a, b) == types.True
}

func isIn(item, container ref.Val) ref.Val {
	switch c := container.(type) {
	case traits.Lister:
		return types.Bool(slices.ContainsFunc(itemsOf(c), func(other ref.Val) bool { return equal(item, other) }))
	case traits.Container:
		return c.Contains(item)
	}
	return types.NoSuchOverloadErr()
}

func itemsOf(list traits.Lister) (items []ref.Val) {
	for it := list.Iterator(); it.HasNext() == types.True; {
		items = append(items, it.Next())
	}
	return items
}

// areClose is false for two integers, which have no rounding error.
func areClose(a, b ref.Val) bool {
	if a.Type() != types.DoubleType && b.Type() != types.DoubleType {
		return false
	}
	x, xIsNumber := number(a)
	y, yIsNumber := number(b)
	if !xIsNumber || !yIsNumber {
		return false
	}

	scale := max(1, min(math.Abs(x), math.Abs(y)))
	return math.Abs(x-y)/scale <= tolerance
}

func isNaN(v ref.Val) bool {
	x, _ := number(v)
	return math.IsNaN(x)
}

func number(v ref.Val) (float64, bool) {
	switch n := v.(type) {
	case types.Double:
		return float64(n), true
	case types.Int:
		return float64(n), true
	case types.Uint:
		return float64(n), true
	}
	return 0, false
}
