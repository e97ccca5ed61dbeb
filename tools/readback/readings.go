package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// reading is a place that searches or compares a sentence.
type reading struct {
	place    string
	function string // such as "render.page.add"
	code     string
}

var (
	// The layers below these mostly read the text of users and of other programs.
	checkedPackage = regexp.MustCompile(`/pkg/(cli|render|internal/(task|load|model/coverage))(/|$)`)
	searchFunction = regexp.MustCompile(`^strings\.(Contains|Has|Cut|Index|LastIndex|EqualFold|Count|Split|TrimPrefix|TrimSuffix)` +
		`|^\(\*regexp\.Regexp\)\.(Match|Find)`)
	endFunction = regexp.MustCompile(`^strings\.(Has|Trim)(Prefix|Suffix)$`)
)

func findReadings(loaded []*packages.Package, s *sentences) []reading {
	var found []reading
	for _, pkg := range loaded {
		if !checkedPackage.MatchString(pkg.PkgPath) {
			continue
		}
		for _, file := range pkg.Syntax {
			for _, declaration := range file.Decls {
				found = append(found, readingsIn(pkg, declaration, s)...)
			}
		}
	}
	return found
}

func readingsIn(pkg *packages.Package, declaration ast.Decl, s *sentences) []reading {
	var found []reading
	ast.Inspect(declaration, func(node ast.Node) bool {
		code := readExpression(pkg.TypesInfo, node, s)
		if code == nil {
			return true
		}
		at := pkg.Fset.Position(code.Pos())
		file := strings.TrimPrefix(at.Filename, pkg.Module.Dir+string(filepath.Separator))
		found = append(found, reading{
			place:    fmt.Sprintf("%s:%d", filepath.ToSlash(file), at.Line),
			function: declarationName(pkg, declaration),
			code:     types.ExprString(code),
		})
		return true
	})
	return found
}

// readExpression returns the expression with which a node reads a sentence, or nil if it reads none.
func readExpression(info *types.Info, node ast.Node, s *sentences) ast.Expr {
	isSentence := func(value ast.Expr) bool {
		_, isConstant := constantText(info, value)
		return !isConstant && s.originOf(info, value) != other
	}
	// Looking for nothing, for a space or for a line break is layout, which does not depend on the wording.
	isLayout := func(value ast.Expr) bool {
		text, isConstant := constantText(info, value)
		return isConstant && strings.TrimSpace(text) == ""
	}
	switch n := node.(type) {
	case *ast.CallExpr:
		callee := typeutil.StaticCallee(info, n)
		if callee == nil || joinsSentences(info, callee, n) {
			return nil
		}
		if searchFunction.MatchString(callee.FullName()) && slices.ContainsFunc(n.Args, isSentence) && !slices.ContainsFunc(n.Args, isLayout) {
			return n
		}
	case *ast.BinaryExpr:
		compares := n.Op == token.EQL || n.Op == token.NEQ
		operands := []ast.Expr{n.X, n.Y}
		isNil := info.Types[n.Y].IsNil()
		if compares && !isNil && slices.ContainsFunc(operands, isSentence) && !slices.ContainsFunc(operands, isLayout) {
			return n
		}
	case *ast.SwitchStmt:
		if n.Tag != nil && isSentence(n.Tag) {
			return n.Tag
		}
	}
	return nil
}

// joinsSentences reports whether a call only looks at the punctuation at one end of a text.
func joinsSentences(info *types.Info, callee *types.Func, call *ast.CallExpr) bool {
	if !endFunction.MatchString(callee.FullName()) {
		return false
	}
	end, isConstant := constantText(info, call.Args[1])
	return isConstant && strings.Trim(end, " .,:;?") == ""
}

func declarationName(pkg *packages.Package, declaration ast.Decl) string {
	function, ok := declaration.(*ast.FuncDecl)
	if !ok {
		return pkg.Name
	}
	if function.Recv == nil {
		return pkg.Name + "." + function.Name.Name
	}
	receiver := strings.TrimPrefix(types.ExprString(function.Recv.List[0].Type), "*")
	return pkg.Name + "." + receiver + "." + function.Name.Name
}
