package simulateview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// unitOf returns the noun for what the shares of a result count.
func unitOf(r *simulate.Result) string {
	if r.Unit == simulate.UnitConnections {
		return "new connections"
	}
	return "requests"
}

// failsAtHosts reports whether requests fail even after retries, beyond those that reach no endpoint.
func failsAtHosts(r *simulate.Result) bool {
	return r.Outcome != nil && r.Outcome.Failed > r.Dropped+r.Unavailable+report.RoundingError
}

func DeadShare(r *simulate.Result) float64 { return shareOf(r, scenario.IsDead) }

func shareOf(r *simulate.Result, selected func(*simulate.Endpoint) bool) (share float64) {
	for i := range r.Endpoints {
		if selected(&r.Endpoints[i]) {
			share += r.Endpoints[i].Share
		}
	}
	return share
}

// spillover returns the requests that pass over the first priority of their cluster, or the first member of an aggregate.
func spillover(r *simulate.Result) (spilled claim) {
	spilled.kind = spillOver
	if r.Panic { // priorities then mean nothing
		return spilled
	}

	isStandby := map[string]bool{}
	hasFirstMember := map[string]bool{}
	for _, c := range r.Clusters {
		isStandby[c.Name] = c.Aggregate != "" && hasFirstMember[c.Aggregate]
		hasFirstMember[c.Aggregate] = true
	}

	hasFirstPriority := map[string]bool{}
	var targets []string
	for _, p := range r.Priorities {
		target := ""
		switch {
		case isStandby[p.Cluster]:
			target = "cluster " + p.Cluster
		case hasFirstPriority[p.Cluster]:
			target = fmt.Sprintf("priority %d", p.Priority)
		}
		hasFirstPriority[p.Cluster] = hasFirstPriority[p.Cluster] || p.Hosts > 0
		if target != "" && p.Share > 0 {
			spilled.share += p.Share
			targets = append(targets, target)
		}
	}

	if targets = slices.Compact(targets); len(targets) == 1 {
		spilled.name = targets[0]
	}
	return spilled
}

// failedShare is the share of requests that do not reach a live endpoint, including the dropped ones.
func failedShare(r *simulate.Result) float64 {
	if r.Outcome != nil {
		return r.Outcome.Failed
	}
	return r.Dropped + r.Unavailable + DeadShare(r)
}

func countDead(r *simulate.Result) int {
	dead, _ := layout.Partition(layout.PointersTo(r.Endpoints), scenario.IsDead)
	return len(dead)
}

func busiestShare(r *simulate.Result) float64 {
	return cmp.Or(scenario.Hottest(r), &simulate.HostLoad{}).Share
}

func shareAt(r *simulate.Result, positions []int) (share float64) {
	for _, i := range positions {
		share += r.Endpoints[i].Share
	}
	return share
}

func shareWithHealth(r *simulate.Result, health string) float64 {
	return shareOf(r, func(e *simulate.Endpoint) bool { return e.Health == health && !scenario.IsDead(e) })
}

func shareInZone(r *simulate.Result, zone simulate.LocalityID) float64 {
	return shareOf(r, func(e *simulate.Endpoint) bool {
		return e.Locality.Region == zone.Region && e.Locality.Zone == zone.Zone
	})
}

// preferredZone names the zone of a single proxy. It is empty without zone-aware routing.
func preferredZone(r *simulate.Result, node simulate.LocalityID) string {
	isZoneAware := slices.Contains([]string{"direct", "residual", "mixed"}, r.ZoneAware.Mode) && !r.Panic
	if !isZoneAware || r.Fleet != nil {
		return ""
	}
	return cmp.Or(node.Zone, node.Region)
}

func usedClusters(r *simulate.Result) []simulate.ClusterShare {
	used, _ := layout.Partition(r.Clusters, func(c simulate.ClusterShare) bool { return c.Share > 0 })
	return used
}

func shareOfCluster(r *simulate.Result, name string) float64 {
	at := slices.IndexFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Name == name })
	if at < 0 {
		return 0
	}
	return r.Clusters[at].Share
}
