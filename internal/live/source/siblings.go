package source

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// unreadSiblings returns the assignments that Envoy would get in one response with the named ones, but that edsctl has not asked for.
func (f *fetch) unreadSiblings() []string {
	overADS := map[string]bool{}
	for _, c := range f.edsClusters() {
		if envoyapi.UsesADS(c) {
			overADS[envoyapi.EDSName(c)] = true
		}
	}
	if !slices.ContainsFunc(f.Assignments, func(h Held) bool { return overADS[h.Name] }) {
		return nil
	}

	for _, h := range f.Assignments {
		delete(overADS, h.Name)
		if h.Assignment == nil || h.Assignment.Response == nil {
			continue
		}
		for _, sibling := range h.Assignment.Response.Sent { // edsctl adds names for a cache in ADS mode
			if !sibling.Response.Unrequested { // the others are only decoded
				delete(overADS, sibling.Name)
			}
		}
	}
	return slices.Sorted(maps.Keys(overADS))
}
