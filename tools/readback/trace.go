package main

import (
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// origin says whether a value can hold one of edsctl's sentences.
type origin int

const (
	other origin = iota
	// argument is a sentence that a caller passed in. It does not count for the function's result, or one call of a
	// helper such as escape.Text would mark the results of all its calls.
	argument
	sentence
)

var (
	severalWords = regexp.MustCompile(`[a-z]{2} [a-z]+ [a-z]{2}`)
	// A field with another name, such as Name or Path, mostly holds the user's text, even if it has a default in words.
	fieldForPeople = regexp.MustCompile(`(?i)(message|text|hint|note|summary|warning|fix|why|headline|words|title|advice|remark)s?$`)
	// A callback's arguments are not traced, so these parameters count by their names.
	parameterForPeople = regexp.MustCompile(`^(message|note|hint|warning|remark|sentence)s?$`)
)

// sentences holds the variables, fields and functions that can yield a sentence.
type sentences struct {
	origins map[types.Object]origin
	changed bool
}

// traceSentences follows string constants of three or more words through assignments, calls and results, without regard to order.
func traceSentences(loaded []*packages.Package) *sentences {
	s := &sentences{origins: map[types.Object]origin{}, changed: true}
	for s.changed {
		s.changed = false
		for _, pkg := range loaded {
			for _, file := range pkg.Syntax {
				for _, declaration := range file.Decls {
					s.traceDeclaration(pkg.TypesInfo, declaration)
				}
			}
		}
	}
	return s
}

func (s *sentences) traceDeclaration(info *types.Info, declaration ast.Decl) {
	var function types.Object
	if f, ok := declaration.(*ast.FuncDecl); ok {
		function = info.Defs[f.Name]
	}
	ast.Inspect(declaration, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				s.assign(info, target, n.Rhs[min(i, len(n.Rhs)-1)])
			}
		case *ast.ValueSpec:
			for i, value := range n.Values {
				s.assign(info, n.Names[i], value)
			}
		case *ast.FuncLit:
			s.traceParameters(info, n)
		case *ast.RangeStmt:
			s.assign(info, n.Value, n.X)
		case *ast.CompositeLit:
			s.traceFields(info, n)
		case *ast.CallExpr:
			s.traceArguments(info, n)
		case *ast.ReturnStmt:
			if s.originOf(info, n.Results...) == sentence {
				s.mark(function, sentence)
			}
		}
		return true
	})
}

func (s *sentences) traceParameters(info *types.Info, callback *ast.FuncLit) {
	for parameter := range info.TypeOf(callback).(*types.Signature).Params().Variables() {
		if parameterForPeople.MatchString(parameter.Name()) {
			s.mark(parameter, sentence)
		}
	}
}

func (s *sentences) traceFields(info *types.Info, literal *ast.CompositeLit) {
	fields, ok := info.TypeOf(literal).Underlying().(*types.Struct)
	for i, element := range literal.Elts {
		if pair, keyed := element.(*ast.KeyValueExpr); keyed {
			s.assign(info, pair.Key, pair.Value)
		} else if ok {
			s.mark(fields.Field(i), s.originOf(info, element))
		}
	}
}

func (s *sentences) traceArguments(info *types.Info, call *ast.CallExpr) {
	callee := typeutil.StaticCallee(info, call)
	if callee == nil {
		return
	}
	parameters := callee.Origin().Signature().Params()
	for i, value := range call.Args {
		if parameters.Len() > 0 && s.originOf(info, value) != other {
			s.mark(parameters.At(min(i, parameters.Len()-1)), argument)
		}
	}
	if callee.Pkg() == nil || callee.Pkg().Path() != "slices" || len(call.Args) != 2 {
		return
	}
	if callback, ok := call.Args[1].(*ast.FuncLit); ok { // as in slices.ContainsFunc(notes, func(note string) bool { ... })
		for _, name := range callback.Type.Params.List[0].Names {
			s.assign(info, name, call.Args[0])
		}
	}
}

func (s *sentences) assign(info *types.Info, target, value ast.Expr) {
	s.mark(objectOf(info, target), s.originOf(info, value))
}

func (s *sentences) mark(object types.Object, from origin) {
	if object == nil || from == other {
		return
	}
	if field, ok := object.(*types.Var); ok && field.IsField() {
		if !fieldForPeople.MatchString(field.Name()) {
			return
		}
		from = sentence
	}
	if from > s.origins[object] {
		s.origins[object] = from
		s.changed = true
	}
}

// originOf returns the strongest origin among the values.
func (s *sentences) originOf(info *types.Info, values ...ast.Expr) origin {
	strongest := other
	for _, value := range values {
		if holdsText(info.TypeOf(value)) {
			strongest = max(strongest, s.originOfText(info, value))
		}
	}
	return strongest
}

func (s *sentences) originOfText(info *types.Info, value ast.Expr) origin {
	if text, ok := constantText(info, value); ok {
		if severalWords.MatchString(text) {
			return sentence
		}
		return other
	}
	switch v := ast.Unparen(value).(type) {
	case *ast.BinaryExpr:
		return s.originOf(info, v.X, v.Y)
	case *ast.SliceExpr:
		return s.originOf(info, v.X)
	case *ast.CompositeLit:
		return s.originOf(info, v.Elts...)
	case *ast.CallExpr:
		callee := typeutil.Callee(info, v)
		if callee != nil && callee.Name() == "Error" {
			return sentence
		}
		return max(s.origins[callee], s.originOf(info, v.Args...))
	}
	return s.origins[objectOf(info, value)]
}

// objectOf returns the variable or field that an expression names, or that it is an element of.
func objectOf(info *types.Info, value ast.Expr) types.Object {
	switch v := ast.Unparen(value).(type) {
	case *ast.Ident:
		return info.ObjectOf(v)
	case *ast.SelectorExpr:
		return info.ObjectOf(v.Sel)
	case *ast.IndexExpr:
		return objectOf(info, v.X)
	case *ast.StarExpr:
		return objectOf(info, v.X)
	}
	return nil
}

func constantText(info *types.Info, value ast.Expr) (string, bool) {
	known := info.Types[value].Value
	if known == nil || known.Kind() != constant.String {
		return "", false
	}
	return constant.StringVal(known), true
}

// holdsText reports whether a type is made of plain strings. A named string type is a code, and so it is data.
func holdsText(t types.Type) bool {
	switch t := t.(type) {
	case *types.Basic:
		return t.Info()&types.IsString != 0
	case *types.Slice:
		return holdsText(t.Elem())
	case *types.Map:
		return holdsText(t.Elem())
	case *types.Tuple:
		for v := range t.Variables() {
			if holdsText(v.Type()) {
				return true
			}
		}
	}
	return false
}
