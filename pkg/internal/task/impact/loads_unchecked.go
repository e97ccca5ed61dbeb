package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// loadGap says why the hosts of a changed cluster have no load factors.
type loadGap uint8

const (
	noLoadGap loadGap = iota // they have them, or need none
	gapDNSNames
	gapAssumedPods
	gapSubsets
)

func (g loadGap) String() string {
	return [...]string{
		gapDNSNames:    "a DNS name stands for an unknown number of hosts",
		gapAssumedPods: "the number of Pods is assumed",
		gapSubsets:     "the routes that select the subsets are not compared",
	}[g]
}

// loadGapOf returns the reason why some traffic moves without load factors.
func (c *comparison) loadGapOf(t *diff.Traffic) loadGap {
	sameShare := func(a, b simulate.Endpoint) bool { return a.Address == b.Address && a.Share == b.Share }
	switch {
	case len(t.After.Clusters) > 0: // each member of an aggregate cluster has its own result
	case slices.EqualFunc(t.Before.Endpoints, t.After.Endpoints, sameShare):
	case hostload.UsesDNSNames(t.Before) || hostload.UsesDNSNames(t.After):
		return gapDNSNames
	case c.hasAssumedPods(t.Before) || c.hasAssumedPods(t.After):
		return gapAssumedPods
	}
	return noLoadGap
}

// skipsSubsets reports whether a cluster has subsets whose load the groups do not describe.
func (c *comparison) skipsSubsets(u *update, groups []hostGroup) bool {
	if u.routes == nil || len(u.before.MetadataMatch) > 0 {
		return false
	}
	return len(groups) == 0 || !c.comparesAll()
}

// UncheckedLoads names the changed clusters that a limit on the load does not cover, for Policy.Unchecked. The notes say why.
func (report *Report) UncheckedLoads() (unchecked []string, notes diag.Notes) {
	skipped := slices.DeleteFunc(slices.Clone(report.Results), func(r *Result) bool { return r.loadGap == noLoadGap })
	for _, same := range grouping.By(skipped, func(r *Result) loadGap { return r.loadGap }) {
		names := listNames(same)
		unchecked = append(unchecked, "--max-load for "+names)
		notes.Add(diag.Notef("load-unchecked", "--max-load is not checked for %s, because %s", names, same[0].loadGap))
	}
	return unchecked, notes
}

func listNames(results []*Result) string {
	return phrase.List(grouping.Distinct(grouping.Map(results, func(r *Result) string { return r.Name })), phrase.Few)
}
