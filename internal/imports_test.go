package internal_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

const module = "github.com/edsctl/edsctl/"

// linker applies the links that planner has chosen.
const (
	linker  = "internal/model/deployment"
	planner = "project/plan"
)

// commandLine has the layers that know of commands and flags.
var commandLine = []string{"internal/cli", "internal/command/...", "internal/cmdutil/..."}

// bans says where a package from elsewhere may be imported.
var bans = []struct {
	imports string
	only    []string
	why     string
}{
	{"github.com/spf13/cobra", commandLine, "a library without commands can be tested without them"},
	{"github.com/spf13/pflag", commandLine, "options are structs below the commands"},
	{"google.golang.org/grpc/...", []string{"internal/task/status/drift", "internal/live/xds", "internal/task/serve/server", "pkg/api/...", "internal/command/fetch", "internal/task/fetch/monitor", "internal/live/source"}, "everything but the wire works offline"},
	{"github.com/envoyproxy/go-control-plane/pkg/...", []string{"internal/task/serve/server", "pkg/edscheck"}, "only these work with snapshots"},
	{"go.yaml.in/yaml/...", []string{"internal/text/document"}, "Envoy's YAML is not Go's: one package knows the difference"},
	{"gopkg.in/yaml...", nil, "superseded"},
	{"log", []string{"cmd/edsctl"}, "stderr belongs to cli; main only filters what net/http logs"},
	{"log/slog", nil, "stderr belongs to cli; an error says what failed"},
	{"k8s.io/...", []string{"internal/live/kube"}, "only the program needs to link client-go"},
	{"k8s.io/api/...", nil, "costs ten megabytes and half of the start-up time"},
	{"k8s.io/client-go/kubernetes/...", nil, "links all of k8s.io/api"},
	{"gonum.org/...", nil, "costs start-up time"},
	{"github.com/stretchr/...", nil, "no assertion library"},
}

// matches tells whether a path is the pattern, or below it when the pattern ends in "...".
func matches(pattern, path string) bool {
	prefix, tree := strings.CutSuffix(pattern, "...")
	if !tree {
		return pattern == path
	}
	return strings.HasPrefix(path, prefix) || path == strings.TrimSuffix(prefix, "/")
}

func matchesAny(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return matches(p, path) })
}

func TestImports(t *testing.T) {
	t.Parallel()
	testcache.DependOn(t, ".", "../cmd", "../pkg")
	cmd := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports", "./...")
	cmd.Dir = ".."
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	packages := 0
	for dec := json.NewDecoder(bytes.NewReader(out)); ; packages++ {
		var p struct {
			ImportPath string
			Imports    []string
		}
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		pkg := strings.TrimPrefix(p.ImportPath, module)
		if !matchesAny([]string{"cmd/...", "internal/...", "pkg/..."}, pkg) || matches("internal/dev/...", pkg) {
			continue // for developers
		}
		for _, imported := range p.Imports {
			if own, ok := strings.CutPrefix(imported, module); ok {
				if err := checkImport(pkg, own); err != nil {
					t.Error(err)
				}
				continue
			}
			if pkg == linker && slices.Contains([]string{"os", "path", "path/filepath"}, imported) {
				t.Errorf("%s imports %s: only package plan compares paths", pkg, imported)
			}
			for _, ban := range bans {
				if matches(ban.imports, imported) && !matchesAny(ban.only, pkg) {
					t.Errorf("%s imports %s: %s", pkg, imported, ban.why)
				}
			}
		}
	}
	if packages < 10 {
		t.Errorf("go list named %d packages only", packages)
	}
}

// calls says what is not called, or used, below cmd.
var calls = map[string]string{
	"os.Args":     "arguments are passed in",
	"os.Exit":     "an exit code is returned",
	"os.Stdin":    "streams are passed in",
	"os.Stdout":   "streams are passed in",
	"os.Stderr":   "streams are passed in",
	"fmt.Print":   "streams are passed in",
	"fmt.Printf":  "streams are passed in",
	"fmt.Println": "streams are passed in",
}

func TestSources(t *testing.T) {
	t.Parallel()
	check := func(path string, d fs.DirEntry, err error) error {
		if path == "dev" {
			return fs.SkipDir
		}
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, path, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		if ast.IsGenerated(f) || f.Name.Name == "main" { // a generator or a test fixture
			return nil
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Name.Name == "init" && n.Recv == nil {
					t.Errorf("%s: init() runs at every start, whatever the command", fset.Position(n.Pos()))
				}
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok && calls[x.Name+"."+n.Sel.Name] != "" {
					t.Errorf("%s: %s.%s: %s", fset.Position(n.Pos()), x.Name, n.Sel.Name, calls[x.Name+"."+n.Sel.Name])
				}
				if x, ok := n.X.(*ast.Ident); ok && x.Name+"."+n.Sel.Name == "deployment.Link" && filepath.ToSlash(filepath.Dir(path)) != planner {
					t.Errorf("%s: every command gets its links from plan.Link", fset.Position(n.Pos()))
				}
			}
			return true
		})
		return nil
	}
	if err := errors.Join(filepath.WalkDir(".", check), filepath.WalkDir("../pkg", check)); err != nil {
		t.Fatal(err)
	}
}
