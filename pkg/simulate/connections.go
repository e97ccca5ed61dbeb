package simulate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Unit is what shares count.
type Unit string

// The units.
const (
	UnitRequests    Unit = ""
	UnitConnections Unit = "connections" // new connections of a TCP proxy
	UnitMixed       Unit = "mixed"       // both routes and TCP proxies lead to the cluster
)

// unit returns what a target sends. Without a route, that depends on the listeners that use the cluster.
func (t *Target) unit(cluster string, client diag.Client, clusters ClusterSet) Unit {
	if t.TCP {
		return UnitConnections
	}
	if t.hasRoute() || client != diag.Envoy {
		return UnitRequests
	}

	listeners, known := clusters.(interface{ Usage(string) deployment.Usage })
	if !known || cluster == "" {
		return UnitRequests
	}
	switch usage := listeners.Usage(cluster); {
	case usage.OnlyTCP():
		return UnitConnections
	case usage.TCP:
		return UnitMixed
	}
	return UnitRequests
}

// hasRoute is false if a cluster is simulated on its own.
func (t *Target) hasRoute() bool { return t.Cluster != "" && !t.direct }

// skipsRouter reports whether a target sends only the connections of TCP proxies, which ignore drops and maintenance mode.
// Without a route, the input has to show that nothing else uses the cluster.
func (t *Target) skipsRouter(cluster string, clusters ClusterSet) bool {
	if t.TCP {
		return true
	}
	listeners, known := clusters.(interface{ MayGetRequests(string) bool })
	return known && t.unit(cluster, diag.Envoy, clusters) == UnitConnections && !listeners.MayGetRequests(cluster)
}

// correctUnit accounts for drops in a cluster that may have other users than TCP proxies: what is dropped are their requests.
func (r *Result) correctUnit() {
	if r.Unit == UnitConnections && r.Dropped > 0 {
		r.Unit = UnitMixed
	}
}

// noteOpenConnections says that a share of 0 does not empty a host that was taken out of service behind a TCP proxy.
func (s *run) noteOpenConnections() {
	drained := func(e Endpoint) bool {
		mayBeRunning := e.markedDown() && len(s.failed) == 0
		isDraining := e.Health == "DRAINING" && !e.Failed
		return e.Share == 0 && (isDraining || mayBeRunning)
	}
	if s.result.Unit != UnitRequests && slices.ContainsFunc(s.result.Endpoints, drained) {
		s.result.note("open-connections", failover.OpenConnections)
	}
}
