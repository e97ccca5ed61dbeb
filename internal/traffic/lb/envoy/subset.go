package envoy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// fallbackListKey is the criterion that holds the list of metadata fallbacks (FALLBACK_LIST).
const fallbackListKey = "fallback_list"

// attempt is one set of hosts that a request is balanced over; the next is used when it gives no host.
type attempt struct {
	levels []level
	// single is the only host of a single_host_per_subset subset, whatever its health; -1 otherwise.
	single int32
	of     int // hosts that match, of which a single one is used
	kind   string
	match  map[string]any
	hosts  int
	// criteria are what is left of the request's for a subset inside this one.
	criteria map[string]any
}

// attempts resolves the subset load balancer: which hosts a request with the given criteria uses, in the
// order in which they are tried. A subset inside another one does the same with each set of hosts that it is given.
func (m *Model) attempts() ([]attempt, string) {
	if m.in.Policy.Subset == nil {
		return []attempt{{levels: m.full, single: -1, criteria: m.in.Match}}, ""
	}
	outer, reason := m.ownAttempts()
	if m.in.Policy.Subset.Inner == nil {
		return outer, reason
	}
	var all []attempt
	for _, a := range outer {
		if a.single >= 0 {
			all = append(all, a)
			continue
		}
		next, why := m.within(a).attempts()
		all = append(all, next...)
		reason += "; of these: " + why
	}
	return all, reason
}

// within is the model of the subset inside, which has the hosts of an attempt only.
func (m *Model) within(a attempt) *Model {
	in := *m.in
	in.Policy.Subset, in.Match = in.Policy.Subset.Inner, a.criteria
	return &Model{in: &in, hosts: m.hosts, full: a.levels}
}

// ownAttempts is the attempts of one subset load balancer. It works through a list of criteria, each of which ends in a
// subset, ends in a fallback, or is replaced by fewer keys.
func (m *Model) ownAttempts() (all []attempt, reason string) {
	s := m.in.Policy.Subset
	for work := s.alternatives(m.in.Match); len(work) > 0; {
		criteria, start := s.withoutRedundant(work[0]), len(all)
		if found, ok := m.subsetOf(criteria); ok {
			all = append(all, found)
			reason += found.matching() + " " + describe(criteria)
		} else {
			f := s.fallbackFor(criteria)
			reason += f.reason
			if f.fewer != nil {
				work[0] = f.fewer
				reason += ": "
				continue
			}
			all = append(all, m.fallbackAttempts(f)...)
		}
		for i := start; i < len(all); i++ {
			all[i].criteria = criteria
		}
		if work = work[1:]; len(work) > 0 {
			reason += "; then "
		}
	}
	return all, reason
}

// alternatives is the criteria to try in turn: the request's, overlaid with each entry of its fallback list if it has one.
func (s *Subset) alternatives(match map[string]any) []map[string]any {
	if !s.MetadataFallbackList || match == nil {
		return []map[string]any{match}
	}
	entries, _ := match[fallbackListKey].([]any)
	all := make([]map[string]any, max(len(entries), 1))
	for i := range all {
		all[i] = maps.Clone(match)
		delete(all[i], fallbackListKey)
	}
	for i, entry := range entries {
		overlay, _ := entry.(map[string]any)
		maps.Copy(all[i], overlay)
	}
	return all
}

// miss is what becomes of criteria that no host matches.
type miss struct {
	kind     Fallback
	fewer    map[string]any // the criteria to try instead, for KeysSubset
	panicAny bool           // any endpoint is tried afterwards
	reason   string
}

// fallbackFor is the fallback of the selector with the keys of the criteria, or else the cluster's.
func (s *Subset) fallbackFor(criteria map[string]any) miss {
	f := miss{reason: "no match criteria"}
	if len(criteria) > 0 {
		f.reason = "no host matches " + describe(criteria)
	}
	if sel := selectorOf(s.Selectors, criteria); sel != nil && sel.Fallback != NotDefined {
		f.kind = sel.Fallback
		f.reason += ", so the selector falls back to " + string(f.kind)
		// Envoy refuses a configuration in which the keys do not become fewer.
		if fewer := only(sel.FallbackKeys, criteria); f.kind == KeysSubset && len(fewer) < len(criteria) {
			f.fewer = fewer
		}
		return f
	}
	f.kind = cmp.Or(s.Fallback, NoFallback)
	f.reason += ", so the cluster falls back to " + string(f.kind)
	if f.panicAny = s.PanicModeAny && (f.kind == AnyEndpoint || f.kind == DefaultSubset); f.panicAny {
		f.reason += "; if that has no endpoint, any endpoint is used (panic_mode_any)"
	}
	return f
}

func (m *Model) fallbackAttempts(f miss) (all []attempt) {
	switch f.kind {
	case AnyEndpoint:
		all = append(all, m.anyEndpoint())
	case DefaultSubset:
		all = append(all, m.defaultSubset())
	}
	if f.panicAny {
		last := m.anyEndpoint()
		last.kind = "panic mode any"
		all = append(all, last)
	}
	return all
}

// matching says how many hosts of a subset there are.
func (a *attempt) matching() string {
	switch {
	case a.single >= 0:
		return fmt.Sprintf("the first (single_host_per_subset) of %d that match", a.of)
	case a.hosts == 1:
		return "1 host matches"
	}
	return fmt.Sprintf("%d hosts match", a.hosts)
}

// sorted is the subset as Envoy keeps it: with allow_redundant_keys its selectors are sorted by number of keys, most
// first, equal ones in order (measured on 1.40), for every use of them; else they stay as they are.
func (s *Subset) sorted() *Subset {
	if s == nil {
		return nil
	}
	out := *s
	out.Inner = s.Inner.sorted()
	if !s.AllowRedundantKeys {
		return &out
	}
	out.Selectors = slices.SortedStableFunc(slices.Values(s.Selectors), func(a, b Selector) int {
		return cmp.Compare(len(sortedKeys(b.Keys)), len(sortedKeys(a.Keys)))
	})
	return &out
}

// withoutRedundant applies allow_redundant_keys: the criteria shrink to those of the first selector whose keys are all there.
func (s *Subset) withoutRedundant(criteria map[string]any) map[string]any {
	if !s.AllowRedundantKeys {
		return criteria
	}
	for _, sel := range s.Selectors {
		if part := only(sel.Keys, criteria); len(part) > 0 && len(part) == len(sortedKeys(sel.Keys)) {
			return part
		}
	}
	return criteria
}

// only is the criteria that have one of the keys. It is never nil.
func only(keys []string, criteria map[string]any) map[string]any {
	part := map[string]any{}
	for _, key := range keys {
		if v, ok := criteria[key]; ok {
			part[key] = v
		}
	}
	return part
}

// selectorOf is the selector whose fallback applies to the keys of the criteria. An earlier selector that begins with
// the same sorted keys and has more of them hides it: its path was created first, without a fallback.
func selectorOf(selectors []Selector, match map[string]any) *Selector {
	want := slices.Sorted(maps.Keys(match))
	for i := range selectors {
		keys := sortedKeys(selectors[i].Keys)
		if len(want) == 0 || len(keys) < len(want) || !slices.Equal(keys[:len(want)], want) {
			continue
		}
		if len(keys) == len(want) {
			return &selectors[i]
		}
		return nil
	}
	return nil
}

func sortedKeys(keys []string) []string { return slices.Compact(slices.Sorted(slices.Values(keys))) }
