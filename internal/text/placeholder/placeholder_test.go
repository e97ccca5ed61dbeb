package placeholder_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

func describe(marks []placeholder.Mark) string {
	var out []string
	for _, m := range marks {
		text := fmt.Sprintf("%s %s=%s", m.Span.Start, m.Key, m.Name)
		if m.Structural {
			text += " structural"
		}
		out = append(out, text)
	}
	return strings.Join(out, "; ")
}

var findTests = []struct{ src, anywhere, inTemplate string }{
	{src: "a: ${X}", anywhere: "1:4 a=X"},
	{src: "é: {a: ${X:-1}, b: '$y.z'}", anywhere: "1:8 a=X; 1:21 b=y"},
	{src: "a: ${X}-${Y}", anywhere: "1:4 a=X; 1:9 a=Y"},
	{src: "a: ${X:-${Y}}", anywhere: "1:4 a=X"},
	{src: `{"a":"@X@","b":$(Y)}`, anywhere: "1:7 a=X; 1:16 b=Y"},
	{src: "\na: \"{{ host }}\" # {{ b }}", anywhere: "2:5 a=host"},
	{src: `a: "{{ include "n" . }} #" {{ .Values.b }}`, anywhere: "1:5 a=; 1:28 a=Values.b"},
	{src: "a: <%= b %>", anywhere: "1:4 a=b"},
	{src: "a: #@ data.values.b", anywhere: "1:4 a=b"},
	{src: "#@ load(\"a\")\n#@ if a:", anywhere: "1:1 =; 2:1 = structural"},
	{src: "- ${X}", anywhere: "1:3 =X"},
	{src: "  ${X}", anywhere: "1:3 =X structural"},
	{src: "- ${X}_a: b", anywhere: "1:3 =X structural"},
	{src: "a: {{ toYaml .b }}", anywhere: "1:4 a= structural"},
	{src: "a: {{ if .b }}c{{ end }}", anywhere: "1:4 a= structural; 1:16 a= structural"},
	{src: "a: {% raw %}", anywhere: "1:4 a=raw structural"},
	{src: "%{ for a in b }", anywhere: "1:1 = structural"},
	{src: "address: db.$ns", anywhere: "1:13 address=ns"},
	{src: "address: <no value>", anywhere: "1:10 address="},
	{src: "a: {b: {host}, c: #{PORT}#}", inTemplate: "1:8 b=host; 1:19 c=PORT"},
	{src: "a: /users/{id} # b: {c}\nd: {}\ne: 'f: {g}'"},
	{src: "a: pa$word", inTemplate: "1:6 a=word"},
	{src: "port_value: __PORT__", inTemplate: "1:13 port_value=PORT"},
	{src: "{{- /* a\n*/}}", inTemplate: "1:1 = structural"},
	{src: "# ${X}\n#@author a\na: $${X} $1 ^a$ me@example.com {b: {c: d}}\n\"@type\": '%REQ(:PATH)%'\ntype: STATIC"},
}

func TestFind(t *testing.T) {
	t.Parallel()
	for _, tt := range findTests {
		if got := describe(placeholder.Find([]byte(tt.src))); got != tt.anywhere {
			t.Errorf("Find(%q) = %q, want %q", tt.src, got, tt.anywhere)
		}
		if got, want := describe(placeholder.FindInTemplate([]byte(tt.src))), tt.anywhere+tt.inTemplate; got != want {
			t.Errorf("FindInTemplate(%q) = %q, want %q", tt.src, got, want)
		}
	}
}

func fill(src string) *placeholder.Filled {
	variables := map[string]string{"A": "1", "EMPTY": "", "LONG": "0123456789", "LINES": "a\nb", "NESTED": "${A}"}
	return placeholder.Replace([]byte(src), placeholder.Values(placeholder.FindInTemplate([]byte(src)), variables))
}

func TestValues(t *testing.T) {
	t.Parallel()
	for src, want := range map[string]string{
		"${A} $A @A@ {{ A }} {{ .A }} $AB":    "1 1 1 1 1 $AB",
		"${A:-2} ${B:-2} ${B-2} ${B:=2}":      "1 2 2 2",
		"${EMPTY:-2} <${EMPTY-2}> <${EMPTY}>": "2 <> <>",
		"${A:?no} ${B:?no} ${A:+2}":           "1 ${B:?no} ${A:+2}",
		"${B:-${A}} ${B:-${C:-3}} ${B:-${C}}": "1 3 ${C}",
		"${LINES} ${NESTED} {{ A | upper }}":  "${LINES} ${A} {{ A | upper }}",
	} {
		if got := string(fill(src).Text); got != want {
			t.Errorf("%q became %q, want %q", src, got, want)
		}
	}
}

func TestSamples(t *testing.T) {
	t.Parallel()
	src := []byte(`{name: $N, cluster: $N, address: $H, port_value: $P, timeout: $T, "a": $J, "b": "$J"}`)
	const want = `{name: placeholder1x, cluster: placeholder1x, address: 198.18.100.102, port_value: 61003, timeout: 61004s, "a": 61005, "b": "placeholder5x"}`
	if got := placeholder.Replace(src, placeholder.Samples(placeholder.Find(src))).Text; string(got) != want {
		t.Errorf("got %s", got)
	}
}

func span(line, from, to int) diag.Span {
	return diag.Span{Start: diag.Position{Line: line, Column: from}, End: diag.Position{Line: line, Column: to}}
}

func TestSpans(t *testing.T) {
	t.Parallel()
	f := fill("a: ${A} $LONG z\nb: c") // a: 1 0123456789 z
	for _, tt := range []struct {
		in, want diag.Span
		overlaps bool
	}{
		{span(1, 1, 4), span(1, 1, 4), false},
		{span(1, 4, 5), span(1, 4, 8), true},
		{span(1, 5, 6), span(1, 8, 9), false},
		{span(1, 8, 9), span(1, 9, 14), true},
		{span(1, 17, 18), span(1, 15, 16), false},
		{span(1, 1, 18), span(1, 1, 16), true},
		{span(2, 4, 5), span(2, 4, 5), false},
	} {
		if _, overlaps := f.Overlap(tt.in); f.SourceSpan(tt.in) != tt.want || overlaps != tt.overlaps {
			t.Errorf("%v became %v, overlaps = %v; want %v, %v", tt.in, f.SourceSpan(tt.in), overlaps, tt.want, tt.overlaps)
		}
	}
}

func TestRenderedName(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"a/envoy.yaml.j2": "a/envoy.yaml", "envoy.template.yaml": "envoy.yaml", "envoy-tmpl.json": "envoy.json", "envoy.TPL": "envoy",
		"envoy.yaml.in": "envoy.yaml", "requirements.in": "", "a.tpl/envoy.yaml": "", "template.yaml": "", "templates.yaml": "",
	} {
		if got, ok := placeholder.RenderedName(name); ok != (want != "") || ok && got != want {
			t.Errorf("RenderedName(%q) = %q, %v; want %q", name, got, ok, want)
		}
	}
}

func TestUnderTemplateKey(t *testing.T) {
	t.Parallel()
	src := []byte("data:\n  a.yaml.tpl: |\n    a: 1\n\n    b: 2\n  b.yaml: |\n    a: 1\n")
	for line, want := range map[int]bool{1: false, 2: true, 3: true, 5: true, 6: false, 7: false, 9: false} {
		if got := placeholder.UnderTemplateKey(src, line); got != want {
			t.Errorf("line %d: got %v", line, got)
		}
	}
}

func FuzzFill(f *testing.F) {
	for _, tt := range findTests {
		f.Add([]byte(tt.src))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		for _, marks := range [][]placeholder.Mark{placeholder.Find(src), placeholder.FindInTemplate(src)} {
			end := 0
			for _, m := range marks {
				if m.Start < end || m.End <= m.Start || string(src[m.Start:m.End]) != m.Text {
					t.Fatalf("%+v is out of place", m)
				}
				end = m.End
			}
			values := placeholder.Values(marks, map[string]string{"X": "", "b": "value"})
			for _, replacements := range [][]placeholder.Replacement{values, placeholder.Samples(marks)} {
				filled := placeholder.Replace(src, replacements)
				if bytes.Count(filled.Text, []byte("\n")) != bytes.Count(src, []byte("\n")) {
					t.Fatalf("%q has other lines than %q", filled.Text, src)
				}
				if s := filled.SourceSpan(span(1, 3, 9)); s.Start.Column < 1 || s.End.Column < s.Start.Column {
					t.Fatalf("invalid span %v", s)
				}
			}
		}
	})
}

func TestVariableWithWholeName(t *testing.T) {
	variables := map[string]string{"web-port": "8080", "web": "shop"}
	for text, want := range map[string]string{
		"a: ${web-port}": "a: 8080", "a: {{ web-port }}": "a: 8080", "a: ${web-host}": "a: shop", "a: ${api-80}": "a: 80",
	} {
		values := placeholder.Values(placeholder.FindInTemplate([]byte(text)), variables)
		if got := string(placeholder.Replace([]byte(text), values).Text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
