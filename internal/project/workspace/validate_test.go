package workspace

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// errorsOf returns "FILE RULE RESOURCE" for each error.
func errorsOf(v *Validation) string {
	var all []string
	for _, f := range v.Findings {
		if f.Severity == diag.Error {
			all = append(all, strings.TrimSpace(fmt.Sprint(path.Base(f.File), " ", f.Rule, " ", v.Resources[f.ResourceIndex].Name)))
		}
	}
	return strings.Join(all, ", ")
}

func TestValidateSeveralFiles(t *testing.T) {
	t.Parallel()
	invalid := func(name string) string { return strings.Replace(assignmentsNamed(name), "192.0.2.1", "db.example", 1) }
	shared := append(fileBased(), "xds/web.yaml", invalid("web"), "other.yaml", fileBased()[1])
	for _, tt := range []struct {
		name           string
		tree, names    []string
		maxBytes       int64
		files, skipped int
		want           string
	}{
		{name: "each finding has its resource", tree: []string{"a.yaml", invalid("a"), "b.yaml", invalid("b"), "c.yaml", "a: b"}, files: 2, skipped: 1,
			want: "a.yaml endpoint-not-ip a, b.yaml endpoint-not-ip b"},
		{name: "names", tree: []string{"a.yaml", invalid("a"), "b.yaml", invalid("b")}, names: []string{"b"}, files: 2, want: "b.yaml endpoint-not-ip b"},
		{name: "unreadable text may have the name", tree: []string{"a.yaml", "cluster_name: a\nendpoints: ["}, names: []string{"b"}, files: 1, want: "a.yaml syntax"},
		{name: "a shared file is reported once", tree: shared, files: 4, want: "web.yaml endpoint-not-ip web"},
		{name: "too large", tree: []string{"a.yaml", invalid("a")}, maxBytes: 10, files: 1, want: "a.yaml limit-exceeded"},
	} {
		v, err := openWith(t, Config{Input: input.Options{MaxBytes: tt.maxBytes}}).Validate(t.Context(), []string{writeTree(t, tt.tree...)}, tt.names...)
		if err != nil || errorsOf(v) != tt.want || v.Files != tt.files || len(v.Skipped) != tt.skipped || len(v.Notes) > 0 {
			t.Errorf("%s: got %q in %d files, %d skipped, notes %q, error %v", tt.name, errorsOf(v), v.Files, len(v.Skipped), v.Notes.Format(nil), err)
		}
	}
}

func TestCapturedText(t *testing.T) {
	t.Parallel()
	fenced := "```\n" + proxyWith("name: a", "192.0.2.1", "80") + "```\n"
	dir := writeTree(t, "a.md", fenced, "a.yaml", fenced)
	v, err := openWith(t, Config{}).Validate(t.Context(), []string{dir + "/a.md", dir + "/a.yaml"})
	if err != nil || errorsOf(v) != "a.yaml syntax" {
		t.Fatalf("got %q, %v", errorsOf(v), err)
	}
	if len(v.Notes) != 1 || !strings.HasSuffix(v.Notes[0].Text, "; Envoy would not") {
		t.Errorf("got the notes %q", v.Notes.Format(nil))
	}
	if !slices.ContainsFunc(v.Findings, func(f diag.Finding) bool { return strings.Contains(f.Message, "; the file has ") }) {
		t.Errorf("no finding names the cause: %+v", v.Findings)
	}
}

func TestArgumentsThatAreNotFiles(t *testing.T) {
	t.Parallel()
	live := func() (*eds.File, error) {
		return eds.NewLoader(eds.Options{}).Load("live", []byte(assignmentsNamed("a")), true), nil
	}
	ws := openWith(t, Config{External: map[string]func() (*eds.File, error){"live": live}, Documents: map[string][]byte{"pasted": []byte(assignmentsNamed("b"))}})
	got, err := ws.Assignments(t.Context(), []string{"live", "pasted", "live", "live"})
	if err != nil || len(got) != 2 || got[0].Name != "a" || got[1].Name != "b" {
		t.Errorf("got %+v, %v", got, err)
	}
}
