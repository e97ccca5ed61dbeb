package simulateview

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const overCapacityRemark = "over capacity"

// overloadRemark is about the last column, beside which it stands. If only an earlier one is over capacity, it says which.
func (t shareTable) overloadRemark(listed listedEndpoint) string {
	for i, c := range slices.Backward(t) {
		switch e := c.find(listed); {
		case e == nil || !c.overloaded[e.Address]:
		case i == len(t)-1:
			return overCapacityRemark
		case c.client != "" && !slices.ContainsFunc(t, func(other column) bool { return other.isWeighted }):
			return overCapacityRemark + " with " + c.client
		default:
			return overCapacityRemark + " at " + phrase.Rate(e.Share*c.result.RPS)
		}
	}
	return ""
}

// hostReason says why a host gets no requests, or that they fail. It names the columns if they differ.
func (t shareTable) hostReason(listed listedEndpoint) (text string, differs bool) {
	var reasons, named []string
	for _, c := range t {
		reason := ""
		if e := c.find(listed); e != nil {
			reason = hostReason(c.result, e)
		}
		reasons = append(reasons, reason)
		if reason != "" {
			named = append(named, c.alternativeName()+": "+reason)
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

// countStandbys counts the healthy hosts that get no requests only because their priority is unused.
func countStandbys(r *simulate.Result) (n int) {
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; isHealthy(e) && hostReason(r, e) == "unused priority" {
			n++
		}
	}
	return n
}
