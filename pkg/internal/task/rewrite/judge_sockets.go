package rewrite

import (
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
)

// socketWarnings names the hosts that arrive in a locality without a socket label that they probably need.
func socketWarnings(v versions) (warnings diag.Notes) {
	keys := map[string]bool{}
	for _, g := range v.was.Assignment.GetEndpoints() {
		for key := range hostfield.SocketLabels(g) {
			keys[key] = true
		}
	}

	for _, key := range slices.Sorted(maps.Keys(keys)) {
		l := hostfield.Label{Namespace: transportNamespace, Key: key}
		if hosts := arrivalsWithout(l, v.was.Assignment, v.now.Assignment); len(hosts) > 0 {
			warnings.Add(diag.Notef("missing-label", "the edit puts %s in a locality that lacks %s, so Envoy may connect in plaintext; add it with set --locality",
				phrase.List(hosts, phrase.Few), l.Field().Name))
		}
	}
	return warnings
}

// arrivalsWithout returns the moved hosts that lose a label of their locality, and the new hosts that lack one which all
// hosts had, whether as their own or from their localities.
func arrivalsWithout(l hostfield.Label, before, after *endpointv3.ClusterLoadAssignment) (addresses []string) {
	origins := map[string]*endpointv3.LocalityLbEndpoints{}
	wasEverywhere := true
	for _, g := range before.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			origins[addressOf(e)] = g
			hasLabel := l.In(g) != nil || l.In(e) != nil
			wasEverywhere = wasEverywhere && hasLabel
		}
	}

	for _, g := range after.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			isExpected := wasEverywhere
			if origin := origins[addressOf(e)]; origin != nil {
				isExpected = l.In(origin) != nil && !samePlace(origin, g)
			}
			if isExpected && l.In(g) == nil && l.In(e) == nil {
				addresses = append(addresses, addressOf(e))
			}
		}
	}
	return addresses
}
