package expression

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
)

// ShareFunction is the name of the function that adds up the shares of a selection.
const ShareFunction = "share"

// percentage captures a number before a % that has no second operand. It matches strings too, so as to skip them.
var percentage = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|(\d*\.?\d+)\s*%\s*(?:$|[^\w\s(])`)

// PercentHints says how to write the first percentage in an expression that does not compile, if it has one.
func PercentHints(text string) []string {
	for _, match := range percentage.FindAllStringSubmatch(text, -1) {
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

// Warnings describes each comparison of a share with a constant that no share can reach.
func Warnings(text string) (warnings []string) {
	for _, e := range find(text, ast.CallKind) {
		call := e.AsCall()
		if comparisonOf(call.FunctionName()) == nil {
			continue
		}

		for i, operand := range call.Args() {
			constant, isConstant := number(operand.AsLiteral())
			if isConstant && constant > upperBound(call.Args()[1-i]) {
				warnings = append(warnings, fmt.Sprintf("the comparison with %g always has the same result; %s", constant, adviseFraction(constant)))
			}
		}
	}
	return slices.Compact(warnings)
}

// Uses reports whether an expression refers to a variable.
func Uses(text, variable string) bool {
	return slices.ContainsFunc(find(text, ast.IdentKind), func(e ast.NavigableExpr) bool { return e.AsIdent() == variable })
}

// find returns the parts of an expression that are of one kind. Errors are left to the compiler.
func find(text string, kind ast.ExprKind) []ast.NavigableExpr {
	env, err := cel.NewEnv()
	if err != nil {
		return nil
	}
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil
	}
	return ast.MatchDescendants(ast.NavigateAST(parsed.NativeRep()), ast.KindMatcher(kind))
}

// upperBound limits the value of a share, or of a sum or difference of shares. It is infinite for anything else.
func upperBound(e ast.Expr) float64 {
	if isShare(e) {
		return 1
	}
	switch call := e.AsCall(); call.FunctionName() {
	case operators.Add, operators.Subtract:
		return upperBound(call.Args()[0]) + upperBound(call.Args()[1])
	}
	return math.Inf(1)
}

func isShare(e ast.Expr) bool {
	switch e.Kind() {
	case ast.CallKind:
		return e.AsCall().FunctionName() == ShareFunction
	case ast.IdentKind:
		return isShareField("", e.AsIdent())
	case ast.SelectKind:
		return isShareField(e.AsSelect().Operand().AsIdent(), e.AsSelect().FieldName())
	}
	return false
}

func isShareField(object, field string) bool {
	switch field {
	case "share", "busy_share", "peak_share", "sampled_share", "configured", "cross_zone", "lost", "to_dead", "fail_reported", "fail_unreported":
		return true
	case "dropped", "unavailable", "local_reply", "untraced":
		return object != "sample" // which counts requests
	case "success", "failed":
		return object == "outcome" // a failure counts hosts
	}
	return false
}
