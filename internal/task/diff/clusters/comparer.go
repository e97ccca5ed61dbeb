package clusters

import (
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Comparer has the steps that compare assignments and clusters.
type Comparer struct {
	*match.Comparison

	updates     []*update            // one for each of the comparison's
	owners      workspace.HostOwners // on the old side
	leavesPaths func() bool          // see readsOutsidePaths
}

// New returns the steps for a comparison.
func New(c *match.Comparison) *Comparer {
	updates := grouping.Map(c.Updates, func(u *match.Update) *update { return &update{Update: u} })
	steps := &Comparer{Comparison: c, updates: updates, owners: c.Owners}
	if steps.owners == nil {
		steps.owners = workspace.OwnersAmong(func() []workspace.Assignment { return c.Old.Assignments })
	}
	steps.leavesPaths = sync.OnceValue(steps.readsOutsidePaths)
	return steps
}

// update is a pair of assignments with what its comparison has found out about the requests that reach them.
type update struct {
	*match.Update

	proxies       match.ProxyPair // either may be nil
	before, after *simulate.Options
	result        *result.Result
	routes        *subsetRoutes
	subsets       subsetUse
	isApplied     bool // Envoy has shares for both versions, and changes to the new one
	inPlace       bool // Envoy accepts the new version and applies it to its existing hosts

	// isJudgedByLabels is set if no route selects a subset, and judging each one alone shows all effects of the change.
	isJudgedByLabels bool

	judgedIn  []match.ProxyCluster // the clusters of the new side whose hosts were judged with it
	regrouped map[string]bool      // see match.ClusterEffects
	running   *eds.Resource        // the new version with the removed hosts that Envoy keeps, or nil if it keeps none
}
