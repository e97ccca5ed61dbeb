package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/edsctl/edsctl/"

// source parses the packages of this module on demand. Unlike reflection, it sees comments and unexported types.
type source struct {
	t        *testing.T
	packages map[string][]file
}

type file struct {
	*ast.File
	dir string
}

// declaration is a named type.
type declaration struct {
	*ast.TypeSpec
	file file
}

type constant struct {
	typeName, value string
	paragraphs      []string // of its comment, each as the text of a table cell
	blockComment    string
}

func newSource(t *testing.T) *source {
	return &source{t: t, packages: map[string][]file{}}
}

func (s *source) files(dir string) []file {
	if files, ok := s.packages[dir]; ok {
		return files
	}
	names, err := fs.Glob(os.DirFS(root), dir+"/*.go")
	if err != nil {
		s.t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), root+name, nil, parser.ParseComments)
		if err != nil {
			s.t.Fatal(err)
		}
		s.packages[dir] = append(s.packages[dir], file{parsed, dir})
	}
	return s.packages[dir]
}

// lookup finds a type of a package. It returns nil if there is none, as for a predeclared type.
func (s *source) lookup(dir, name string) *declaration {
	for _, f := range s.files(dir) {
		for node := range ast.Preorder(f.File) {
			if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == name {
				return &declaration{spec, f}
			}
		}
	}
	return nil
}

// resolve finds the type that an expression in a file names, if it belongs to this module.
func (s *source) resolve(f file, expr ast.Expr) *declaration {
	switch e := expr.(type) {
	case *ast.StarExpr:
		return s.resolve(f, e.X)
	case *ast.Ident:
		return s.lookup(f.dir, e.Name)
	case *ast.SelectorExpr:
		for _, imported := range f.Imports {
			dir, ours := strings.CutPrefix(s.unquote(imported.Path), module)
			if ours && path.Base(dir) == e.X.(*ast.Ident).Name {
				return s.lookup(dir, e.Sel.Name)
			}
		}
	}
	return nil
}

// constants lists the string constants of a package in the order of their declarations.
func (s *source) constants(dir string) []constant {
	var constants []constant
	for _, f := range s.files(dir) {
		for _, decl := range f.Decls {
			block, ok := decl.(*ast.GenDecl)
			if !ok || block.Tok != token.CONST {
				continue
			}
			for _, spec := range block.Specs {
				if c, ok := s.constant(spec.(*ast.ValueSpec)); ok {
					c.blockComment = block.Doc.Text()
					constants = append(constants, c)
				}
			}
		}
	}
	return constants
}

func (s *source) constant(spec *ast.ValueSpec) (constant, bool) {
	if len(spec.Values) != 1 {
		return constant{}, false
	}
	literal, ok := spec.Values[0].(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return constant{}, false
	}
	c := constant{value: s.unquote(literal)}
	for paragraph := range strings.SplitSeq(spec.Doc.Text()+spec.Comment.Text(), "\n\n") {
		c.paragraphs = append(c.paragraphs, cellText(paragraph))
	}
	if name, ok := spec.Type.(*ast.Ident); ok {
		c.typeName = name.Name
	}
	return c, true
}

func (s *source) unquote(literal *ast.BasicLit) string {
	text, err := strconv.Unquote(literal.Value)
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

// cell joins comments into the text of a table cell.
func cell(comments ...*ast.CommentGroup) string {
	var text strings.Builder
	for _, comment := range comments {
		text.WriteString(comment.Text())
	}
	return cellText(text.String())
}

func cellText(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(strings.Join(strings.Fields(text), " "))
}
