package assertion

import (
	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"

	"github.com/edsctl/edsctl/pkg/internal/engine/expression"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostselect"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Scope is a set of related results, such as all routes of a proxy or all versions of an assignment. A selector that matches
// in one of them is not a typing mistake, so its share is 0 in the others. The zero value is an empty scope.
type Scope struct {
	matched map[string]bool // by the text of the selector
}

// Add adds a result to the scope. r may be nil.
func (s *Scope) Add(assertions []*Assertion, r *simulate.Result) {
	if s.matched == nil {
		s.matched = map[string]bool{}
	}
	for _, a := range assertions {
		for text, selection := range literalSelectors(a.ast) {
			if r != nil && !s.matched[text] {
				_, err := r.Share(selection)
				s.matched[text] = err == nil
			}
		}
	}
}

// literalSelectors returns the quoted arguments of share, with lists taken apart. Invalid ones are reported when the expression is evaluated.
func literalSelectors(checked *cel.Ast) map[string]selector.Selector {
	selectors := map[string]selector.Selector{}
	for _, call := range ast.MatchDescendants(ast.NavigateAST(checked.NativeRep()), ast.FunctionMatcher(expression.ShareFunction)) {
		if arg := call.AsCall().Args()[0]; arg.Kind() == ast.LiteralKind {
			text, _ := arg.AsLiteral().Value().(string)
			if selection, err := selector.Parse(text); err == nil {
				for _, member := range hostselect.Members(selection) {
					selectors[member.String()] = member
				}
			}
		}
	}
	return selectors
}
