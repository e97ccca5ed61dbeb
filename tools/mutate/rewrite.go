package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/tools/go/packages"
)

// switchSource is the package that the rewritten files call. It exists only in the overlay.
//
//go:embed testdata/switch.go
var switchSource string

const (
	switchDir    = "internal/mutantswitch"
	switchImport = `; import mutantswitch "github.com/edsctl/edsctl/` + switchDir + `"`
)

func (p project) overlayFile() string { return filepath.Join(p.work, "overlay.json") }

// writeOverlay writes a build overlay in which each mutated operator is a call that applies the mutation on demand.
func (p project) writeOverlay(ctx context.Context, dirs []string, mutants []*mutant) error {
	var patterns []string
	for _, dir := range dirs {
		patterns = append(patterns, "./"+dir)
	}
	loaded, err := packages.Load(&packages.Config{Context: ctx, Dir: p.root, Mode: packages.LoadSyntax}, patterns...)
	if err != nil {
		return err
	}
	if packages.PrintErrors(loaded) > 0 {
		return errors.New("the packages do not compile")
	}
	sites := map[site]*mutant{}
	for _, m := range mutants {
		sites[site{filepath.Join(p.root, m.file), m.Line, m.Column, m.Type == boundary}] = m
	}
	sources := map[string]string{
		filepath.Join(p.root, switchDir, "switch.go"): fmt.Sprintf("%s\nconst runPrefix = %q\n", switchSource, filepath.Join(p.work, runPrefix)),
	}
	for _, pkg := range loaded {
		for _, file := range pkg.Syntax {
			path := pkg.Fset.File(file.Pos()).Name()
			source, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			r := rewriter{pkg: pkg, source: string(source), sites: sites}
			ast.Inspect(file, r.visit)
			if len(r.edits) == 0 {
				continue
			}
			r.replace(file.Name.End(), 0, switchImport)
			sources[path] = r.apply()
		}
	}
	replace := map[string]string{}
	for path, source := range sources {
		replace[path] = filepath.Join(p.work, strconv.Itoa(len(replace))+".go")
		if err := os.WriteFile(replace[path], []byte(source), 0o600); err != nil {
			return err
		}
	}
	return p.saveOverlay(replace)
}

// saveOverlay writes the overlay file. An empty replacement removes a file.
func (p project) saveOverlay(replace map[string]string) error {
	data, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		return err
	}
	return os.WriteFile(p.overlayFile(), data, 0o600)
}

// site identifies a mutant. A comparison has two: one negates it and one moves its boundary.
type site struct {
	file         string
	line, column int
	boundary     bool
}

type edit struct {
	offset, length int
	text           string
}

// rewriter collects the edits of one file.
type rewriter struct {
	pkg    *packages.Package
	source string
	sites  map[site]*mutant
	edits  []edit
}

func (r *rewriter) mutantAt(pos token.Pos, boundary bool) *mutant {
	p := r.pkg.Fset.Position(pos)
	return r.sites[site{p.Filename, p.Line, p.Column, boundary}]
}

func (r *rewriter) replace(pos token.Pos, length int, text string) {
	r.edits = append(r.edits, edit{r.pkg.Fset.Position(pos).Offset, length, text})
}

// text returns the source of an expression. types.ExprString would abbreviate literals.
func (r *rewriter) text(e ast.Expr) string {
	return r.source[r.pkg.Fset.Position(e.Pos()).Offset:r.pkg.Fset.Position(e.End()).Offset]
}

// wrap makes an expression the last argument of a call.
func (r *rewriter) wrap(e ast.Expr, function string, m *mutant) {
	r.replace(e.Pos(), 0, fmt.Sprintf("mutantswitch.%s(%d, ", function, m.id))
	r.replace(e.End(), 0, ")")
}

// visit leaves constant expressions alone, apart from negative numbers, so their mutants count as survivors.
func (r *rewriter) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.GenDecl:
		if n.Tok == token.CONST {
			r.markConcatenations(n)
			return false
		}
	case *ast.IncDecStmt:
		if m := r.mutantAt(n.TokPos, false); m != nil {
			r.replace(n.TokPos, 2, fmt.Sprintf(" %c= mutantswitch.One(%d, %s)", n.Tok.String()[0], m.id, r.text(n.X)))
		}
	case *ast.UnaryExpr:
		m, function := r.mutantAt(n.OpPos, false), "Sign"
		if tv := r.pkg.TypesInfo.Types[n]; tv.Value != nil {
			basic, ok := types.Default(tv.Type).(*types.Basic)
			if !ok {
				return false
			}
			function += "[" + basic.Name() + "]"
		}
		if m != nil {
			r.wrap(n, function, m)
		}
	case *ast.BinaryExpr:
		if r.pkg.TypesInfo.Types[n].Value != nil {
			r.markConcatenations(n)
			return false
		}
		r.visitBinary(n)
	}
	return true
}

func (r *rewriter) visitBinary(n *ast.BinaryExpr) {
	m := r.mutantAt(n.OpPos, false)
	function := "Calculate"
	switch {
	case m == nil:
		return
	case r.isString(n):
		m.invalid = true
		return
	case m.Type == negation:
		r.wrap(n, "Negate", m)
		m = r.mutantAt(n.OpPos, true)
		function = "Compare"
		if m == nil {
			return
		}
	case n.Op == token.REM:
		function = "Remainder"
	}
	r.wrap(n, function, m)
	r.replace(n.OpPos, len(n.Op.String()), fmt.Sprintf(", %q,", n.Op))
}

func (r *rewriter) markConcatenations(constant ast.Node) {
	for node := range ast.Preorder(constant) {
		if n, ok := node.(*ast.BinaryExpr); ok && r.isString(n) {
			r.visitBinary(n)
		}
	}
}

func (r *rewriter) isString(e ast.Expr) bool {
	basic, ok := r.pkg.TypesInfo.TypeOf(e).Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}

// apply makes the edits from the end, so that offsets stay valid. At one offset, insertions precede a replacement, and
// those of outer expressions come first.
func (r *rewriter) apply() string {
	slices.SortStableFunc(r.edits, func(a, b edit) int {
		if a.offset == b.offset {
			return a.length - b.length
		}
		return a.offset - b.offset
	})
	source := r.source
	for _, e := range slices.Backward(r.edits) {
		source = source[:e.offset] + e.text + source[e.offset+e.length:]
	}
	return source
}
