package input

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestScan(t *testing.T) {
	t.Parallel()
	count := &Scanner{
		HeadSize: 3,
		Accepts:  func(head []byte) bool { return bytes.Equal(head, []byte("log")) },
		Scan:     func(r io.Reader, _ int64) (any, error) { return io.Copy(io.Discard, r) },
	}
	for text, want := range map[string]any{"log beyond the limit": int64(20), "other": nil, "": nil} {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{path, Stdin} {
			f := &File{Name: name, tree: Disk(strings.NewReader(text)), maxBytes: 10}
			for range 2 {
				if got, err := f.Scan(t.Context(), count); got != want || err != nil {
					t.Errorf("%q in %s: got %v, %v; want %v", text, name, got, err, want)
				}
			}
			if data, err := f.Read(t.Context()); want == nil && string(data) != text || want != nil && err == nil {
				t.Errorf("%q in %s: read %q, %v", text, name, data, err)
			}
		}
	}
}
