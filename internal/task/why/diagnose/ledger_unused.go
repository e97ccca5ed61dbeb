package diagnose

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// isUnused reports whether a proxy serves requests, and its counters show that none has ever gone to a cluster.
func (p *proxy) isUnused(cluster string) bool {
	stats, c := p.period.to.stats, p.clusterCounts(cluster)
	service := meshService(cluster)
	switch {
	case c.now(noneHealthy, completed, attempts) > 0 || !p.period.isServing(p.IsControlPlane):
		return false
	case c.shows(noneHealthy), c.shows(totalHosts) && p.period.showsManagers(): // usedonly hides a counter that is 0
		return true
	case service == "" || len(stats[admindump.MeshScope]) == 0:
		return false
	}
	for _, kind := range []admindump.ScopeKind{admindump.MeshScope, admindump.MeshTCPScope} {
		for name := range stats[kind][service] {
			isWholeService := !hasSubset(cluster) // the series do not tell subsets apart
			if isWholeService || slices.Contains(admindump.ParseMeshSeries(name).Flags, noHealthyHost.flags) {
				return false
			}
		}
	}
	return true
}

// isServing reports whether clients have been answered since the proxy started.
func (p *period) isServing(isControlPlane func(cluster string) bool) bool {
	if p.serving == nil {
		p.serving = new(p.hasServed(isControlPlane))
	}
	return *p.serving
}

func (p *period) hasServed(isControlPlane func(cluster string) bool) bool {
	if front := p.front(); front.now(answered) > 0 {
		return front.now(answered) > front.now(answered5xx)
	}
	for cluster := range p.to.hosts {
		reached := func(h hostCounts) bool { return h.now(hostRequests) > h.now(hostErrorCount) }
		if !isControlPlane(cluster) && slices.ContainsFunc(p.hostsOf(cluster), reached) {
			return true
		}
	}
	return len(p.to.stats[admindump.MeshScope]) > 0
}
