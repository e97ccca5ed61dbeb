package clusters

import (
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/measure"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetGroups returns a group for each subset that the routes of both sides select. Where it makes no difference, their traffic
// lists only their own hosts.
func (c *Comparer) subsetGroups(u *update) ([]measure.HostGroup, error) {
	var labels *labelindex.Cache
	if u.isApplied {
		labels = c.LabelsIfSeparable()
	}

	var groups []measure.HostGroup
	subsets := u.lastingSubsets()
	for _, name := range slices.Sorted(maps.Keys(subsets)) {
		g := measure.HostGroup{Subset: name, Options: withMatch(*u.after, subsets[name]), IsLent: u.routes.areLent}
		if err := simulateGroup(&g, u, labels); err != nil {
			return nil, err
		}
		groups = append(groups, g)
	}
	if labels == nil || len(groups) == 0 {
		return groups, nil
	}

	was, now := func(string) *eds.Resource { return u.Routed.Old }, func(string) *eds.Resource { return u.Routed.New }
	hasIdleSuccessor := hasIdleNewHost(u.Routed, groups, labels)
	for i, g := range groups {
		before, after := g.Traffic.Before, g.Traffic.After
		mayBeReplaced := hasIdleSuccessor && hostload.LosesHost(before, after)
		if mayBeReplaced || measure.OmitsHost(before, after, was, labels) || measure.OmitsHost(after, before, now, labels) {
			if err := simulateGroup(&groups[i], u, nil); err != nil {
				return nil, err
			}
		}
	}
	return groups, nil
}

// simulateGroup sets the traffic of a subset. labels may be nil.
func simulateGroup(g *measure.HostGroup, u *update, labels *labelindex.Cache) error {
	was, now, err := u.simulateSubset(u.Routed, g.Options.MetadataMatch, labels)
	if err != nil {
		return err
	}
	g.Traffic = &diff.Traffic{Client: diag.Envoy.String(), NewVerdict: now.Verdict, Before: was, After: now}
	return nil
}

// hasIdleNewHost reports whether a new host serves in none of the groups. It may be meant to replace a host of any of them.
func hasIdleNewHost(p diff.Pair, groups []measure.HostGroup, labels *labelindex.Cache) bool {
	old, serving := labels.Of(p.Old.Assignment), servingInSubsets(groups)
	return slices.ContainsFunc(hostload.HostsOf(p.New), func(h hostload.Host) bool {
		return !old.HasAddress(h.Address()) && !serving[h.Address()]
	})
}

// simulateSubset simulates Envoy's requests with some metadata in both versions. labels, which may be nil, is for
// simulate.Options.OnlySubset.
func (u *update) simulateSubset(p diff.Pair, match map[string]any, labels *labelindex.Cache) (was, now *simulate.Result, _ error) {
	before, after := withMatch(*u.before, match), withMatch(*u.after, match)
	before.OnlySubset, after.OnlySubset = labels, labels
	if u.isApplied {
		before, after = hostload.WithoutValidation(before), hostload.WithoutValidation(after)
	}

	was, oldErr := simulate.FromResource(p.Old, diag.Envoy, before)
	now, err := simulate.FromResource(p.New, diag.Envoy, after)
	return was, now, errors.Join(oldErr, err)
}

func withMatch(o simulate.Options, match map[string]any) *simulate.Options {
	o.MetadataMatch = match
	return &o
}

// servingInSubsets returns the addresses of the hosts that get requests in a subset afterwards.
func servingInSubsets(groups []measure.HostGroup) map[string]bool {
	serving := map[string]bool{}
	for _, g := range groups {
		for _, e := range g.Traffic.After.Endpoints {
			if g.Subset != "" && e.Share > 0 {
				serving[e.Address] = true
			}
		}
	}
	return serving
}
