package assertion

import (
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Scope is a set of related results, such as all routes of a proxy or all versions of an assignment. A selector that matches
// in one of them is not a typing mistake, so its share is 0 in the others. The zero value is an empty scope.
// A Scope is not safe for concurrent use.
type Scope struct {
	matched map[string]bool // by the text of a selector of share
	// misses says why each DNS name and each term of count and healthy has never matched. The error is nil once it has.
	misses map[*Assertion]map[string]error
}

// Add adds a result to the scope. r may be nil.
func (s *Scope) Add(assertions []*Assertion, r *simulate.Result) {
	if r == nil {
		return
	}
	for _, a := range assertions {
		for _, text := range a.analysis.Arguments(ShareFunction) {
			if selection, err := selector.Parse(text); err == nil { // else evaluation reports it
				s.recordMembers(selection, r)
			}
		}
		for _, text := range a.analysis.Arguments(CountFunction, HealthyFunction) {
			selection, _ := selector.Parse(text) // Compile has checked it
			s.recordTerms(a, selection, r)
		}
		for _, text := range a.analysis.ComparedAddresses() {
			if selection, isName := selector.ByDNSName(text); isName {
				s.recordTerms(a, selection, r)
			}
		}
	}
}

func (s *Scope) recordMembers(selection selector.Selector, r *simulate.Result) {
	if s.matched == nil {
		s.matched = map[string]bool{}
	}
	for _, member := range selector.Members(selection) {
		if !s.matched[member.String()] {
			_, err := r.Share(member)
			s.matched[member.String()] = err == nil
		}
	}
}

func (s *Scope) recordTerms(a *Assertion, selection selector.Selector, r *simulate.Result) {
	if s.misses == nil {
		s.misses = map[*Assertion]map[string]error{}
	}
	if s.misses[a] == nil {
		s.misses[a] = map[string]error{}
	}

	for _, term := range selector.ExpectedTerms(selection) {
		miss, isKnown := s.misses[a][term.String()]
		mayLearnMore := miss != nil && len(r.Endpoints) > 0
		if !isKnown || mayLearnMore {
			_, s.misses[a][term.String()] = selectEndpoints(r, term)
		}
	}
}

// Unmatched returns warnings for an assertion that holds for the results, but perhaps only because it found no endpoint: a
// DNS name or a term of count or healthy has never matched in the scope, or all or exists had nothing to test.
func (s *Scope) Unmatched(a *Assertion, results []*simulate.Result) (warnings []string) {
	for _, term := range slices.Sorted(maps.Keys(s.misses[a])) {
		if miss := s.misses[a][term]; miss != nil {
			warnings = append(warnings, miss.Error())
		}
	}

	if names := emptyAssignments(results); len(names) > 0 && a.analysis.QuantifiesEndpoints() {
		const format = "there are no endpoints in %s, so all() is true and exists() is false, whatever they test"
		warnings = append(warnings, fmt.Sprintf(format, phrase.QuotedList(names, phrase.Few)))
	}
	return warnings
}

// emptyAssignments names the results without endpoints, apart from those that need none, such as a redirect.
func emptyAssignments(results []*simulate.Result) (names []string) {
	for _, r := range results {
		if len(r.Endpoints) == 0 && r.LocalReply < 1 {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
