package routes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/engine/protodiff"
	"github.com/edsctl/edsctl/internal/task/impact/measure"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// renamed returns the two versions of a cluster if the first name is gone and the second is new, and otherwise nil.
func (c *chainComparison) renamed(from, to string) (was, now *eds.Resource) {
	was, now = c.proxies.Old.Assignment(from), c.proxies.New.Assignment(to)
	isGone := side.ClusterOf(was) != nil && c.proxies.New.Assignment(from) == nil
	isNew := side.ClusterOf(now) != nil && c.proxies.Old.Assignment(to) == nil
	if !isGone || !isNew {
		return nil, nil
	}
	return was, now
}

// renameChanges names what else differs in a renamed cluster, apart from changes that would pass the gate.
func renameChanges(was, now *eds.Resource) (fields []string) {
	for _, d := range measure.ClusterDifferences(was.Cluster.Message, now.Cluster.Message) {
		if d.Name() != "name" && result.NeedsReview(diff.Change{Effect: measure.EffectOf(&d), Limit: measure.LimitOf(&d)}) {
			field, _, _ := strings.Cut(d.Name(), ".")
			fields = append(fields, field)
		}
	}
	if len(protodiff.Compare(was.Assignment, now.Assignment, "ClusterLoadAssignment.cluster_name")) > 0 {
		fields = append(fields, "endpoints")
	}
	return slices.Compact(fields)
}

// followRenames gives the old endpoints of a cluster that was only renamed its new name, so that their traffic does not
// count as moved.
func (c *chainComparison) followRenames(before, after *simulate.Result) {
	for _, old := range before.Clusters {
		for _, renamed := range after.Clusters {
			if was, now := c.renamed(old.Name, renamed.Name); was != nil && len(renameChanges(was, now)) == 0 {
				renameCluster(before, old.Name, renamed.Name)
			}
		}
	}
}

func renameCluster(r *simulate.Result, from, to string) {
	for _, other := range r.Others {
		renameCluster(other, from, to)
	}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Cluster == from {
			e.Cluster = to
		}
	}
}

// reviewRename turns a shift into a review if the only cluster of a route gets another name together with other changes,
// and those would be no shift under the old name.
func (c *chainComparison) reviewRename(r *result.Result) {
	if len(r.Traffic) == 0 || len(r.Traffic[0].Before.Clusters) != 1 || len(r.Traffic[0].After.Clusters) != 1 {
		return
	}
	t := r.Traffic[0]
	from, to := t.Before.Clusters[0].Name, t.After.Clusters[0].Name
	was, now := c.renamed(from, to)
	if was == nil {
		return
	}
	t.Before = new(*t.Before)
	t.Before.Endpoints = slices.Clone(t.Before.Endpoints)
	renameCluster(t.Before, from, to)
	oldHosts, _ := measure.SocketsOf(was)
	hosts, _ := measure.SocketsOf(now)
	if measure.Overlap(oldHosts, hosts) && r.Shift(&t).Share <= result.Negligible {
		fields := phrase.List(renameChanges(was, now), phrase.Many)
		r.ReviewedShift = &result.ShiftReview{
			Cause: fmt.Sprintf("%s goes to %s instead of %s, which keeps its hosts but differs in %s", result.TheSubject, to, from, fields),
			Check: "the hosts work with these differences",
		}
	}
}
