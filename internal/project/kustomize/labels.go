package kustomize

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file follows the labels and annotations of objects, by which a patch can select them.

const (
	fieldLabels      = "labels"
	fieldAnnotations = "annotations"
)

// addMetadata merges the labels and annotations of a manifest's or patch's metadata, or of a generator's options.
func (o *Object) addMetadata(metadata document.Node) {
	for _, f := range k8s.Fields(metadata) {
		if name := f.Key.Text(); name == fieldLabels || name == fieldAnnotations {
			o.addPairs(name, f.Value)
		}
	}
}

// addPairs merges a mapping into the labels or the annotations.
func (o *Object) addPairs(name string, pairs document.Node) {
	if pairs.IsValid() {
		o.metadata, _ = merged(o.metadata, map[string]any{name: k8s.Value(pairs)}).(map[string]any)
	}
}

// isSelected reports whether the object has the labels and annotations that a selector asks for.
func (o *Object) isSelected(s Selector) (matches, isKnown bool) {
	if s.Conditions == "" {
		return true, true
	}
	if o.HasUnknownLabels || o.IsPartial {
		return false, false
	}

	matches = true
	for name, terms := range map[string]string{fieldLabels: s.labels, fieldAnnotations: s.annotations} {
		for terms = strings.TrimSpace(terms); terms != ""; {
			term := selectorTerm().FindStringSubmatch(terms)
			if term == nil {
				return false, false
			}
			terms = terms[len(term[0]):]

			value := at(o.metadata, name, term[2])
			values := strings.Split(strings.ReplaceAll(term[4]+term[6], " ", ""), ",")
			hasIt := value != nil && (term[3]+term[5] == "" || slices.Contains(values, fmt.Sprint(value)))
			isNegated := term[1] == "!" || term[3] == "!=" || term[5] == "notin"
			matches = matches && hasIt != isNegated
		}
	}
	return matches, true
}

// selectorTerm matches the first term of a selector: KEY, !KEY, KEY=VALUE, KEY!=VALUE, KEY in (VALUES) or KEY notin (VALUES).
var selectorTerm = lazy.Regexp(`^(!?)\s*([\w./-]+)(?:\s*(==?|!=)\s*([\w.-]*)|\s+(in|notin)\s*\(([\w., -]*)\))?\s*(?:,\s*|$)`)
