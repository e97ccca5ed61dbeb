package report

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestWriteYAMLKeepsStrings(t *testing.T) {
	want := []string{"no", "1", "a: b # c", "two\nlines", "\x1b\x7f\u0085\u2028\uffff", "18446744073709551615"}
	var out bytes.Buffer
	if err := WriteYAML(&out, func(w io.Writer) error { return WriteJSON(w, want) }); err != nil {
		t.Fatal(err)
	}
	var got []string
	if err := yaml.Unmarshal(out.Bytes(), &got); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestWriteYAMLEscapesBidirectionalControls(t *testing.T) {
	const want = "a\u202eb"
	var out bytes.Buffer
	if err := WriteYAML(&out, func(w io.Writer) error { return WriteJSON(w, want) }); err != nil {
		t.Fatal(err)
	}
	var got string
	if err := yaml.Unmarshal(out.Bytes(), &got); err != nil || got != want || bytes.ContainsRune(out.Bytes(), '\u202e') {
		t.Errorf("%q reads as %q, %v; want %q, escaped", out.Bytes(), got, err, want)
	}
}
