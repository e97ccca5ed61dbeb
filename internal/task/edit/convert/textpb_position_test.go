package convert_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// TestTextPositions has lines that are longer than the distance between two marks, with characters of several bytes.
func TestTextPositions(t *testing.T) {
	t.Parallel()
	text := "a: 1\n#" + strings.Repeat("ä€𝄞b", 2000) + "\n\n#" + strings.Repeat("€", 4999)
	root, err := textpb.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	position := func(at int) diag.Position { return root.Source.Span(at, at).Start }

	want := diag.Position{Line: 1, Column: 1}
	for at, r := range text {
		if got := position(at); got != want {
			t.Fatalf("offset %d is at %v, want %v", at, got, want)
		}
		if want.Column++; r == '\n' {
			want = diag.Position{Line: want.Line + 1, Column: 1}
		}
	}
	if got, end := position(len(text)), (diag.Position{Line: 4, Column: 5001}); got != end {
		t.Errorf("the end is at %v, want %v", got, end)
	}
}
