package flagset

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// NoSuchName is the error of a --name that fits none of the names.
func NoSuchName(name string, names []string) error {
	lacksText := func(candidate string) bool {
		return !strings.Contains(strings.ToLower(candidate), strings.ToLower(name))
	}
	hints := DidYouMean(name, names, "")
	if containing := slices.DeleteFunc(slices.Clone(names), lacksText); len(containing) > 0 {
		hints = []string{"names that contain it: " + phrase.Names(containing)}
	} else if hints == nil {
		hints = []string{"available names: " + phrase.Names(names)}
	}
	return hint.With(fmt.Errorf("--name: no assignment is called %q", name), hints...)
}

// DidYouMean returns the hint that names the candidate nearest to a word, as prefix+candidate, and no hint when none
// is near.
func DidYouMean(word string, candidates []string, prefix string) []string {
	best, ok := diag.Nearest(word, candidates)
	if !ok {
		best, ok = diag.Nearest(strings.ToLower(word), candidates) // ROUND_ROBIN as the API writes it
	}
	if ok {
		return []string{fmt.Sprintf("did you mean '%s%s'?", prefix, best)}
	}
	return nil
}

// SuggestAny returns the hint that offers the spellings, and no hint if there are none.
func SuggestAny(prefix string, spellings []string) []string {
	if len(spellings) == 0 {
		return nil
	}
	return []string{"did you mean '" + prefix + strings.Join(spellings, "' or '"+prefix) + "'?"}
}
