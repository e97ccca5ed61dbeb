package assertion

import (
	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/interpreter"
)

type operator func(a, b ref.Val) ref.Val

// operands describes the two sides of an operator.
type operands struct {
	left, right description
	answersTo   NameTest
}

func (o operands) hasCount() bool { return o.left.role == countRole || o.right.role == countRole }

// Operators gives the expression's program the comparisons and the arithmetic of this package. before, which may be nil, sees the
// operands first.
func (a *Analysis) Operators(answersTo NameTest, before func(a, b ref.Val)) cel.ProgramOption {
	replacements := map[int64]operator{}
	for _, e := range a.parts {
		if call := e.AsCall(); len(call.Args()) == 2 {
			replacements[e.ID()] = a.operatorOf(call, answersTo)
		}
	}

	return cel.CustomDecoratorV2(func(step interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		call, isCall := step.(interpreter.InterpretableCall)
		replacement := replacements[step.ID()]
		if !isCall || replacement == nil {
			return step, nil
		}

		apply := func(args ...ref.Val) ref.Val {
			if before != nil {
				before(args[0], args[1])
			}
			return replacement(args[0], args[1])
		}
		return interpreter.NewCall(call.ID(), call.Function(), call.OverloadID(), call.Args(), apply), nil
	})
}

// operatorOf returns nil if CEL's own operator applies.
func (a *Analysis) operatorOf(call ast.CallExpr, answersTo NameTest) operator {
	sides := operands{a.of(call.Args()[0]), a.of(call.Args()[1]), answersTo}
	if compare := sides.comparison(call.FunctionName()); compare != nil {
		return compare
	}
	if sides.hasCount() {
		return arithmeticOf(call.FunctionName())
	}
	return nil
}

// arithmeticOf returns an operator that takes any two numbers. As a CEL integer, a count could not be multiplied by 0.5, and
// healthy("all") / count("all") would be rounded down to 0. As a double, it could not be multiplied by 2.
func arithmeticOf(function string) operator {
	compute := map[string]func(types.Double, ref.Val) ref.Val{
		operators.Add:      types.Double.Add,
		operators.Subtract: types.Double.Subtract,
		operators.Multiply: types.Double.Multiply,
		operators.Divide:   types.Double.Divide,
	}[function]
	if compute == nil {
		return nil
	}

	return func(a, b ref.Val) ref.Val {
		x, xIsNumber := number(a)
		y, yIsNumber := number(b)
		if !xIsNumber || !yIsNumber {
			return types.NoSuchOverloadErr()
		}
		return compute(types.Double(x), types.Double(y))
	}
}
