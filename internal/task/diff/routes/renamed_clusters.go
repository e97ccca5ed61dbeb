package routes

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// reviewRename turns a shift into a review if the only cluster of a route gets another name together with other changes,
// and those would be no shift under the old name.
func (c *chainComparison) reviewRename(r *result.Result) {
	if len(r.Traffic) == 0 || len(r.Traffic[0].Before.Clusters) != 1 || len(r.Traffic[0].After.Clusters) != 1 {
		return
	}
	t := r.Traffic[0]
	from, to := t.Before.Clusters[0].Name, t.After.Clusters[0].Name
	was, now := measure.Renamed(c.proxies, from, to)
	if was == nil {
		return
	}
	t.Before = new(*t.Before)
	t.Before.Endpoints = slices.Clone(t.Before.Endpoints)
	measure.RenameCluster(t.Before, from, to)
	oldHosts, _ := measure.SocketsOf(was)
	hosts, _ := measure.SocketsOf(now)
	if measure.Overlap(oldHosts, hosts) && r.Shift(&t).Share <= result.Negligible {
		fields := phrase.List(measure.RenameChanges(was, now), phrase.Many)
		r.ReviewedShift = &result.ShiftReview{
			Cause: fmt.Sprintf("%s goes to %s instead of %s, which keeps its hosts but differs in %s", result.TheSubject, to, from, fields),
			Check: "the hosts work with these differences",
		}
	}
}
