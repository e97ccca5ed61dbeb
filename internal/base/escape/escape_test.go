package escape_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/escape"
)

func TestLineAndText(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ in, line, text string }{
		{"zürich 東京 \ufffd", "zürich 東京 \ufffd", "zürich 東京 \ufffd"},
		{"::1 ::ffff:1.2.3.4 envoy::config", "::1 ::ffff:1.2.3.4 envoy::config", "::1 ::ffff:1.2.3.4 envoy::config"},
		{"a\n::error::b", `a\n::error::b`, "a\n\\::error::b"},
		{" ::add-mask::a ##[error]", ` \::add-mask::a ##\[error]`, ` \::add-mask::a ##\[error]`},
		{"\x1b[2J\r\u009b\u202e\xff\t", `\x1b[2J\r\u009b\u202e\xff\t`, `\x1b[2J\r\u009b\u202e\xff` + "\t"},
	} {
		if got := escape.Line(tt.in); got != tt.line || escape.Line(got) != got {
			t.Errorf("Line(%q) = %q, twice %q; want %q", tt.in, got, escape.Line(got), tt.line)
		}
		if got := escape.Text(tt.in); got != tt.text {
			t.Errorf("Text(%q) = %q, want %q", tt.in, got, tt.text)
		}
	}
}

func TestCSVRow(t *testing.T) {
	t.Parallel()
	got := escape.CSVRow([]string{"=A1", " +A1", "-1+2", "@SUM(1)", "\t=1", "-0.5", "a=b", ""})
	if want := []string{"'=A1", "' +A1", "'-1+2", "'@SUM(1)", `\t=1`, "-0.5", "a=b", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMarkdown(t *testing.T) {
	t.Parallel()
	if got, want := escape.Markdown("a|b\n<i>[x](y)&lt;"), `a\|b &lt;i&gt;\[x\](y)&amp;lt;`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMentions(t *testing.T) {
	t.Parallel()
	if got, want := escape.Markdown("@all, _@team/a, me@example.com, @"), `@&#8203;all, \_@&#8203;team/a, me@example.com, @`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJSONWriter(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	err := json.NewEncoder(escape.JSONWriter{Raw: &b}).Encode("ü\u202e\u009bx")
	if want := `"ü\u202e\u009bx"` + "\n"; err != nil || b.String() != want {
		t.Errorf("got %q, %v; want %q", b.String(), err, want)
	}
}
