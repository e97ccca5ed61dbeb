package envoy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/redact"
)

// subsetOf collects the hosts that satisfy the criteria and that a selector files under exactly their keys; ok is false
// when there is none.
func (m *Model) subsetOf(criteria map[string]any) (a attempt, ok bool) {
	s, keys := m.in.Policy.Subset, slices.Sorted(maps.Keys(criteria))
	if len(keys) == 0 {
		return attempt{}, false
	}
	in, wanted := m.held(), spelled(criteria)
	var members list
	single := false
	for i := range m.hosts {
		metadata, selector := m.hosts[i].Metadata, -1
		if in[i] && s.satisfies(metadata, wanted) {
			selector = slices.IndexFunc(s.Selectors, func(sel Selector) bool { return slices.Equal(s.filedUnder(sel, metadata), keys) })
		}
		if in[i] = selector >= 0; !in[i] {
			continue
		}
		if members == nil { // the first host's selector decides for the subset
			single = s.Selectors[selector].SingleHostPerSubset
		}
		members = append(members, int32(i))
	}
	switch {
	case members == nil:
		return attempt{}, false
	case single:
		first := slices.MinFunc(members, func(a, b int32) int { return cmp.Compare(m.hosts[a].priority, m.hosts[b].priority) })
		return attempt{single: first, of: len(members), kind: "subset", match: criteria, hosts: 1}, true
	}
	return m.filtered(in, "subset", criteria), true
}

// held marks the hosts of the levels: all that count, or those that a subset around this one leaves.
func (m *Model) held() []bool {
	held := make([]bool, len(m.hosts))
	for i := range m.full {
		for _, h := range m.full[i].hosts {
			held[h] = true
		}
	}
	return held
}

// offers is the wanted values that a host's value satisfies: itself, or under list_as_any each item of a list.
func (s *Subset) offers(value any) []any {
	if items, isList := value.([]any); isList && s.ListAsAny {
		return items
	}
	return []any{value}
}

// satisfies reports whether metadata offers every wanted value, given as spelled returns them.
func (s *Subset) satisfies(metadata map[string]any, wanted map[string]string) bool {
	for key, want := range wanted {
		value, ok := metadata[key]
		if !ok || !slices.ContainsFunc(s.offers(value), func(v any) bool { return spell(v) == want }) {
			return false
		}
	}
	return true
}

// filedUnder is the sorted keys of the subsets that a selector puts a host in, none if the host lacks one of the
// selector's. A key that offers no value drops out, and so do the keys before it.
func (s *Subset) filedUnder(sel Selector, metadata map[string]any) []string {
	keys, from := sortedKeys(sel.Keys), 0
	for i, key := range keys {
		value, ok := metadata[key]
		if !ok {
			return nil
		}
		if len(s.offers(value)) == 0 {
			from = i + 1
		}
	}
	return keys[from:]
}

// spell returns a text that is equal exactly when the values are.
func spell(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprint(value) // NaN and infinities, which JSON has no form for
	}
	return string(text)
}

func spelled(criteria map[string]any) map[string]string {
	texts := make(map[string]string, len(criteria))
	for key, value := range criteria {
		texts[key] = spell(value)
	}
	return texts
}

func (m *Model) anyEndpoint() attempt {
	in := make([]bool, len(m.hosts))
	for i := range in {
		in[i] = true
	}
	return m.filtered(in, "fallback any endpoint", nil)
}

func (m *Model) defaultSubset() attempt {
	s := m.in.Policy.Subset
	in, wanted := make([]bool, len(m.hosts)), spelled(s.DefaultSubset)
	for i := range m.hosts {
		in[i] = s.satisfies(m.hosts[i].Metadata, wanted)
	}
	return m.filtered(in, "fallback default subset", s.DefaultSubset)
}

// filtered is the levels with only some hosts. Localities keep their places; their weights stay only if the subsets are
// aware of them, and are then scaled by the part of the hosts that is left.
func (m *Model) filtered(in []bool, kind string, match map[string]any) attempt {
	s := m.in.Policy.Subset
	a := attempt{levels: make([]level, len(m.full)), single: -1, kind: kind, match: match}
	for p := range m.full {
		old, lv := &m.full[p], &a.levels[p]
		lv.hasLocal, lv.unweighted = old.hasLocal, old.unweighted || !s.LocalityWeightAware
		lv.localities = make([]locality, len(old.localities))
		places := make(map[int32]int, len(old.hosts))
		for i := range old.localities {
			lv.localities[i].name = old.localities[i].name
			for _, h := range old.localities[i].hosts {
				places[h] = i
			}
		}
		for _, h := range old.hosts {
			if in[h] {
				lv.add(places[h], h, &m.hosts[h])
				a.hosts++
			}
		}
		for i := range lv.localities {
			lv.localities[i].weight = subsetWeight(s, &old.localities[i], len(lv.localities[i].hosts))
		}
	}
	return a
}

// subsetWeight is round(weight * hosts in the subset / hosts in the locality) in 32-bit floats, or the weight itself.
func subsetWeight(s *Subset, old *locality, left int) uint32 {
	switch {
	case !s.LocalityWeightAware:
		return 0
	case !s.ScaleLocalityWeight:
		return old.weight
	}
	scaled := float32(uint64(old.weight)*uint64(left)) / float32(len(old.hosts))
	return uint32(math.Round(float64(scaled)))
}

// describe prints criteria as "a=1, b=x".
func describe(match map[string]any) string { return strings.Join(redact.Pairs(match), ", ") }
