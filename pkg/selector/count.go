package selector

import "slices"

// ForCounting returns a selector in which KEY!=VALUE matches the other endpoints even if none has that value.
func ForCounting(s Selector) Selector {
	s.terms = slices.Clone(s.terms)
	for i := range s.terms {
		s.terms[i].excluded = nil
	}
	return s
}

// ExpectedTerms returns, as selectors, the terms that may be typing mistakes if they match nothing: all but health= and !=.
func ExpectedTerms(s Selector) (selectors []Selector) {
	for _, t := range slices.Concat(s.list, s.terms) {
		if t.key != "health" && t.excluded == nil {
			selectors = append(selectors, Selector{text: quoted(t.text), terms: []term{t}})
		}
	}
	return selectors
}

// UsesHealth reports whether a selector has a term about the health status.
func UsesHealth(s Selector) bool {
	return slices.ContainsFunc(s.terms, func(t term) bool { return t.key == "health" })
}
