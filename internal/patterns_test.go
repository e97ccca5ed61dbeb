package internal_test

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLazyPatternsCompile finds the mistakes that would otherwise show only when a pattern is first used.
func TestLazyPatternsCompile(t *testing.T) {
	t.Parallel()
	fset := token.NewFileSet()
	packages := map[string][]*ast.File{}
	parse := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		f, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
		packages[filepath.Dir(path)] = append(packages[filepath.Dir(path)], f)
		return err
	}
	if err := errors.Join(filepath.WalkDir(".", parse), filepath.WalkDir("../pkg", parse)); err != nil {
		t.Fatal(err)
	}

	checked := 0
	for dir, files := range packages {
		for at, pattern := range constantPatterns(fset, dir, files) {
			checked++
			if _, err := regexp.Compile(pattern); err != nil {
				t.Errorf("%s: %v", fset.Position(at), err)
			}
		}
	}
	if checked < 200 {
		t.Errorf("only %d patterns were checked", checked)
	}
}

// constantPatterns returns the arguments of lazy.Regexp that can be evaluated without another package.
func constantPatterns(fset *token.FileSet, dir string, files []*ast.File) map[token.Pos]string {
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	pkg, _ := config.Check(dir, fset, files, nil) // it reports every import as missing

	patterns := map[token.Pos]string{}
	for _, f := range files {
		for n := range ast.Preorder(f) {
			call, ok := n.(*ast.CallExpr)
			if !ok || types.ExprString(call.Fun) != "lazy.Regexp" {
				continue
			}

			info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
			if err := types.CheckExpr(fset, pkg, token.NoPos, call.Args[0], info); err != nil {
				continue
			}
			if value := info.Types[call.Args[0]].Value; value != nil {
				patterns[call.Pos()] = constant.StringVal(value)
			}
		}
	}
	return patterns
}
