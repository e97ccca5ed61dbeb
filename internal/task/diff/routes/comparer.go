package routes

import (
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// Comparer has the steps that compare bootstraps, listeners and routes.
type Comparer struct {
	*match.Comparison
	effects match.ClusterEffects

	sharedRoutes    map[firstChains]*sharedRoutes
	followedDomains map[domainMove]bool
	sharedFlows     map[sharedFlow]flowResults
	destinations    map[*side.Proxy]routesByDestination

	// These are kept for ReviewDeadRoutes and ReviewEmptySubsets.
	addedTargets, editedTargets []newTarget
	editedListeners             []listenerEdit // for ReviewDoubtfulListeners
}

// New returns the steps for a comparison.
func New(c *match.Comparison, effects match.ClusterEffects) *Comparer {
	return &Comparer{
		Comparison:      c,
		effects:         effects,
		sharedRoutes:    map[firstChains]*sharedRoutes{},
		followedDomains: map[domainMove]bool{},
		sharedFlows:     map[sharedFlow]flowResults{},
		destinations:    map[*side.Proxy]routesByDestination{},
	}
}
