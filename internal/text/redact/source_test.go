package redact

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
)

// A line of a large file is masked as if the whole file were searched, however far away the reason for hiding it is.
func TestSourceSearchesParts(t *testing.T) {
	filler := strings.Repeat("  - "+strings.Repeat("a", 1000)+"\n", 2*searchSize/1000)
	for name, text := range map[string]string{
		"ancestor":    "users:\n" + filler + "  - s3cret\n",
		"header name": "header:\n  value: s3cret\n  other:\n" + filler + "  key: authorization\n",
		"alias":       "a: &k\n  b: s3cret\nc:\n" + filler + "password: *k\n",
		"kind":        "data:\n  a: s3cret\nb:\n" + filler + "kind: Secret\n",
		"embedded":    "a: |\n  users:\n" + filler + "  - s3cret\n",
		"comment":     "a:\n" + filler + "# https://user:s3cret@example.com\nb: 1\n",
		"PEM":         "a:\n" + filler + "b: |\n  -----BEGIN PRIVATE KEY-----\n  s3cret\n",
		"document":    "a:\n" + filler + "---\ntoken: s3cret\n",
		"broken":      "a:\n" + filler + "---\nb: [\ntoken: s3cret\n",
	} {
		src := []byte(text)
		docs, err := document.ParseYAML(src, document.Limits{})
		s := NewSource(src, docs)
		start := strings.LastIndexByte(text[:strings.Index(text, "s3cret")], '\n') + 1
		end := start + strings.IndexByte(text[start:], '\n')
		want := Text(src)
		if got := s.Masked(start, end); !bytes.Equal(got, want[start:end]) || bytes.Contains(got, []byte("s3cret")) {
			t.Errorf("%s: got %q, want %q", name, got, want[start:end])
		}
		if whole := s.searched == (span{0, len(src)}); whole != (err != nil || name == "alias" || name == "embedded") {
			t.Errorf("%s: searched %v of %d bytes", name, s.searched, len(src))
		}
		if !bytes.Equal(s.Masked(0, len(src)), want) {
			t.Errorf("%s: the whole text differs", name)
		}
	}
}

// A caller may cut a line anywhere, also inside a secret.
func TestSourceMasksAnyRange(t *testing.T) {
	const (
		text = "{token: s3cret, sni: web, password: 'one two'}"
		want = "{token: ******, sni: web, password: '*** ***'}"
	)
	s := NewSource([]byte(text), nil)
	for end := range len(text) + 1 {
		for start := range end + 1 {
			if got := string(s.Masked(start, end)); got != want[start:end] {
				t.Errorf("%d to %d: got %q, want %q", start, end, got, want[start:end])
			}
		}
	}
}

// Printing many findings of a large file must not search it again for each line.
func TestSourceSearchesNeighbouringLinesOnce(t *testing.T) {
	const line = "- {token: s3cret, sni: web}\n"
	src := []byte(strings.Repeat(line, 2*searchSize/len(line)))
	docs, err := document.ParseYAML(src, document.Limits{})
	if err != nil {
		t.Fatal(err)
	}
	s := NewSource(src, docs)
	s.Masked(0, len(line))
	searched := s.searched
	for start := 0; start+len(line) <= searchSize; start += len(line) {
		if got := string(s.Masked(start, start+len(line))); got != "- {token: ******, sni: web}\n" {
			t.Fatalf("at %d: got %q", start, got)
		}
		if s.searched != searched {
			t.Fatalf("at %d: searched %v after %v", start, s.searched, searched)
		}
	}
}

func TestMerged(t *testing.T) {
	tests := []struct {
		name        string
		spans, want []span
	}{
		{"apart and out of order", []span{{5, 7}, {1, 4}}, []span{{1, 4}, {5, 7}}},
		{"touching", []span{{1, 4}, {4, 7}}, []span{{1, 7}}},
		{"overlapping", []span{{3, 7}, {1, 4}}, []span{{1, 7}}},
		{"nested", []span{{1, 7}, {2, 3}}, []span{{1, 7}}},
	}
	for _, tt := range tests {
		if got := merged(tt.spans); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}
