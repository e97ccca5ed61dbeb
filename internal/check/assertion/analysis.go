package assertion

import (
	"cmp"
	"maps"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/selector"
)

// The functions that take a selector.
const (
	ShareFunction   = "share"
	CountFunction   = "count"
	HealthyFunction = "healthy"
)

// Analysis knows which fields of a result the parts of an expression stand for.
type Analysis struct {
	source       *ast.SourceInfo
	parts        []ast.Expr            // the inner ones first
	descriptions map[int64]description // by the id of the part
}

// Analyze describes the parts of an expression.
func Analyze(tree *cel.Ast) *Analysis {
	a := &Analysis{source: tree.NativeRep().SourceInfo(), descriptions: map[int64]description{}}
	a.visit(tree.NativeRep().Expr(), resultFields())
	return a
}

// analyzeText finds no parts in an invalid expression. Errors are left to the compiler.
func analyzeText(text string) *Analysis {
	env, err := cel.NewEnv(cel.EnableMacroCallTracking())
	if err != nil {
		return &Analysis{}
	}
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return &Analysis{}
	}
	return Analyze(parsed)
}

// Uses reports whether an expression refers to a variable.
func Uses(text, variable string) bool { return analyzeText(text).Uses(variable) }

// Uses reports whether the expression refers to a variable.
func (a *Analysis) Uses(variable string) bool {
	return slices.ContainsFunc(a.parts, func(e ast.Expr) bool { return e.AsIdent() == variable })
}

// UsesShares reports whether an expression reads a fraction of the requests.
func UsesShares(text string) bool {
	a := analyzeText(text)
	return slices.ContainsFunc(a.parts, func(e ast.Expr) bool { return a.of(e).role == shareRole })
}

// healthFields are the fields, apart from shares, that follow from the health of hosts.
var healthFields = []string{"healthy", "degraded", "excluded", "panic", "availability", "load", "effective_weight"}

// UsesHealth reports whether an expression reads the health of hosts, or selects by it.
func UsesHealth(text string) bool {
	a := analyzeText(text)
	readsHealth := func(e ast.Expr) bool {
		field := cmp.Or(e.AsIdent(), e.AsSelect().FieldName())
		return a.of(e).role == healthRole || e.AsCall().FunctionName() == HealthyFunction || slices.Contains(healthFields, field)
	}
	selectsByHealth := func(argument string) bool {
		s, err := selector.Parse(argument)
		return err == nil && selector.UsesHealth(s)
	}
	return slices.ContainsFunc(a.parts, readsHealth) || slices.ContainsFunc(a.Arguments(CountFunction), selectsByHealth)
}

// QuantifiesEndpoints reports whether the expression uses all or exists over the endpoints.
func (a *Analysis) QuantifiesEndpoints() bool {
	return slices.ContainsFunc(a.parts, func(e ast.Expr) bool {
		isQuantifier := e.Kind() == ast.ComprehensionKind && a.of(e).kind != listKind
		return isQuantifier && a.of(e.AsComprehension().IterRange()).role == endpointsRole
	})
}

// Arguments returns the quoted strings that the expression passes to some functions, directly or from a list.
func (a *Analysis) Arguments(functions ...string) (literals []string) {
	for _, e := range a.parts {
		if call := e.AsCall(); slices.Contains(functions, call.FunctionName()) {
			for _, arg := range call.Args() {
				literals = append(literals, a.of(arg).literals...)
			}
		}
	}
	return literals
}

// ComparedAddresses returns the quoted strings that the expression compares with an address, and that can be one.
func (a *Analysis) ComparedAddresses() (literals []string) {
	for _, e := range a.parts {
		switch call := e.AsCall(); call.FunctionName() {
		case operators.Equals, operators.NotEquals, operators.In:
			left, right := innermost(a.of(call.Args()[0])), innermost(a.of(call.Args()[1]))
			if left.role == addressRole || right.role == addressRole {
				literals = slices.Concat(literals, left.literals, right.literals)
			}
		}
	}
	return slices.DeleteFunc(literals, func(text string) bool { return !canNameAddress(text) })
}

// innermost describes the items of a list, or else the value itself.
func innermost(d description) description {
	for d.kind == listKind {
		d = d.element()
	}
	return d
}

func (a *Analysis) of(e ast.Expr) description { return a.descriptions[e.ID()] }

func (a *Analysis) visit(e ast.Expr, variables map[string]description) (d description) {
	switch e.Kind() {
	case ast.LiteralKind:
		d = describeLiteral(e.AsLiteral())
	case ast.IdentKind:
		d = variables[e.AsIdent()]
	case ast.SelectKind:
		d = a.visit(e.AsSelect().Operand(), variables).fields[e.AsSelect().FieldName()]
		if e.AsSelect().IsTestOnly() {
			d = description{kind: boolKind}
		}
	case ast.ListKind:
		d = description{kind: listKind}
		for _, item := range e.AsList().Elements() {
			d = either(d, listOf(a.visit(item, variables)))
		}
	case ast.MapKind:
		d = description{kind: objectKind}
		for _, entry := range e.AsMap().Entries() {
			a.visit(entry.AsMapEntry().Key(), variables)
			a.visit(entry.AsMapEntry().Value(), variables)
		}
	case ast.CallKind:
		d = a.visitCall(e.AsCall(), variables)
	case ast.ComprehensionKind:
		d = a.visitMacro(e.AsComprehension(), variables)
	}

	a.parts = append(a.parts, e)
	a.descriptions[e.ID()] = d
	return d
}

func (a *Analysis) visitCall(call ast.CallExpr, variables map[string]description) description {
	var args []description
	if call.IsMemberFunction() {
		args = append(args, a.visit(call.Target(), variables))
	}
	for _, arg := range call.Args() {
		args = append(args, a.visit(arg, variables))
	}

	if len(args) == 0 {
		return description{}
	}
	return describeCall(call.FunctionName(), args)
}

// visitMacro describes the list that filter or map builds. It says nothing about the value of the other macros.
func (a *Analysis) visitMacro(loop ast.ComprehensionExpr, variables map[string]description) description {
	list := a.visit(loop.IterRange(), variables)
	inner := maps.Clone(variables)
	inner[loop.IterVar()] = list.element()
	inner[loop.AccuVar()] = a.visit(loop.AccuInit(), variables)

	built := a.visit(loop.LoopStep(), inner)
	if built.kind != listKind {
		return description{}
	}
	if list.role == endpointsRole {
		built.role = endpointsRole
	}
	return built
}

func describeLiteral(value ref.Val) description {
	switch v := value.(type) {
	case types.String:
		return description{kind: stringKind, literals: []string{string(v)}}
	case types.Bool:
		return description{kind: boolKind}
	case types.Int, types.Uint, types.Double:
		return description{kind: numberKind}
	}
	return description{}
}

func describeCall(function string, args []description) description {
	switch function {
	case ShareFunction:
		return description{kind: numberKind, role: shareRole}
	case CountFunction, HealthyFunction:
		return description{kind: numberKind, role: countRole}
	case overloads.Size:
		return description{kind: numberKind}
	case overloads.TypeConvertDyn:
		return args[0]
	case overloads.TypeConvertString:
		if args[0].kind == stringKind {
			return args[0]
		}
	case operators.Conditional:
		return either(args[1], args[2])
	case operators.Index:
		if names := args[1].literals; len(names) == 1 {
			return args[0].fields[names[0]]
		}
		item := args[0].element()
		item.literals = nil // only one of them is meant
		return item
	case operators.Add, operators.Subtract, operators.Multiply, operators.Divide:
		if (operands{left: args[0], right: args[1]}).hasCount() {
			return description{kind: numberKind, role: countRole}
		}
		both := either(args[0], args[1])
		return description{kind: both.kind, item: both.item}
	}
	return description{}
}

// either describes a value that is one of two.
func either(a, b description) description {
	isAlike := a.role == b.role && slices.Equal(a.words, b.words) && slices.Equal(a.fieldNames(), b.fieldNames())
	switch {
	case a.kind != b.kind:
		return description{}
	case a.kind == listKind && a.item == nil:
		return b
	case a.kind == listKind && b.item == nil:
		return a
	case a.kind == listKind:
		return listOf(either(*a.item, *b.item))
	case !isAlike:
		return description{kind: a.kind}
	}

	a.literals = grouping.Distinct(slices.Concat(a.literals, b.literals))
	return a
}
