package report

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func PriorityName(priority uint32) string { return fmt.Sprintf("priority %d", priority) }

// LocalityName leaves out priority 0, which is the only one in most clusters.
func LocalityName(priority uint32, id simulate.LocalityID) string {
	if priority == 0 {
		return LocalityLabel(id)
	}
	return LocalityLabel(id) + " in " + PriorityName(priority)
}

func LocalityLabel(id simulate.LocalityID) string {
	if id == (simulate.LocalityID{}) {
		return "no locality"
	}
	return phrase.Place(id).String()
}

func Spaced[T ~string](id T) string { return strings.ReplaceAll(string(id), "_", " ") }

// MaxText and MaxName bound what is shown of a text and of a name, in bytes: files can hold values of megabytes. Envoy
// cuts what it sends at the same length as MaxText.
const MaxText, MaxName = 4096, 120

// Shortened cuts a text that is longer than a bound.
func Shortened(text string, bound int) string {
	if len(text) <= bound {
		return text
	}
	return strings.ToValidUTF8(text[:bound], "") + "…"
}
