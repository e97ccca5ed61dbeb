package clusters

import (
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetGroups returns a group for each subset that the routes of both sides select, and for each other one that requests may
// select. Where it makes no difference, their traffic lists only their own hosts.
func (c *Comparer) subsetGroups(r *result.Result, u *update) ([]measure.HostGroup, error) {
	if !u.selectsSubsets() || !u.Routed.Old.HasSubsets() || !u.showsPolicy() {
		return nil, nil
	}

	var labels *labelindex.Cache
	if u.isApplied {
		labels = c.LabelsIfSeparable()
	}

	groups := u.plannedGroups()
	countsKeys := !r.Unhashed && !r.ChangesOnlyMembers()
	for i := range groups {
		if err := simulateGroup(&groups[i], u, labels, countsKeys); err != nil {
			return nil, err
		}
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
			if err := simulateGroup(&groups[i], u, nil, countsKeys); err != nil {
				return nil, err
			}
		}
	}
	return groups, nil
}

// plannedGroups returns the groups of subsetGroups without their traffic.
func (u *update) plannedGroups() (groups []measure.HostGroup) {
	add := func(subsets hostload.Subsets, origin measure.GroupOrigin) {
		delete(subsets, "")
		for _, name := range slices.Sorted(maps.Keys(subsets)) {
			groups = append(groups, measure.HostGroup{Subset: name, Options: withMatch(*u.after, subsets[name]), Origin: origin})
		}
	}

	before, lasting := subsetsIn(u.routes.was), subsetsIn(u.routes.now)
	maps.DeleteFunc(lasting, func(name string, _ map[string]any) bool { return before[name] == nil })
	if u.routes.areLent {
		add(lasting, measure.LentRoutes)
	} else {
		add(lasting, measure.BothSides)
	}

	if u.mayHaveOtherRequests() {
		labelled := u.labelledSubsets(u.Routed.Old)
		maps.DeleteFunc(labelled, func(name string, _ map[string]any) bool { return lasting[name] != nil })
		add(labelled, measure.Labels)
	}
	return groups
}

func trafficOf(client diag.Client, was, now *simulate.Result) *diff.Traffic {
	between := func(before, after float64) diff.Shift {
		return diff.Shift{Before: before, After: after, Delta: after - before}
	}
	return &diff.Traffic{
		Client: client.String(), NewVerdict: now.Verdict, Before: was, After: now,
		Dropped: between(was.Dropped, now.Dropped), Unavailable: between(was.Unavailable, now.Unavailable),
	}
}

// simulateGroup sets the traffic of a subset. labels may be nil.
func simulateGroup(g *measure.HostGroup, u *update, labels *labelindex.Cache, countsKeys bool) error {
	was, now, err := u.simulateSubset(u.Routed, g.Options.MetadataMatch, labels)
	if err != nil {
		return err
	}
	g.Traffic = trafficOf(diag.Envoy, was, now)
	if countsKeys && was.HasPick() && now.HasPick() {
		g.Traffic.KeysMoved = new(was.KeysMoved(now))
	}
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
			if g.Subset != "" && g.Origin != measure.Labels && e.Share > 0 {
				serving[e.Address] = true
			}
		}
	}
	return serving
}
