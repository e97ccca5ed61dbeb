package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// noSuchName is the error of a --name that fits none of the names.
func noSuchName(name string, names []string) error {
	lacksText := func(candidate string) bool {
		return !strings.Contains(strings.ToLower(candidate), strings.ToLower(name))
	}
	hints := didYouMean(name, names, "")
	if containing := slices.DeleteFunc(slices.Clone(names), lacksText); len(containing) > 0 {
		hints = []string{"names that contain it: " + phrase.Names(containing)}
	} else if hints == nil {
		hints = []string{"available names: " + phrase.Names(names)}
	}
	return hint.With(fmt.Errorf("--name: no assignment is called %q", name), hints...)
}
