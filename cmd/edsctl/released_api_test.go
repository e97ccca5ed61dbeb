package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"reflect"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/testcache"
)

const pkgPrefix = "github.com/edsctl/edsctl/pkg/"

// TestReleasedAPI pins the exported declarations, fields and methods of the public packages.
func TestReleasedAPI(t *testing.T) {
	t.Parallel()
	packages := publicPackages(t)
	api := apiListing{releasedNames: map[types.Type]string{}}
	for _, line := range pinnedLines(t, "api.txt") {
		name, rest, _ := strings.Cut(line, " ")
		path, id, _ := strings.Cut(name, ".")
		if pkg := packages[path]; pkg != nil && strings.HasPrefix(rest, "type ") {
			if obj := pkg.Scope().Lookup(id); obj != nil {
				api.releasedNames[types.Unalias(obj.Type())] = name
			}
		}
	}
	for path, pkg := range packages {
		for _, id := range pkg.Scope().Names() {
			if token.IsExported(id) {
				api.addObject(path+"."+id, pkg.Scope().Lookup(id))
			}
		}
	}
	checkPinned(t, "api.txt", api.lines)
}

// publicPackages reads the compiler's export data, which building this test has already put in the build cache.
func publicPackages(t *testing.T) map[string]*types.Package {
	t.Helper()
	const format = "{{.ImportPath}}\t{{.Export}}{{range .GoFiles}}\t{{$.Dir}}/{{.}}{{end}}"
	cmd := exec.CommandContext(t.Context(), "go", "list", "-buildvcs=false", "-export", "-f", format, "../../pkg/...")
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		if fields := strings.Split(strings.TrimSpace(line), "\t"); len(fields) > 1 {
			files[fields[0]] = fields[1]
			testcache.DependOn(t, fields[2:]...) // the linker drops an unused name, so its removal need not change the test binary
		}
	}
	imp := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })
	packages := map[string]*types.Package{}
	for path := range files {
		if short, ok := strings.CutPrefix(path, pkgPrefix); ok && !strings.Contains(path, "/internal/") {
			if packages[short], err = imp.Import(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	return packages
}

// apiListing describes an API with one line for each thing that a caller can depend on.
type apiListing struct {
	// releasedNames lets a type that has moved behind an alias be printed under its released name.
	releasedNames map[types.Type]string
	lines         []string
}

func (a *apiListing) add(words ...string) { a.lines = append(a.lines, strings.Join(words, " ")) }

func (a *apiListing) addObject(name string, obj types.Object) {
	switch obj := obj.(type) {
	case *types.Const:
		a.add(name, "const", a.format(obj.Type()))
	case *types.Var:
		a.add(name, "var", a.format(obj.Type()))
	case *types.Func:
		a.add(name, a.format(obj.Type()))
	case *types.TypeName:
		if target := a.format(obj.Type()); target != name {
			a.add(name, "=", target)
		} else {
			a.addType(name, obj.Type())
		}
	}
}

func (a *apiListing) addType(name string, typ types.Type) {
	if s, ok := typ.Underlying().(*types.Struct); ok {
		a.add(name, "type struct")
		if types.Comparable(typ) {
			a.add(name, "comparable")
		}
		for i := range s.NumFields() {
			if field := s.Field(i); field.Exported() {
				a.add(name+"."+field.Name(), "field", a.format(field.Type()))
				if key, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ","); key != "" && key != "-" {
					a.add(name+"."+field.Name(), "json", key)
				}
			}
		}
	} else {
		a.add(name, "type", a.format(typ.Underlying()))
	}
	onValue := types.NewMethodSet(typ)
	for method := range types.NewMethodSet(types.NewPointer(typ)).Methods() {
		if m := method.Obj(); m.Exported() {
			receiver := "*" + name
			if onValue.Lookup(nil, m.Name()) != nil {
				receiver = name
			}
			a.add("("+receiver+")."+m.Name(), a.format(m.Type()))
		}
	}
}

// format is like types.TypeString, but resolves aliases and omits parameter names.
func (a *apiListing) format(typ types.Type) string {
	switch typ := types.Unalias(typ).(type) {
	case *types.Named:
		name, released := a.releasedNames[typ.Origin()]
		if !released {
			name = typ.Obj().Name()
			if typ.Obj().Exported() {
				name = packageLabel(typ.Obj().Pkg()) + "." + name
			}
		}
		for arg := range typ.TypeArgs().Types() {
			name += "[" + a.format(arg) + "]"
		}
		return name
	case *types.Pointer:
		return "*" + a.format(typ.Elem())
	case *types.Slice:
		return "[]" + a.format(typ.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", typ.Len(), a.format(typ.Elem()))
	case *types.Map:
		return "map[" + a.format(typ.Key()) + "]" + a.format(typ.Elem())
	case *types.Signature:
		params := a.formatTuple(typ.Params())
		if typ.Variadic() {
			params += "..."
		}
		return "func(" + params + ") (" + a.formatTuple(typ.Results()) + ")"
	case *types.Interface: // on one line, because a new method breaks implementations
		var methods []string
		for m := range typ.Methods() {
			methods = append(methods, m.Name()+" "+a.format(m.Type()))
		}
		return "interface{" + strings.Join(methods, "; ") + "}"
	default:
		return typ.String()
	}
}

// packageLabel omits the folder of an internal package, which callers cannot name and so cannot depend on.
func packageLabel(pkg *types.Package) string {
	path := strings.TrimPrefix(pkg.Path(), pkgPrefix)
	if strings.HasPrefix(path, "internal/") {
		return "internal/" + pkg.Name()
	}
	return path
}

func (a *apiListing) formatTuple(tuple *types.Tuple) string {
	var parts []string
	for v := range tuple.Variables() {
		parts = append(parts, a.format(v.Type()))
	}
	return strings.Join(parts, ", ")
}
