package assertion

import (
	"fmt"

	"cel.dev/cel-go/common/ast"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// This file refuses a standing assertion whose types and values could grow too fast for any count of the cost. Each loop of
// [1].map(x, [x, x]).map(x, [x, x]) doubles them, even while they are checked.

const (
	maxLiteralItems = 1000   // in all lists and maps of an assertion
	maxLiteralBytes = 10_000 // of one string
	maxGrowth       = 1000   // see growthOf
)

// checkSize leaves syntax errors to the compiler.
func checkSize(text string) error {
	env, err := newEnvironment(nil)
	if err != nil {
		return err
	}
	parsed, _ := env.Parse(text)
	if parsed == nil {
		return nil
	}

	root := ast.NavigateAST(parsed.NativeRep())
	items, longest := 0, 0
	for _, e := range ast.MatchDescendants(root, ast.AllMatcher()) {
		items += e.AsList().Size() + e.AsMap().Size()
		longest = max(longest, lengthOf(e.AsLiteral()))
	}
	switch {
	case items > maxLiteralItems:
		return hint.Errorf("its lists and maps have more than %d items; split it into several assertions", maxLiteralItems)
	case longest > maxLiteralBytes:
		return fmt.Errorf("one of its strings has more than %d bytes", maxLiteralBytes)
	case growthOf(root) > maxGrowth:
		return hint.Errorf("its loops are nested too deeply, or use their variables too often; split it into several assertions")
	}
	return nil
}

// growthOf multiplies the uses of the variables of loops that are nested or chained. A loop counts at least twice.
func growthOf(e ast.NavigableExpr) int {
	if e.Kind() != ast.ComprehensionKind {
		growth := 1
		for _, child := range e.Children() {
			growth = max(growth, growthOf(child))
		}
		return growth
	}

	variable := e.AsComprehension().IterVar()
	growth, uses := 1, 0
	for _, child := range e.Children() {
		growth = min(growth*growthOf(child), maxGrowth+1)
		if child.ID() == e.AsComprehension().LoopStep().ID() {
			uses = len(ast.MatchDescendants(child, func(part ast.NavigableExpr) bool { return part.AsIdent() == variable }))
		}
	}
	return growth * max(uses, 2)
}
