package rewrite

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

const oneEndpoint = `cluster_name: a
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}
`

// open writes text to a new file and reads it for editing.
func open(t *testing.T, text string, options validate.Options) *File {
	t.Helper()
	name := filepath.Join(t.TempDir(), "eds.yaml")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ws, err := workspace.Open(t.Context(), workspace.Config{Profile: workspace.Profile{Validation: options}})
	if err != nil {
		t.Fatal(err)
	}
	files, err := ws.Find(t.Context(), []string{name})
	if err != nil {
		t.Fatal(err)
	}
	f, err := Read(t.Context(), ws, files[0])
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func ruleIDs(findings []diag.Finding) (ids []string) {
	for _, f := range findings {
		ids = append(ids, f.Rule)
	}
	return ids
}

func TestReview(t *testing.T) {
	invalid := oneEndpoint + "    load_balancing_weight: 0\n"
	warned := oneEndpoint + "  - endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}\n"
	for _, tt := range []struct {
		name, before, after string
		allowInvalid, ok    bool
		findings            int
	}{
		{"unchanged", oneEndpoint, oneEndpoint, false, true, 0},
		{"new error", oneEndpoint, invalid, false, false, 1},
		{"new error, with allowInvalid", oneEndpoint, invalid, true, false, 1},
		{"old error", invalid, invalid, false, false, 1},
		{"old error, with allowInvalid", invalid, invalid, true, true, 0},
		{"new warning", oneEndpoint, warned, false, true, 1},
		{"old warning", warned, warned, false, true, 0},
		{"old warning under a new name", warned, strings.Replace(warned, "name: a", "name: b", 1), false, true, 0},
	} {
		f := open(t, tt.before, validate.Options{})
		tolerance := NoErrors
		if tt.allowInvalid {
			tolerance = OldErrors
		}
		verdict := f.Review(f.Parse([]byte(tt.after)), tolerance)
		if findings, ok := slices.Concat(verdict.Errors, verdict.Warnings), verdict.Refusal == nil; ok != tt.ok || len(findings) != tt.findings {
			t.Errorf("%s: got %t with %v, want %t with %d findings", tt.name, ok, ruleIDs(findings), tt.ok, tt.findings)
		}
	}
}

func TestFixSkipsRulesThatAreOff(t *testing.T) {
	text := oneEndpoint + "    health_status: healthy\n"
	for level, want := range map[diag.Severity]string{diag.Warning: "HEALTHY", diag.Off: "healthy"} {
		f := open(t, text, validate.Options{RuleLevels: map[string]diag.Severity{"enum-case": level}})
		if got := string(f.Fix().Data); got != strings.Replace(text, "healthy", want, 1) {
			t.Errorf("%s: got\n%s", level, got)
		}
	}
}

func TestSaveKeepsAnotherProgramsChange(t *testing.T) {
	f := open(t, oneEndpoint, validate.Options{})
	if err := os.WriteFile(f.Name, []byte("theirs"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := f.Save(t.Context(), []byte("ours"))
	if got, _ := os.ReadFile(f.Name); err == nil || string(got) != "theirs" {
		t.Errorf("the file holds %q, and the error is %v", got, err)
	}
}
