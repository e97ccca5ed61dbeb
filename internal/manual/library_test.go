package manual

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestDocsLibrary checks that the Go code of the library's guide is the code that the tests of pkg/edscheck run.
func TestDocsLibrary(t *testing.T) {
	const page, source = "docs/guide/library.md", "pkg/edscheck/guide_test.go"

	var shown []string
	for _, block := range fencedBlock.FindAllString(read(t, page), -1) {
		if code, ok := strings.CutPrefix(block, "```go\n"); ok {
			shown = append(shown, strings.TrimSuffix(code, "```"))
		}
	}

	const firstTest = "func Test"
	_, tests, _ := strings.Cut(read(t, source), firstTest)
	if diff := cmp.Diff(strings.Join(shown, "\n"), firstTest+tests); diff != "" {
		t.Errorf("%s must show the tests of %s (-page +source):\n%s", page, source, diff)
	}
}
