package route

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// Served divides the routes into those that a proxy serves, and the spare ones. Those are the ones that no listener requests, if
// the input has all listeners and one leads to the cluster.
func (all Selections) Served() (used, spare []Selection) {
	hasListener := func(s Selection) bool {
		return s.chain.Listener != nil || len(all.requestersOf(s)) > 0
	}
	knowsListeners := slices.ContainsFunc(all.Routes, hasListener) && all.HasAllRoutes()
	for _, s := range all.Routes {
		mayChoose := slices.ContainsFunc(all.requestersOf(s), HasMetadataFilter)
		if s.chain.Listener != nil || hasListener(s) && !mayChoose || !hasListener(s) && !knowsListeners {
			used = append(used, s)
		} else {
			spare = append(spare, s)
		}
	}
	return used, spare
}

// requestersOf returns the chains that get the routes of a selection by RDS, in any environment.
func (all Selections) requestersOf(s Selection) (chains []*deployment.Chain) {
	for _, user := range all.users {
		if chains = user.ChainsOf(s.chain.Config); len(chains) > 0 {
			break
		}
	}
	return chains
}
