package flagset

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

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
