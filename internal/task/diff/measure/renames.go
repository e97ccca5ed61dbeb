package measure

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Renamed returns the two versions of a cluster if the first name is gone and the second is new, and otherwise nil.
func Renamed(proxies match.ProxyPair, from, to string) (was, now *eds.Resource) {
	was, now = proxies.Old.Assignment(from), proxies.New.Assignment(to)
	isGone := side.ClusterOf(was) != nil && proxies.New.Assignment(from) == nil
	isNew := side.ClusterOf(now) != nil && proxies.Old.Assignment(to) == nil
	if !isGone || !isNew {
		return nil, nil
	}
	return was, now
}

// RenameChanges names what else differs in a renamed cluster, apart from changes that would pass the gate.
func RenameChanges(was, now *eds.Resource) (fields []string) {
	for _, d := range ClusterDifferences(was.Cluster.Message, now.Cluster.Message) {
		if d.Name() != "name" && result.NeedsReview(diff.Change{Effect: EffectOf(&d), Limit: LimitOf(&d)}) {
			field, _, _ := strings.Cut(d.Name(), ".")
			fields = append(fields, field)
		}
	}
	if len(protodiff.Compare(was.Assignment, now.Assignment, "ClusterLoadAssignment.cluster_name")) > 0 {
		fields = append(fields, "endpoints")
	}
	return slices.Compact(fields)
}

// FollowRenames gives the old endpoints of a cluster that was only renamed its new name, so that their traffic does not
// count as moved.
func FollowRenames(proxies match.ProxyPair, before, after *simulate.Result) {
	for _, old := range before.Clusters {
		for _, renamed := range after.Clusters {
			if was, now := Renamed(proxies, old.Name, renamed.Name); was != nil && len(RenameChanges(was, now)) == 0 {
				RenameCluster(before, old.Name, renamed.Name)
			}
		}
	}
}

// RenameCluster changes the name of a cluster in the endpoints of a result.
func RenameCluster(r *simulate.Result, from, to string) {
	for _, other := range r.Others {
		RenameCluster(other, from, to)
	}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Cluster == from {
			e.Cluster = to
		}
	}
}
