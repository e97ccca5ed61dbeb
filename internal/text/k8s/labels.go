package k8s

import (
	"maps"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Labels are the labels or annotations of an object, or a selector.
type Labels map[string]string

// LabelsAt returns the labels in the mapping under a path of keys.
func LabelsAt(n document.Node, path ...string) Labels {
	out := Labels{}
	for _, f := range Fields(Child(n, path...)) {
		out[f.Key.Text()] = f.Value.Text()
	}
	return out
}

// Has reports whether the labels include all of a selector's.
func (l Labels) Has(selector Labels) bool {
	for key, want := range selector {
		if got, ok := l[key]; !ok || got != want {
			return false
		}
	}
	return true
}

// With returns a copy with more labels, which replace those with the same keys.
func (l Labels) With(more Labels) Labels {
	out := Labels{}
	maps.Copy(out, l)
	maps.Copy(out, more)
	return out
}
