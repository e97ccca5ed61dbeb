package assertion

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/parser"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// percentage captures a number before a % that has no second operand. It matches strings too, so as to skip them.
var percentage = lazy.Regexp(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|(\d*\.?\d+)\s*%\s*(?:$|[^\w\s(])`)

// PercentHints says how to write the first percentage in an expression that does not compile, if it has one.
func PercentHints(text string) []string {
	for _, match := range percentage().FindAllStringSubmatch(text, -1) {
		if percent, err := strconv.ParseFloat(match[1], 64); err == nil {
			return []string{adviseFraction(percent)}
		}
	}
	return nil
}

func adviseFraction(percent float64) string {
	const rule = "shares are fractions from 0 to 1"
	if percent > 100 {
		return rule
	}
	return fmt.Sprintf("%s, so write %.12g for %g%%", rule, percent/100, percent)
}

// Mistakes describes each field that no result can have, each comparison whose result is always the same, and each value that
// is used as a condition but is never true or false.
func Mistakes(text string) (mistakes []string) {
	a := analyzeText(text)
	for _, e := range a.parts {
		for _, mistake := range append(a.mistakesIn(e), a.nonBooleansIn(e)...) {
			if !slices.Contains(mistakes, mistake) {
				mistakes = append(mistakes, mistake)
			}
		}
	}
	return mistakes
}

// operand is a value with the words by which a message refers to it.
type operand struct {
	description
	text string
}

func (a *Analysis) operand(e ast.Expr) operand {
	text, err := parser.Unparse(e, a.source, parser.WrapOnColumn(math.MaxInt32))
	if err != nil {
		text = "the value"
	}
	return operand{a.of(e), text}
}

func (o operand) member() operand { return operand{o.element(), "each item of " + o.text} }

func (a *Analysis) mistakesIn(e ast.Expr) []string {
	if e.Kind() == ast.SelectKind {
		return unknownFields(a.operand(e.AsSelect().Operand()), e.AsSelect().FieldName())
	}
	args := e.AsCall().Args()
	if len(args) != 2 {
		return nil
	}

	left, right := a.operand(args[0]), a.operand(args[1])
	switch e.AsCall().FunctionName() {
	case operators.Index:
		return unknownFields(left, right.literals...)
	case operators.In:
		if right.kind == objectKind {
			return unknownFields(right, left.literals...)
		}
		return neverEqual(left, right.member())
	case operators.Equals, operators.NotEquals:
		return append(neverEqual(left, right), a.unreachableNumbers(args)...)
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		return append(differentKinds(left, right), a.unreachableNumbers(args)...)
	}
	return nil
}

// nonBooleansIn finds mistakes such as !healthy(X), which the compiler accepts because values are dynamically typed.
func (a *Analysis) nonBooleansIn(e ast.Expr) (mistakes []string) {
	for _, condition := range a.conditionsIn(e) {
		switch o := a.operand(condition); o.kind {
		case boolKind, unknownKind:
		case numberKind:
			mistakes = append(mistakes, fmt.Sprintf("%s is a number, not true or false; compare it, as in %[1]s > 0", o.text))
		default:
			mistakes = append(mistakes, fmt.Sprintf("%s is %s, not true or false", o.text, o.kind))
		}
	}
	return mistakes
}

// conditionsIn returns what must be true or false: the operands of a logical operator, or the whole expression.
func (a *Analysis) conditionsIn(e ast.Expr) []ast.Expr {
	switch call := e.AsCall(); call.FunctionName() {
	case operators.LogicalNot, operators.LogicalAnd, operators.LogicalOr:
		return call.Args()
	case operators.Conditional:
		return call.Args()[:1]
	}
	if whole := a.parts[len(a.parts)-1]; e.ID() == whole.ID() {
		return []ast.Expr{whole}
	}
	return nil
}

func unknownFields(o operand, names ...string) (mistakes []string) {
	isOpenObject := o.kind == objectKind && o.fields == nil
	if o.kind == unknownKind || isOpenObject {
		return nil
	}

	for _, name := range names {
		if _, exists := o.fields[name]; !exists {
			mistakes = append(mistakes, fmt.Sprintf("%s never has a field %q; it is %s", o.text, name, o.forms()))
		}
	}
	return mistakes
}

func neverEqual(left, right operand) []string {
	switch {
	case left.kind == listKind && right.kind == listKind:
		return neverEqual(left.member(), right.member())
	case left.hasName() && right.hasName():
		return append(impossibleNames(left, right.literals), impossibleNames(right, left.literals)...)
	}
	return differentKinds(left, right)
}

// hasName reports whether a value can equal a string.
func (d description) hasName() bool { return d.kind == stringKind || d.role == localityRole }

func differentKinds(left, right operand) []string {
	if left.kind == right.kind || left.kind == unknownKind || right.kind == unknownKind {
		return nil
	}
	return []string{fmt.Sprintf("the two sides can never match: %s is %s, but %s is %s", left.text, left.forms(), right.text, right.forms())}
}

func impossibleNames(field operand, names []string) (mistakes []string) {
	for _, name := range names {
		switch {
		case field.role == localityRole && !isLocalityName(name):
			const format = `%q is compared with the whole name of a locality, such as "eu/b"; for a part of it, use locality.zone or locality.region`
			mistakes = append(mistakes, fmt.Sprintf(format, name))
		case !field.canBe(name):
			mistakes = append(mistakes, fmt.Sprintf("%s is never %q; it is %s", field.text, name, field.forms()))
		}
	}
	return mistakes
}

func (d description) canBe(name string) bool {
	switch {
	case d.role == addressRole && name == "":
		return d.mayBeEmpty
	case d.role == addressRole:
		return canNameAddress(name)
	case d.role == healthRole:
		return slices.ContainsFunc(d.words, func(word string) bool { return strings.EqualFold(word, name) })
	}
	return d.words == nil || slices.Contains(d.words, name)
}

// boundTolerance lets a bound such as 1.01 allow for rounding, which is no mistake.
const boundTolerance = 1.1

// unreachableNumbers describes a comparison of a share with a constant that no share can reach.
func (a *Analysis) unreachableNumbers(sides []ast.Expr) (mistakes []string) {
	for i, side := range sides {
		constant, isConstant := number(side.AsLiteral())
		if isConstant && constant > boundTolerance*a.upperBound(sides[1-i]) {
			mistakes = append(mistakes, fmt.Sprintf("the comparison with %g always has the same result; %s", constant, adviseFraction(constant)))
		}
	}
	return mistakes
}

// upperBound limits the value of a share, or of a sum or difference of shares. It is infinite for anything else.
func (a *Analysis) upperBound(e ast.Expr) float64 {
	if a.of(e).role == shareRole {
		return 1
	}
	switch call := e.AsCall(); call.FunctionName() {
	case operators.Add, operators.Subtract:
		return a.upperBound(call.Args()[0]) + a.upperBound(call.Args()[1])
	}
	return math.Inf(1)
}
