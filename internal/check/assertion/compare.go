package assertion

import (
	"math"
	"slices"

	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
)

// This file compares numbers with a tolerance.

// tolerance is absolute for shares, and relative for larger numbers such as rates. Rounding the shares instead would break
// sums, and comparisons with fractions such as 1.0/3.0.
const tolerance = 1e-12

// comparison returns nil for a function that is not a comparison.
func (o operands) comparison(function string) operator {
	switch function {
	case operators.Equals:
		return func(a, b ref.Val) ref.Val { return types.Bool(o.equal(a, b)) }
	case operators.NotEquals:
		return func(a, b ref.Val) ref.Val { return types.Bool(!o.equal(a, b)) }
	case operators.Less:
		return ordered(-1)
	case operators.LessEquals:
		return ordered(-1, 0)
	case operators.Greater:
		return ordered(1)
	case operators.GreaterEquals:
		return ordered(0, 1)
	case operators.In:
		return o.isIn
	}
	return nil
}

// ordered returns the comparison that holds if a minus b has one of the signs.
func ordered(signs ...types.Int) operator {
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

func (o operands) equal(a, b ref.Val) bool {
	left, leftIsList := a.(traits.Lister)
	right, rightIsList := b.(traits.Lister)
	if leftIsList && rightIsList {
		return slices.EqualFunc(itemsOf(left), itemsOf(right), operands{o.left.element(), o.right.element(), o.answersTo}.equal)
	}
	if o.left.isNamedBy(a, b, o.answersTo) || o.right.isNamedBy(b, a, o.answersTo) {
		return true
	}
	return areClose(a, b) || types.Equal(a, b) == types.True
}

func (o operands) isIn(item, container ref.Val) ref.Val {
	members, ok := container.(traits.Iterable) // a list, or the keys of a map
	if !ok {
		return types.NoSuchOverloadErr()
	}
	sides := operands{o.left, o.right.element(), o.answersTo}
	return types.Bool(slices.ContainsFunc(itemsOf(members), func(member ref.Val) bool { return sides.equal(item, member) }))
}

func itemsOf(list traits.Iterable) (items []ref.Val) {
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
