package render

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func priorityName(priority uint32) string { return fmt.Sprintf("priority %d", priority) }

// localityName leaves out priority 0, which is the only one in most clusters.
func localityName(priority uint32, id simulate.LocalityID) string {
	if priority == 0 {
		return localityLabel(id)
	}
	return localityLabel(id) + " in " + priorityName(priority)
}

func localityLabel(id simulate.LocalityID) string {
	if id == (simulate.LocalityID{}) {
		return "no locality"
	}
	return phrase.Place(id).String()
}

func spaced[T ~string](id T) string { return strings.ReplaceAll(string(id), "_", " ") }

// maxText and maxName bound what is shown of a text and of a name, in bytes: files can hold values of megabytes. Envoy
// cuts what it sends at the same length as maxText.
const maxText, maxName = 4096, 120

// shortened cuts a text that is longer than a bound.
func shortened(text string, bound int) string {
	if len(text) <= bound {
		return text
	}
	return strings.ToValidUTF8(text[:bound], "") + "…"
}
