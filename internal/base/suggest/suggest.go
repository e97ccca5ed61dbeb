// Package suggest says which cluster or assignment the user may have meant by a name that does not exist.
package suggest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Likeness says how the suggested names relate to the unknown one.
type Likeness int

// The likenesses, of which the first that applies is used.
const (
	Containing Likeness = iota
	Nearest
	Unrelated
)

// Names returns the known names that contain a name, or else the nearest, or else all. They are sorted and distinct.
func Names(name string, known []string) ([]string, Likeness) {
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	known = slices.DeleteFunc(known, func(other string) bool { return other == "" || other == name })

	lower := strings.ToLower(name)
	containing := slices.DeleteFunc(slices.Clone(known), func(other string) bool { return !strings.Contains(strings.ToLower(other), lower) })
	if len(containing) > 0 {
		return containing, Containing
	}

	for _, spelling := range []string{name, lower} {
		if nearest, ok := diag.Nearest(spelling, known); ok {
			return []string{nearest}, Nearest
		}
	}
	return known, Unrelated
}

// Hints words the result of Names. It returns none if no name is known.
func Hints(name string, known []string) []string {
	names, likeness := Names(name, known)
	switch {
	case len(names) == 0:
		return nil
	case likeness == Containing:
		return []string{"names that contain it: " + phrase.Names(names)}
	case likeness == Nearest:
		return []string{fmt.Sprintf("did you mean '%s'?", names[0])}
	}
	return []string{"available names: " + phrase.Names(names)}
}

// OnServer words the result of Names for a name that a server lacks, as the last clause of a note or an error. Only unrelated
// names are all that the server has.
func OnServer(names []string, likeness Likeness) string {
	switch {
	case len(names) == 0:
		return "the server does not list it"
	case likeness == Unrelated:
		return "the server has " + phrase.QuotedList(names, phrase.Few)
	case len(names) == 1:
		return fmt.Sprintf("did you mean %q?", names[0])
	}
	return "names that contain it: " + phrase.QuotedList(names, phrase.Few)
}

// NoSuchName is the error of a --name that selects no assignment.
func NoSuchName(name string, known []string) error {
	if slices.Contains(known, name) {
		return fmt.Errorf("--name: the input has no assignment for cluster %q", name)
	}
	return hint.With(fmt.Errorf("--name: no assignment or cluster is named %q", name), Hints(name, known)...)
}
