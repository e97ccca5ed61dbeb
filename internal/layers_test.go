package internal_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

type layer struct {
	folder string   // under internal
	public []string // under pkg, with the packages below them
}

// layers runs from the top to the bottom.
var layers = []layer{
	{"cli", nil},
	{"command", nil},
	{"cmdutil", nil},
	{"task", nil},
	{"report", nil},
	{"live", nil},
	{"project", []string{"edscheck"}},
	{"check", []string{"validate"}},
	{"traffic", []string{"selector", "simulate"}},
	{"model", []string{"eds"}},
	{"admin", nil},
	{"files", nil},
	{"text", nil},
	{"base", []string{"api", "diag"}},
}

// cmdutilOrder lists the packages that commands share. Each may import those before it.
var cmdutilOrder = []string{
	"exit", "console", "flagset", "output", "fileflags", "connect", "inputs", "whatif", "editing", "editingtest",
}

// buildsOn has the one other task that a task may import.
var buildsOn = map[string]string{"diff": "simulate", "edit": "diff", "fetch": "edit", "why": "status"}

// stagesOfDiff has the stages of a comparison, with those of them that each may import.
var stagesOfDiff = map[string][]string{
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
	elements := strings.Split(pkg, "/")
	return slices.IndexFunc(layers, func(l layer) bool {
		if elements[0] == "pkg" {
			return slices.Contains(l.public, elements[1])
		}
		return elements[0] == "internal" && elements[1] == l.folder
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
	case from == to && !mayImportWithin(layers[from].folder, pkg, imported):
		return fmt.Errorf("%s imports %s: move what they share to a lower package", pkg, imported)
	}
	return nil
}

// mayImportWithin is the rule for two packages of one layer.
func mayImportWithin(folder, pkg, imported string) bool {
	switch folder {
	case "command":
		return false
	case "cmdutil":
		return comesBefore(cmdutilOrder, path.Base(imported), path.Base(pkg))
	case "task":
		return mayImportTask(pkg, imported)
	}
	return true
}

// mayImportTask keeps the tasks apart, and their logic free of their views.
func mayImportTask(pkg, imported string) bool {
	task, importedTask := path.Base(path.Dir(pkg)), path.Base(path.Dir(imported))
	allowedStages, isStage := stagesOfDiff[path.Base(pkg)]
	_, importsStage := stagesOfDiff[path.Base(imported)]

	switch {
	case strings.HasSuffix(imported, "view") && !strings.HasSuffix(pkg, "view"):
		return false
	case task != importedTask:
		return buildsOn[task] == importedTask
	case isStage && importsStage:
		return slices.Contains(allowedStages, path.Base(imported))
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
		{"internal/cli", "internal/task/fetch/monitor", true},
		{"internal/check/lint", "internal/traffic/route", true},
		{"internal/model/policy", "internal/check/lint", false},
		{"internal/project/workspace", "internal/report", false},
		{"internal/project/workspace", "internal/live/source", false},
		{"internal/report/findings", "internal/task/fetch/monitor", false},
		{"internal/task/diff/impact", "internal/task/fetch/monitor", false},
		{"internal/task/diff/impact", "internal/task/diff/gate", true},
		{"internal/task/diff/impact", "internal/task/diff/diffview", false},
		{"internal/task/diff/gate", "internal/task/diff/result", true},
		{"internal/task/diff/gate", "internal/task/diff/side", false},
		{"internal/task/diff/routes", "internal/task/diff/clusters", false},
		{"internal/task/fetch/monitor", "internal/task/diff/result", false},
		{"internal/task/edit/editview", "internal/task/diff/diffview", true},
		{"internal/task/edit/editview", "internal/task/simulate/simulateview", false},
		{"internal/task/why/whyview", "internal/report", true},
		{"internal/task/why/whyview", "internal/cmdutil/exit", false},
		{"internal/cli", "internal/stray", false},
		{"internal/cli", "internal/dev/testcache", false},
		{"internal/command/diff", "internal/cli", false},
		{"internal/command/edit", "internal/command/diff", false},
		{"internal/cmdutil/inputs", "internal/cmdutil/connect", true},
		{"internal/cmdutil/connect", "internal/cmdutil/inputs", false},
		{"internal/cmdutil/inputs", "internal/cmdutil/stray", false},
		{"pkg/stray", "pkg/diag", false},
		{"cmd/edsctl", "internal/cli", true},
	} {
		if err := checkImport(c.pkg, c.imported); (err == nil) != c.allowed {
			t.Errorf("checkImport(%s, %s) = %v, want allowed: %v", c.pkg, c.imported, err, c.allowed)
		}
	}
}

func TestEachFolderIsDescribed(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	tasks, err := filepath.Glob("task/*/doc.go")
	if err != nil || len(tasks) == 0 {
		t.Fatalf("found no task: %v", err)
	}

	folders := grouping.Map(tasks, filepath.Dir)
	for _, l := range layers {
		folders = append(folders, l.folder)
	}
	for _, folder := range folders {
		if _, err := os.Stat(filepath.Join(folder, "doc.go")); err != nil {
			t.Error(err)
		}
		if !strings.Contains(string(page), "`"+folder+"`") {
			t.Errorf("docs/development/architecture.md does not name %s", folder)
		}
	}
}
