package baseline_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/pkg/diag"
)

// about returns a finding at the first word of a text that starts with "gone", and the text as a source.
func about(text string) ([]diag.Finding, baseline.Source) {
	before, after, _ := strings.Cut(text, "gone")
	start := diag.Position{Line: 1 + strings.Count(before, "\n"), Column: len(before) - strings.LastIndex(before, "\n")}
	end := diag.Position{Line: start.Line, Column: start.Column + len("gone") + strings.IndexAny(after, "}\n\"")}
	return []diag.Finding{{File: "a.yaml", Rule: "route-cluster-unknown", Severity: diag.Error, Span: diag.Span{Start: start, End: end}}},
		func(string) []byte { return []byte(text) }
}

func TestSubjects(t *testing.T) {
	t.Parallel()
	const (
		routes    = "routes:\n- {match: {prefix: /a, case_sensitive: true}, route: {cluster: gone}}\n"
		configMap = "data:\n  a.yaml: |\n    routes:\n    - {name: a, route: {cluster: gone}}\n"
		textProto = "routes {\n  cluster: \"gone\"\n}\n"
	)
	for _, tt := range []struct {
		name, before, after string
		covered             bool
	}{
		{"moved", routes, strings.Replace(routes, "- ", "- {match: {prefix: /b}}\n- ", 1), true},
		{"reformatted", routes, "routes:\n- route:\n    timeout: 1s\n    cluster: gone\n  match: {caseSensitive: true, prefix: '/a'}\n", true},
		{"another route", routes, strings.Replace(routes, "/a", "/b", 1), false},
		{"another value", routes, strings.Replace(routes, "gone", "gone2", 1), false},
		{"embedded and moved", configMap, strings.Replace(configMap, "- ", "- {name: b}\n    - ", 1), true},
		{"another embedded route", configMap, strings.Replace(configMap, "name: a", "name: b", 1), false},
		{"text protobuf, moved", textProto, "\n" + textProto, true},
		{"text protobuf, another value", textProto, strings.Replace(textProto, "gone", "gone2", 1), false},
	} {
		findings, source := about(tt.before)
		b := baseline.New("b.json", findings, source)
		findings, source = about(tt.after)
		if fresh, _ := b.Filter(findings, source, nil); (len(fresh) == 0) != tt.covered {
			t.Errorf("%s: %d new findings", tt.name, len(fresh))
		}
		b.Findings[0].Subject = "" // as earlier releases wrote it
		if fresh, _ := b.Filter(findings, source, nil); len(fresh) != 0 {
			t.Errorf("%s: an entry without a subject does not cover the finding", tt.name)
		}
	}
}
