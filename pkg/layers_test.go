package pkg_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type layer struct {
	folder string   // under pkg/internal
	public []string // under pkg, with the packages below them
}

// layers runs from the top to the bottom.
var layers = []layer{
	{"view", []string{"cli", "render"}},
	{"task", nil},
	{"load", nil},
	{"engine", []string{"author", "diff", "edscheck", "lb", "lint", "selector", "simulate", "validate", "xds"}},
	{"model", []string{"eds"}},
	{"read", []string{"config", "document", "input"}},
	{"base", []string{"api", "diag"}},
}

// layerOf returns the index of a package's layer, or -1 if it has none.
func layerOf(pkg string) int {
	if strings.HasPrefix(pkg, "cmd/") {
		return 0
	}
	if strings.HasPrefix(pkg, "docs/") { // embedded pages
		return len(layers) - 1
	}
	top := strings.Split(pkg, "/")[1]
	return slices.IndexFunc(layers, func(l layer) bool {
		return strings.HasPrefix(pkg, "pkg/internal/"+l.folder+"/") || slices.Contains(l.public, top)
	})
}

// checkImport is the rule for imports: a package uses its own layer and those below it, and no task uses another.
func checkImport(pkg, imported string) error {
	from := layerOf(pkg)
	to := layerOf(imported)
	switch {
	case from < 0 || to < 0:
		return fmt.Errorf("%s imports %s: both must belong to a layer", pkg, imported)
	case to < from:
		return fmt.Errorf("%s imports %s, which is in a higher layer", pkg, imported)
	case pkg == "pkg/internal/task/fleet" && imported == "pkg/internal/task/scenario":
		return nil // both are parts of simulate
	case from == to && layers[from].folder == "task":
		return fmt.Errorf("%s imports %s: move what two tasks share to a lower layer", pkg, imported)
	}
	return nil
}

func TestCheckImport(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		pkg, imported string
		allowed       bool
	}{
		{"pkg/cli", "pkg/internal/task/monitor", true},
		{"pkg/lint", "pkg/internal/engine/route", true},
		{"pkg/eds/policy", "pkg/lint", false},
		{"pkg/internal/load/workspace", "pkg/render", false},
		{"pkg/internal/task/impact", "pkg/internal/task/monitor", false},
		{"pkg/cli", "pkg/internal/stray", false},
	} {
		if err := checkImport(c.pkg, c.imported); (err == nil) != c.allowed {
			t.Errorf("checkImport(%s, %s) = %v, want allowed: %v", c.pkg, c.imported, err, c.allowed)
		}
	}
}

func TestArchitectureNamesEveryPackage(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range layers {
		internal, err := filepath.Glob("internal/" + l.folder + "/*")
		if err != nil {
			t.Fatal(err)
		}
		for _, dir := range slices.Concat(internal, l.public) {
			if name := filepath.Base(dir); !strings.Contains(string(page), "`"+name+"`") {
				t.Errorf("docs/development/architecture.md does not name %s", name)
			}
		}
	}
}
