package impact

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// loadGap says why the hosts of a changed cluster or route have no load factors.
type loadGap uint8

const (
	noLoadGap loadGap = iota // they have them, or need none
	gapDNSNames
	gapAssumedPods
	gapSubsets
	gapOtherCluster
	gapUnknownHosts
	gapOtherRoutes
	gapFilter
)

func (g loadGap) String() string {
	return [...]string{
		gapDNSNames:     "a DNS name stands for an unknown number of hosts",
		gapAssumedPods:  "the number of Pods is assumed",
		gapSubsets:      "the routes that select the subsets are not compared",
		gapOtherCluster: "a route's requests do not stay in one cluster",
		gapUnknownHosts: "some requests reach no known host before or after the change",
		gapOtherRoutes:  "the routes to the hosts differ, or are not all known",
		gapFilter:       "a filter may choose the subsets",
	}[g]
}

// loadGapOf returns the reason why the load factors of a group's traffic do not count.
// The factors within each subset still apply if a route's weights are placeholders. A change of a runtime_fraction is checked,
// but a change of only the subset that such a route selects is not.
func (c *comparison) loadGapOf(g hostGroup, t *diff.Traffic) loadGap {
	switch {
	case hostload.UsesDNSNames(t.Before) || hostload.UsesDNSNames(t.After):
		return gapDNSNames
	case c.hasAssumedPods(t.Before) || c.hasAssumedPods(t.After):
		return gapAssumedPods
	case !g.isRouted():
		return noLoadGap
	case g.onlyCluster() == "":
		return gapOtherCluster
	}
	return cmp.Or(g.was.gap(t.Before, c.Routing), g.now.gap(t.After, c.Routing))
}

// addLoadGap records the first gap under which any traffic moves.
func (r *Result) addLoadGap(gap loadGap, g hostGroup, t *diff.Traffic) {
	switch {
	case r.loadGap != noLoadGap:
	case g.isRouted() && mayChangeAddress(t) > negligible:
		r.loadGap = gap
		r.uncheckedClusters = g.now.clusters()
	case !g.isRouted() && changesShares(t):
		r.loadGap = gap
	}
}

func changesShares(t *diff.Traffic) bool {
	sameShare := func(a, b simulate.Endpoint) bool { return a.Address == b.Address && a.Share == b.Share }
	return !slices.EqualFunc(t.Before.Endpoints, t.After.Endpoints, sameShare)
}

// skipsSubsets reports whether a cluster has subsets whose load the groups do not describe.
func (c *clusterComparer) skipsSubsets(u *update, groups []hostGroup) bool {
	if u.routes == nil || len(u.before.MetadataMatch) > 0 {
		return false
	}
	return len(groups) == 0 || !c.comparesAll() || !u.routes.now.HasAllRoutes()
}

// UncheckedLoads names the changed clusters that a limit on the load does not cover, for Policy.Unchecked. The notes say why.
func (report *Report) UncheckedLoads() (unchecked []string, notes diag.Notes) {
	isChecked := func(r *Result) bool { return r.loadGap == noLoadGap || r.hasJudgedRoute() }
	skipped := slices.DeleteFunc(slices.Clone(report.Results), isChecked)
	if len(skipped) == 0 {
		return nil, nil
	}

	for _, same := range grouping.By(skipped, func(r *Result) loadGap { return r.loadGap }) {
		notes.Add(diag.Notef("load-unchecked", "--max-load is not checked for %s, because %s", listUnchecked(same), same[0].loadGap))
	}
	return []string{"--max-load for " + listUnchecked(skipped)}, notes
}

// listUnchecked names some results. A route goes by its clusters, if those are known.
func listUnchecked(results []*Result) string {
	var names []string
	for _, r := range results {
		if len(r.uncheckedClusters) == 0 {
			names = append(names, r.Name)
		}
		names = append(names, r.uncheckedClusters...)
	}
	return phrase.List(grouping.Distinct(names), phrase.Few)
}
