package drift

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

func TestFilesThatAreNoReference(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"no assignment or EndpointSlice found":    routesFile("main"),
		`assignment "web" is defined differently`: assignmentYAML("192.0.2.1") + "---\n" + assignmentYAML("192.0.2.2"),
	} {
		ws, err := workspace.Open(t.Context(), workspace.Config{Input: input.Options{Stdin: strings.NewReader(text)}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Files(t.Context(), ws, []string{"-"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
