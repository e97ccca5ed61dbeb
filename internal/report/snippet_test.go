package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestMarkedLine(t *testing.T) {
	spanAt := func(line, column, endLine, endColumn int) diag.Span {
		return diag.Span{Start: diag.Position{Line: line, Column: column}, End: diag.Position{Line: endLine, Column: endColumn}}
	}
	long := strings.Repeat("a", 300) + "BAD" + strings.Repeat("b", 1_000_000)
	tests := []struct {
		name, line  string
		span        diag.Span
		text, marks string
	}{
		{"plain", "port: 99999", spanAt(1, 7, 1, 12), "port: 99999", "      ^^^^^"},
		{"empty span", "port:", spanAt(1, 6, 1, 6), "port:", "     ^"},
		{"to the next line", "a: |", spanAt(1, 4, 3, 1), "a: |", "   ^"},
		{"beyond the line", "a", spanAt(1, 9, 1, 12), "a", " ^"},
		{"tab", "\ta: b", spanAt(1, 5, 1, 6), "  a: b", "     ^"},
		{"wide characters", "日本: x", spanAt(1, 5, 1, 6), "日本: x", "      ^"},
		{"control characters", "a\x1b[31m: x", spanAt(1, 1, 1, 7), `a\x1b[31m: x`, "^^^^^^^^^"},
		{"bad UTF-8", "a\xff: x", spanAt(1, 5, 1, 6), "a\uFFFD: x", "    ^"},
		{
			"long line", long, spanAt(1, 301, 1, 304),
			"…BAD…", " ^^^",
		},
		{
			"long span", strings.Repeat("a", 500), spanAt(1, 1, 1, 501),
			strings.Repeat("a", 119) + "…", strings.Repeat("^", 119),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var out strings.Builder
			line := func(string, int) (string, bool) { return tt.line, true }
			if err := findings.Findings(&out, []diag.Finding{{File: "a.yaml", Span: tt.span}}, line, layout.Options{}); err != nil {
				t.Fatal(err)
			}

			_, got, _ := strings.Cut(out.String(), "\n")
			if want := "  1 | " + tt.text + "\n    | " + tt.marks + "\n"; got != want {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}
