package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// repeated returns n identical warnings, an info that concerns only gRPC, and an error.
func repeated(n int) *findings.Validation {
	v := &findings.Validation{Files: 1, Clients: []diag.Client{diag.Envoy}}
	for i := range n {
		v.Findings = append(v.Findings, diag.Finding{Rule: "port-zero", Severity: diag.Warning, File: "a", Span: spanAt(i+1, 1, i+1, 2), ResourceIndex: -1, Message: "AGAIN", Fingerprint: "f"})
	}
	v.Findings = append(v.Findings,
		diag.Finding{Rule: "locality-missing", Severity: diag.Info, File: "a", ResourceIndex: -1, Message: "OTHER", Clients: [2]diag.Outcome{diag.GRPC: {Effect: diag.Reject}}},
		diag.Finding{Rule: "syntax", Severity: diag.Error, File: "z", ResourceIndex: -1, Message: "LAST"})
	return v
}

func TestFormatsAgreeAboutOtherClients(t *testing.T) {
	t.Parallel()
	envoy, grpc := []diag.Client{diag.Envoy}, []diag.Client{diag.GRPC}
	for _, tt := range []struct {
		name     string
		about    diag.Client
		selected []diag.Client
		options  layout.Options
		want     bool
	}{
		{"gRPC was not selected", diag.GRPC, envoy, layout.Options{}, false},
		{"Envoy was not selected", diag.Envoy, grpc, layout.Options{}, false},
		{"verbose", diag.GRPC, envoy, layout.Options{Verbose: true}, false},
		{"selected", diag.GRPC, grpc, layout.Options{}, true},
		{"both selected", diag.GRPC, diag.Clients[:], layout.Options{}, true},
		{"show all", diag.GRPC, envoy, layout.Options{ShowAll: true}, true},
		{"infos fail the run", diag.GRPC, envoy, layout.Options{FailOn: "info"}, false},
	} {
		info := diag.Finding{Rule: "locality-missing", Severity: diag.Info, File: "a", ResourceIndex: -1, Message: "OTHER"}
		info.Clients[tt.about].Effect = diag.Reject
		v := &findings.Validation{Files: 1, Clients: tt.selected}
		v.Findings = []diag.Finding{info}
		for _, format := range findings.Formats() {
			var b strings.Builder
			if err := v.Write(&b, format, tt.options); err != nil {
				t.Fatal(err)
			}
			if got, want := strings.Contains(b.String(), "OTHER"), tt.want || format == "json"; got != want {
				t.Errorf("%s: %s shows the info: %t, want %t", tt.name, format, got, want)
			}
		}
	}
}

func TestFindingsShown(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, format string
		options      layout.Options
		warnings     int
		want         map[string]int // occurrences in the output
	}{
		{"folded", "text", layout.Options{}, 20, map[string]int{"AGAIN": 3, "17 more warnings of this kind, starting at line 4": 1, "20 warnings.": 1, "OTHER": 0, "--client all": 0}},
		{"verbose", "text", layout.Options{Verbose: true}, 0, map[string]int{"OTHER": 0, "--client all": 1}},
		{"all", "text", layout.Options{ShowAll: true}, 20, map[string]int{"AGAIN": 20, "OTHER": 1}},
		{"failing info", "text", layout.Options{FailOn: "info"}, 0, map[string]int{"OTHER": 0}},
		{"quiet", "text", layout.Options{Quiet: true}, 20, map[string]int{"LAST": 1, "\n": 1}},
		{"complete JSON", "json", layout.Options{Quiet: true}, 20, map[string]int{"AGAIN": 20, "OTHER": 1}},
		{"annotations", "github", layout.Options{}, 20, map[string]int{"::warning ": 10, "::error ": 1, "AGAIN": 20, "OTHER": 0, "--client all": 1}},
		{"fingerprints", "gitlab", layout.Options{}, 2, map[string]int{`"f"`: 1, `"f-2"`: 1}},
		{"folded comment", "markdown", layout.Options{}, 2000, map[string]int{"LAST": 1, "AGAIN": 3, "1997 more warnings": 1}},
		{"comment size", "markdown", layout.Options{Verbose: true}, 2000, map[string]int{"LAST": 1, "more findings not shown": 1}},
		{"quiet results", "sarif", layout.Options{Quiet: true}, 2, map[string]int{"AGAIN": 2, "omitted": 0}},
		{"quiet test cases", "junit", layout.Options{Quiet: true}, 2, map[string]int{"AGAIN": 2}},
		{"results", "sarif", layout.Options{}, 25_000, map[string]int{`"ruleId"`: 25_000, "LAST": 1, "1 finding omitted": 1}},
	} {
		var b strings.Builder
		if err := repeated(tt.warnings).Write(&b, tt.format, tt.options); err != nil {
			t.Fatal(err)
		}
		for text, want := range tt.want {
			if got := strings.Count(b.String(), text); got != want {
				t.Errorf("%s: %q occurs %d times, want %d", tt.name, text, got, want)
			}
		}
	}
}
