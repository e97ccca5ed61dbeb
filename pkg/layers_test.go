package pkg_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type layer struct {
	folder string   // under pkg/internal; empty if the layer has only public packages
	public []string // under pkg, with the packages below them
}

// layers runs from the top to the bottom.
var layers = []layer{
	{"", []string{"cli"}},
	{"command", nil},
	{"cmdutil", nil},
	{"view", nil},
	{"task", nil},
	{"load", nil},
	{"engine", []string{"author", "diff", "edscheck", "lb", "lint", "selector", "simulate", "validate", "xds"}},
	{"model", []string{"eds"}},
	{"read", []string{"config", "document", "input"}},
	{"base", []string{"api", "diag"}},
}

// cmdutilOrder lists the packages that commands share. Each may import those before it.
var cmdutilOrder = []string{
	"exit", "console", "flagset", "output", "fileflags", "connect", "inputs", "whatif", "editing", "editingtest",
}

// sharedViews may be imported by every other view. Each of them may import those before it.
var sharedViews = []string{"htmlreport", "layout", "report"}

// buildsOn has the one other task or view that a task or view may import.
var buildsOn = map[string]string{
	"fleet":    "scenario", // both are parts of simulate
	"editview": "diffview",
	"diffview": "simulateview",
}

// stagesOfImpact has task/impact and the packages below it, with those of them that each may import.
var stagesOfImpact = map[string][]string{
	"result":   nil,
	"side":     {"result"},
	"match":    {"result", "side"},
	"measure":  {"result", "side", "match"},
	"clusters": {"result", "side", "match", "measure"},
	"routes":   {"result", "side", "match", "measure"},
	"files":    {"result", "side", "match"},
	"gate":     {"result"}, // a verdict depends on nothing but the report
	"impact":   {"result", "side", "match", "measure", "clusters", "routes", "files", "gate"},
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

// checkImport is the rule for imports: a package uses its own layer and those below it.
func checkImport(pkg, imported string) error {
	from := layerOf(pkg)
	to := layerOf(imported)
	switch {
	case from < 0 || to < 0:
		return fmt.Errorf("%s imports %s: both must belong to a layer", pkg, imported)
	case to < from:
		return fmt.Errorf("%s imports %s, which is in a higher layer", pkg, imported)
	case layers[to].folder == "" && !strings.HasPrefix(pkg, "cmd/"):
		return fmt.Errorf("%s imports %s, which is only for programs and tests", pkg, imported)
	case from == to && !mayImportWithin(layers[from].folder, path.Base(pkg), path.Base(imported)):
		return fmt.Errorf("%s imports %s: move what they share to a lower package", pkg, imported)
	}
	return nil
}

// mayImportWithin is the rule for two packages of one layer.
func mayImportWithin(folder, name, imported string) bool {
	switch folder {
	case "command":
		return false
	case "cmdutil":
		return comesBefore(cmdutilOrder, imported, name)
	case "view":
		if slices.Contains(sharedViews, name) {
			return comesBefore(sharedViews, imported, name)
		}
		return slices.Contains(sharedViews, imported) || buildsOn[name] == imported
	case "task":
		return buildsOn[name] == imported || slices.Contains(stagesOfImpact[name], imported)
	}
	return true
}

func comesBefore(order []string, first, second string) bool {
	i := slices.Index(order, first)
	return i >= 0 && i < slices.Index(order, second)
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
		{"pkg/internal/load/workspace", "pkg/internal/view/report", false},
		{"pkg/internal/task/impact", "pkg/internal/task/monitor", false},
		{"pkg/internal/task/impact", "pkg/internal/task/impact/gate", true},
		{"pkg/internal/task/impact/gate", "pkg/internal/task/impact/result", true},
		{"pkg/internal/task/impact/gate", "pkg/internal/task/impact/side", false},
		{"pkg/internal/task/impact/routes", "pkg/internal/task/impact/clusters", false},
		{"pkg/internal/task/impact/stray", "pkg/internal/task/impact/result", false},
		{"pkg/internal/task/monitor", "pkg/internal/task/impact/result", false},
		{"pkg/cli", "pkg/internal/stray", false},
		{"cmd/edsctl", "pkg/cli", true},
		{"pkg/internal/command/diff", "pkg/cli", false},
		{"pkg/internal/command/edit", "pkg/internal/command/diff", false},
		{"pkg/internal/cmdutil/inputs", "pkg/internal/cmdutil/connect", true},
		{"pkg/internal/cmdutil/connect", "pkg/internal/cmdutil/inputs", false},
		{"pkg/internal/cmdutil/inputs", "pkg/internal/cmdutil/stray", false},
		{"pkg/internal/view/whyview", "pkg/internal/view/report", true},
		{"pkg/internal/view/layout", "pkg/internal/view/report", false},
		{"pkg/internal/view/editview", "pkg/internal/view/diffview", true},
		{"pkg/internal/view/editview", "pkg/internal/view/simulateview", false},
		{"pkg/internal/view/whyview", "pkg/internal/cmdutil/exit", false},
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
		var internal []string
		if l.folder != "" {
			if internal, err = filepath.Glob("internal/" + l.folder + "/*"); err != nil {
				t.Fatal(err)
			}
		}
		for _, dir := range slices.Concat(internal, l.public) {
			if name := filepath.Base(dir); !strings.Contains(string(page), "`"+name+"`") {
				t.Errorf("docs/development/architecture.md does not name %s", name)
			}
		}
	}
	for name := range stagesOfImpact {
		if !strings.Contains(string(page), "| `"+name+"` |") {
			t.Errorf("docs/development/architecture.md has no row for %s", name)
		}
	}
}
