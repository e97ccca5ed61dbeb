package report_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// golden compares with testdata/<name>; UPDATE=1 rewrites it.
func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

func spanAt(line, column, endLine, endColumn int) diag.Span {
	return diag.Span{Start: diag.Position{Line: line, Column: column}, End: diag.Position{Line: endLine, Column: endColumn}}
}

// sample has one of everything: both clients, a finding without place, one over several lines, a hostile text.
func sample() *findings.Validation {
	lines := map[int]string{
		9:  "        load_balancing_weight: 0",
		12: "\t\"health\": \"日本\", wieght: 3",
	}
	v := &findings.Validation{
		Files: 3, Skipped: 1, Clients: diag.Clients[:],
		Line: func(file string, line int) (string, bool) {
			text, ok := lines[line]
			return text, ok && file == "d/a, b.yaml"
		},
		Report: validate.Report{
			Ignored: 2,
			Resources: []validate.Resource{
				{
					File: "d/a, b.yaml", Start: diag.Position{Line: 3, Column: 5}, Name: "backend", APIVersion: envoyapi.V3, Source: eds.FromBootstrap,
					Cluster: &validate.Cluster{Name: "backend", Type: "STATIC", LBPolicy: "ROUND_ROBIN"},
					Verdicts: [2]diag.Verdict{
						{Kind: diag.Rejected, Rule: "endpoint-weight-zero", Message: "LbEndpointValidationError.LoadBalancingWeight"},
						{Kind: diag.NotApplicable, Message: "gRPC reads no bootstrap"},
					},
				},
				{
					File: "eds.pb", Name: "other", APIVersion: envoyapi.V2, Source: eds.FromFile,
					Verdicts: [2]diag.Verdict{{Kind: diag.Accept}, {Kind: diag.Rejected, Rule: "locality-missing", Message: "first line\nsecond line"}},
				},
				{File: "z.json", Absent: true, Source: eds.FromFile, Verdicts: [2]diag.Verdict{{Kind: diag.Rejected, Rule: "syntax"}, {Kind: diag.NotApplicable}}},
			},
			Findings: []diag.Finding{
				{
					Rule: "endpoint-weight-zero", Severity: diag.Error, File: "d/a, b.yaml", Span: spanAt(9, 32, 9, 33), ResourceIndex: 0, Resource: "backend",
					Path:    diag.Path{}.Field("endpoints").Index(0).Field("lb_endpoints").Index(0).Field("load_balancing_weight"),
					Message: "must be at least 1, but is 0",
					Clients: [2]diag.Outcome{
						{Effect: diag.Reject, Message: "LbEndpointValidationError.LoadBalancingWeight: value must be greater than or equal to 1"},
						{Effect: diag.Reject},
					},
					Fingerprint: "f1",
				},
				{
					Rule: "unknown-field", Severity: diag.Warning, File: "d/a, b.yaml", Span: spanAt(12, 18, 12, 24), ResourceIndex: 0, Resource: "backend",
					Message: `unknown field "wieght"`, Hint: `did you mean "weight"?`,
					Clients:     [2]diag.Outcome{{Effect: diag.Warn, Message: "first line\nsecond line 100% \x1b[31m<&>"}},
					Fingerprint: "f2",
					Fix: &diag.Fix{Edits: []diag.Edit{
						{Span: spanAt(1, 1, 1, 1), Length: 3}, // a byte order mark
						{Span: spanAt(12, 18, 12, 24), Offset: 200, Length: 6, Text: "weight"},
					}},
				},
				{
					Rule: "file-extension-mismatch", Severity: diag.Info, File: "eds.pb", ResourceIndex: 1, Resource: "other",
					Message: "text", Fingerprint: "f3",
				},
				{
					Rule: "syntax", Severity: diag.Error, File: "z.json", Span: spanAt(1, 1, 3, 2), ResourceIndex: -1,
					Message: "not closed", Clients: [2]diag.Outcome{{Effect: diag.Reject}, {}}, Fingerprint: "f4",
				},
			},
		},
	}
	v.Resources[0].Subjects[diag.Envoy].Cause = &v.Findings[0]
	return v
}

func TestValidationFormats(t *testing.T) {
	for _, format := range findings.Formats() {
		t.Run(format, func(t *testing.T) {
			var b strings.Builder
			if err := sample().Write(&b, format, layout.Options{Version: "1.2.3"}); err != nil {
				t.Fatal(err)
			}
			golden(t, "validation."+format, b.String())
		})
	}
}

func TestValidationTextInColour(t *testing.T) {
	var b strings.Builder
	if err := sample().Write(&b, "text", layout.Options{Color: true}); err != nil {
		t.Fatal(err)
	}
	golden(t, "validation.colour", b.String())
	plain := stripANSI(b.String())
	b.Reset()
	if err := sample().Write(&b, "text", layout.Options{}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(b.String(), plain); diff != "" {
		t.Errorf("colour changes the text (-without +with):\n%s", diff)
	}
}

func stripANSI(s string) string {
	var b strings.Builder
	for {
		before, rest, ok := strings.Cut(s, "\x1b[")
		b.WriteString(before)
		if !ok {
			return b.String()
		}
		_, s, _ = strings.Cut(rest, "m")
	}
}

func TestValidationOfNothing(t *testing.T) {
	for _, format := range findings.Formats() {
		var b strings.Builder
		if err := (&findings.Validation{Clients: diag.Clients[:1]}).Write(&b, format, layout.Options{}); err != nil {
			t.Errorf("%s: %v", format, err)
		}
		golden(t, "nothing."+format, b.String())
	}
}

// sarifSchema compiles the official schema, which go-sarif holds in an unexported constant. That package's own Validate
// would check its re-encoding of a report, not the bytes that edsctl writes.
func sarifSchema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-f={{.Dir}}", reflect.TypeFor[sarif.Report]().PkgPath()).Output()
	if err != nil {
		t.Fatal(err)
	}
	src, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "schema.go"))
	if err != nil {
		t.Fatal(err)
	}
	_, literal, _ := strings.Cut(string(src), "`")
	doc, err := jsonschema.UnmarshalJSON(strings.NewReader(strings.TrimRight(literal, "`\n")))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("sarif.json", doc); err != nil {
		t.Fatal(err)
	}
	return compiler.MustCompile("sarif.json")
}

func TestSARIFIsValid(t *testing.T) {
	schema := sarifSchema(t)
	omitted := &findings.Validation{Report: validate.Report{Omitted: []validate.Omitted{{Severity: diag.Error, Lines: []int{1}}}}}
	for name, v := range map[string]*findings.Validation{"sample": sample(), "nothing": {}, "omitted": omitted} {
		var b strings.Builder
		if err := v.Write(&b, "sarif", layout.Options{Version: "1.2.3"}); err != nil {
			t.Fatal(err)
		}
		doc, err := jsonschema.UnmarshalJSON(strings.NewReader(b.String()))
		if err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(doc); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestUnknownFormat(t *testing.T) {
	err := sample().Write(&strings.Builder{}, "xml", layout.Options{})
	if want := `unknown output format "xml": must be one of text, json, sarif, junit, github, gitlab, markdown`; err == nil || err.Error() != want {
		t.Errorf("error %v, want %s", err, want)
	}
}
