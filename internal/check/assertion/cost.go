package assertion

import (
	"regexp"
	"regexp/syntax"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// This file counts the work that CEL's own cost misses. CEL counts a call only after it has ended, and as one operation if the types
// of its arguments are dynamic.

const (
	bytesPerCost    = 10
	freeParts       = 2       // of the body of a loop, which its macro adds
	itemCost        = 3       // of a list or map
	selectorCost    = 50      // of parsing one term
	patternByteCost = 100     // one class of characters can take long to parse
	instructionCost = 10      // of compiling a pattern
	timeZoneCost    = 500     // which is read from disk
	maxStringLength = 100_000 // which is also CEL's limit for the text of an expression
)

// spend ends the evaluation as CEL's limit does. A loop would swallow an error, and go on.
func (e *evaluator) spend(cost int) {
	if e.run.Spend(uint64(cost)) != nil {
		panic(interpreter.EvalCancelledError{Cause: interpreter.CostLimitExceeded, Message: ErrTooCostly.Error()})
	}
}

// spendOnLoops makes each turn of a loop pay for the parts of its body that CEL does not count.
func (e *evaluator) spendOnLoops(a *Assertion) cel.ProgramOption {
	parts := map[int64]int{} // by the id of the loop's condition
	for _, loop := range ast.MatchDescendants(ast.NavigateAST(a.ast.NativeRep()), ast.KindMatcher(ast.ComprehensionKind)) {
		body := ast.NavigateExpr(a.ast.NativeRep(), loop.AsComprehension().LoopStep())
		parts[loop.AsComprehension().LoopCondition().ID()] = max(0, len(ast.MatchDescendants(body, isUncounted))-freeParts)
	}

	return cel.CustomDecoratorV2(func(step interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		cost, isCondition := parts[step.ID()]
		if !isCondition {
			return step, nil
		}
		pay := func(args ...ref.Val) ref.Val {
			e.spend(cost)
			return args[0]
		}
		return interpreter.NewCall(step.ID(), "", "", []interpreter.InterpretableV2{step}, pay), nil
	})
}

func isUncounted(e ast.NavigableExpr) bool {
	isLogic := e.Kind() == ast.CallKind && slices.Contains([]string{operators.LogicalAnd, operators.LogicalOr, operators.Conditional}, e.AsCall().FunctionName())
	return isLogic || e.Kind() == ast.LiteralKind
}

// spendOnOperands pays for a comparison before it is made.
func (e *evaluator) spendOnOperands(a, b ref.Val) {
	e.spend(weightOf(a, MaxCost) + weightOf(b, MaxCost))
}

// weightOf returns the cost of reading all that a value contains. It stops counting above a limit.
func weightOf(v ref.Val, limit int) (weight int) {
	container, isContainer := v.(traits.Iterable)
	if !isContainer {
		return lengthOf(v) / bytesPerCost
	}

	mapping, isMap := v.(traits.Mapper)
	for it := container.Iterator(); weight <= limit && it.HasNext() == types.True; {
		item := it.Next()
		weight += itemCost + weightOf(item, limit-weight-itemCost)
		if isMap {
			weight += weightOf(mapping.Get(item), limit-weight)
		}
	}
	return weight
}

// lengthOf returns that of a string or of bytes, and 0 for other values.
func lengthOf(v ref.Val) int {
	switch text := v.(type) {
	case types.String:
		return len(text)
	case types.Bytes:
		return len(text)
	}
	return 0
}

// CallCost is for CEL. It replaces CEL's cost of a call by one that holds for dynamic types too.
func (*evaluator) CallCost(function, _ string, args []ref.Val, result ref.Val) *uint64 {
	if lengthOf(result) > maxStringLength {
		return new(uint64(MaxCost + 1))
	}

	cost := 1
	for _, arg := range args {
		cost += lengthOf(arg) / bytesPerCost
	}
	if len(args) == 2 && args[0].Type() == types.TimestampType && args[1].Type() == types.StringType {
		cost += timeZoneCost
	}
	_, isAccumulator := result.(traits.MutableLister)
	if list, isList := result.(traits.Lister); isList && function == operators.Add && !isAccumulator {
		size, _ := list.Size().(types.Int)
		cost += int(size)
	}
	return new(uint64(cost))
}

// pattern is a compiled regular expression. A match may visit each instruction for each byte.
type pattern struct {
	*regexp.Regexp
	instructions int
}

// replaceMatches gives a program the function matches of this evaluator.
func (e *evaluator) replaceMatches(step interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
	call, isCall := step.(interpreter.InterpretableCall)
	if !isCall || call.Function() != overloads.Matches {
		return step, nil
	}
	return interpreter.NewCall(call.ID(), call.Function(), call.OverloadID(), call.Args(), e.matches), nil
}

func (e *evaluator) matches(args ...ref.Val) ref.Val {
	text, isText := args[0].(types.String)
	source, isSource := args[1].(types.String)
	if !isText || !isSource {
		return types.NoSuchOverloadErr()
	}
	p, err := e.patternOf(string(source))
	if err != nil {
		return types.WrapErr(err)
	}

	e.spend(p.instructions * (len(text) + 1) / bytesPerCost)
	return types.Bool(p.MatchString(string(text)))
}

// patternOf compiles a pattern only once.
func (e *evaluator) patternOf(source string) (pattern, error) {
	if known, isKnown := e.patterns[source]; isKnown {
		return known, nil
	}

	e.spend(len(source) * patternByteCost)
	parsed, err := syntax.Parse(source, syntax.Perl)
	if err != nil {
		return pattern{}, err
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return pattern{}, err
	}

	e.spend(len(program.Inst) * instructionCost)
	compiled, err := regexp.Compile(source)
	if err != nil {
		return pattern{}, err
	}
	e.patterns[source] = pattern{compiled, len(program.Inst)}
	return e.patterns[source], nil
}
