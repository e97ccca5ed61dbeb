package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestReleasedCodes pins the values that programs compare in JSON output: cause and reason codes, states, effects and kinds of change.
func TestReleasedCodes(t *testing.T) {
	t.Parallel()
	var lines []string
	for command, dirs := range map[string][]string{
		"why":    {"internal/task/why/diagnose"},
		"status": {"internal/task/status/drift", "internal/admin/admindump", "internal/admin/delivery"},
		"diff":   {"internal/traffic/diff", "internal/task/diff/gate", "internal/task/diff/result"},
	} {
		for _, dir := range dirs {
			for _, constant := range typedStringConstants(t, filepath.Join("../..", dir)) {
				if isProse := strings.HasPrefix(constant, "LoadGap "); !isProse {
					lines = append(lines, command+" "+constant)
				}
			}
		}
	}
	checkPinned(t, "codes.txt", append(lines, documentedCodes(t)...))
}

// documentedCodes lists the rows of the generated page of codes, as SECTION: CODE. They include the gate's kinds, which have no type.
func documentedCodes(t *testing.T) []string {
	t.Helper()
	page, err := os.ReadFile("../../docs/reference/codes.md")
	if err != nil {
		t.Fatal(err)
	}
	var codes []string
	section := ""
	for line := range strings.Lines(string(page)) {
		if title, ok := strings.CutPrefix(line, "## "); ok {
			section = strings.TrimSpace(title)
		} else if row, ok := strings.CutPrefix(line, "| `"); ok {
			code, _, _ := strings.Cut(row, "`")
			codes = append(codes, section+": "+code)
		}
	}
	return codes
}

// typedStringConstants lists the string constants of a package that have a declared type, as TYPE "VALUE".
func typedStringConstants(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var constants []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || spec.Type == nil || len(spec.Values) != 1 {
				continue
			}
			if value, ok := spec.Values[0].(*ast.BasicLit); ok && value.Kind == token.STRING {
				typeName := types.ExprString(spec.Type)
				unqualified := typeName[strings.LastIndex(typeName, ".")+1:]
				constants = append(constants, unqualified+" "+value.Value)
			}
		}
	}
	return constants
}
