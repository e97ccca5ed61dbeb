package impact

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetGroups returns a group for each subset that the routes of both sides select. Where it makes no difference, their traffic
// lists only their own hosts.
func (c *clusterComparer) subsetGroups(u *update) ([]hostGroup, error) {
	var labels *labelindex.Cache
	if u.isApplied {
		labels = c.labelsIfSeparable()
	}

	var groups []hostGroup
	subsets := u.lastingSubsets()
	for _, name := range slices.Sorted(maps.Keys(subsets)) {
		g := hostGroup{subset: name, options: withMatch(*u.after, subsets[name]), isLent: u.routes.areLent}
		if err := g.simulate(u, labels); err != nil {
			return nil, err
		}
		groups = append(groups, g)
	}
	if labels == nil || len(groups) == 0 {
		return groups, nil
	}

	was, now := func(string) *eds.Resource { return u.routed.Old }, func(string) *eds.Resource { return u.routed.New }
	hasIdleSuccessor := hasIdleNewHost(u.routed, groups, labels)
	for i, g := range groups {
		before, after := g.traffic.Before, g.traffic.After
		mayBeReplaced := hasIdleSuccessor && hostload.LosesHost(before, after)
		if mayBeReplaced || omitsHost(before, after, was, labels) || omitsHost(after, before, now, labels) {
			if err := groups[i].simulate(u, nil); err != nil {
				return nil, err
			}
		}
	}
	return groups, nil
}

// simulate sets the traffic of a subset. labels may be nil.
func (g *hostGroup) simulate(u *update, labels *labelindex.Cache) error {
	was, now, err := u.simulateSubset(u.routed, g.options.MetadataMatch, labels)
	if err != nil {
		return err
	}
	g.traffic = &diff.Traffic{Client: diag.Envoy.String(), NewVerdict: now.Verdict, Before: was, After: now}
	return nil
}

// labelsIfSeparable returns the value for simulate.Options.OnlySubset. In a mesh, any host can show that the Pods are assumed.
func (c *comparison) labelsIfSeparable() *labelindex.Cache {
	if c.meshes.Translated() {
		return nil
	}
	return &c.labels
}

// hasIdleNewHost reports whether a new host serves in none of the groups. It may be meant to replace a host of any of them.
func hasIdleNewHost(p diff.Pair, groups []hostGroup, labels *labelindex.Cache) bool {
	old, serving := labels.Of(p.Old.Assignment), servingInSubsets(groups)
	return slices.ContainsFunc(hostload.HostsOf(p.New), func(h hostload.Host) bool {
		return !old.HasAddress(h.Address()) && !serving[h.Address()]
	})
}

// omitsHost reports whether a result leaves out a host of its own version that the other result lists. A host that is only
// relabelled would then look added or removed. assignmentOf returns the result's version of a cluster, or nil.
func omitsHost(r, other *simulate.Result, assignmentOf func(cluster string) *eds.Resource, labels *labelindex.Cache) bool {
	listed := sharesByAddress(r)
	return slices.ContainsFunc(other.Endpoints, func(e simulate.Endpoint) bool {
		if _, isListed := listed[e.Address]; isListed {
			return false
		}
		own := assignmentOf(e.Cluster)
		return own != nil && labels.Of(own.Assignment).HasAddress(e.Address)
	})
}
