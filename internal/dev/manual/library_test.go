package manual

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestDocsLibrary checks that the Go code of the library's guide is the code that the tests of pkg/edscheck run.
func TestDocsLibrary(t *testing.T) {
	const page = "docs/guide/library.md"
	sources := []string{"pkg/edscheck/guide_test.go", "pkg/edscheck/guide_file_test.go"}

	var shown []string
	for _, block := range fencedBlock.FindAllString(read(t, page), -1) {
		if code, ok := strings.CutPrefix(block, "```go\n"); ok {
			shown = append(shown, strings.TrimSuffix(code, "```"))
		}
	}

	const firstTest = "func Test"
	var tested []string
	for _, source := range sources {
		_, tests, _ := strings.Cut(read(t, source), firstTest)
		tested = append(tested, firstTest+tests)
	}
	if diff := cmp.Diff(strings.Join(shown, "\n"), strings.Join(tested, "\n")); diff != "" {
		t.Errorf("%s must show the tests of %s (-page +source):\n%s", page, sources, diff)
	}
}
