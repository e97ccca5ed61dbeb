package placeholder

import (
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
)

func TestMatchesSourceGlobs(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a.yaml.tmpl", "a.j2", "a.json.in", "Makefile.in", "a.template.yaml", "tpl", "a.TPL", "a.", "a.yaml"} {
		if got, want := MatchesSourceGlobs(name), input.Match(SourceGlobs(), name); got != want {
			t.Errorf("%s: got %t, but the globs give %t", name, got, want)
		}
	}
}
