package simulateview

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const overCapacityRemark = "over capacity"

// hostReason says why a host gets no requests, that they fail, or that it gets too many. It names the columns if they differ.
func (t shareTable) hostReason(key endpointKey) (text string, differs bool) {
	var reasons, named []string
	for _, c := range t {
		reason := ""
		if e := c.endpoints[key]; e != nil {
			if c.overloaded[e.Address] {
				return overCapacityRemark, false
			}
			reason = hostReason(c.result, e)
		}
		reasons = append(reasons, reason)
		if reason != "" {
			named = append(named, c.title+": "+reason)
		}
	}
	if len(slices.Compact(reasons)) == 1 {
		return reasons[0], false
	}
	return strings.Join(named, ", "), true
}

func hostReason(r *simulate.Result, e *simulate.Endpoint) string {
	switch {
	case e.Unreachable, e.Failed && e.Health == "DRAINING":
		return "refuses connections"
	case e.Share > 0, scenario.IsDead(e): // the column of health says it
		return ""
	case e.IdleReason != "":
		return e.IdleReason
	}
	sent, dropped := 1.0, r.Dropped
	if at := slices.IndexFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Name == e.Cluster }); at >= 0 {
		sent, dropped = r.Clusters[at].Share, r.Clusters[at].Dropped
	}
	switch {
	case sent == 0:
		return "unused cluster"
	case dropped >= sent:
		return "all are dropped"
	}
	return "never chosen"
}
