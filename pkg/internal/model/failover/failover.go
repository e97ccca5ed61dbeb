// Package failover finds cluster settings that keep Envoy from moving traffic away from dead hosts, or from sending any.
// Lint rules and simulation notes share it.
package failover

import (
	"fmt"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/eds"
)

// OpenConnections qualifies the share of a host that is taken out of service behind a TCP proxy.
const OpenConnections = "open connections of a TCP proxy stay on a drained or removed host until they close; only new connections move"

// Unmonitored reports whether nothing can mark the hosts of a cluster unhealthy. The control plane can in an EDS cluster.
func Unmonitored(c *clusterv3.Cluster) bool {
	switch eds.ClusterType(c) {
	case eds.TypeStatic, eds.TypeStrictDNS, eds.TypeLogicalDNS:
		return c != nil && len(c.GetHealthChecks()) == 0 && c.GetOutlierDetection() == nil
	}
	return false
}

// Ejection is how many hosts outlier detection can eject at the same time.
type Ejection struct {
	Limit, Hosts int
	Percent      uint64 // max_ejection_percent
}

// EjectionLimit returns the limit for a cluster with the given number of hosts over all priorities. ok is false unless
// outlier detection is the only way in which Envoy itself notices a dead host.
func EjectionLimit(c *clusterv3.Cluster, hosts int, runtime map[string]*structpb.Value) (e Ejection, ok bool) {
	if c.GetOutlierDetection() == nil || len(c.GetHealthChecks()) > 0 || hosts == 0 {
		return Ejection{}, false
	}
	return MaxEjections(c, hosts, runtime), true
}

// MaxEjections is EjectionLimit for a cluster that may have health checks too.
func MaxEjections(c *clusterv3.Cluster, hosts int, runtime map[string]*structpb.Value) (e Ejection) {
	config := c.GetOutlierDetection()
	percent := OutlierOf(c, runtime).MaxEjectionPercent.Value
	e = Ejection{Limit: hosts * int(min(percent, 100)) / 100, Hosts: hosts, Percent: percent}
	if config.GetAlwaysEjectOneHost().GetValue() {
		e.Limit = max(e.Limit, 1)
	}
	return e
}

func (e Ejection) String() string {
	if e.Hosts == 1 && e.Limit == 0 {
		return fmt.Sprintf("outlier detection cannot eject the only host (max_ejection_percent is %d)", e.Percent)
	}
	limit := "none"
	if e.Limit > 0 {
		limit = fmt.Sprint("at most ", e.Limit)
	}
	return fmt.Sprintf("outlier detection can eject %s of the %d hosts (max_ejection_percent is %d)", limit, e.Hosts, e.Percent)
}

// Breaker is a circuit breaker threshold of zero.
type Breaker struct {
	Index int // in circuit_breakers.thresholds
	Field string
	// HTTP and TCP say whether it rejects all HTTP requests and all connections of a TCP proxy.
	HTTP, TCP bool
}

// ClosedBreakers returns the thresholds of a routing priority that let nothing through.
func ClosedBreakers(c *clusterv3.Cluster, priority corev3.RoutingPriority, runtime map[string]*structpb.Value) []Breaker {
	for i, t := range c.GetCircuitBreakers().GetThresholds() {
		if t.GetPriority() != priority {
			continue
		}
		var closed []Breaker
		check := func(value *wrapperspb.UInt32Value, b Breaker) {
			key := fmt.Sprintf("circuit_breakers.%s.%s.%s", c.GetName(), strings.ToLower(priority.String()), b.Field)
			if value != nil && setting(value, runtime[key]) == 0 {
				closed = append(closed, b)
			}
		}
		// An HTTP connection pool may always open its first connection, but the request has to wait for it.
		check(t.GetMaxConnections(), Breaker{Index: i, Field: "max_connections", TCP: true})
		if eds.ClusterType(c) == eds.TypeAggregate {
			return closed // the connection pools belong to its members
		}
		check(t.GetMaxConnectionPools(), Breaker{Index: i, Field: "max_connection_pools", HTTP: true})
		check(t.GetMaxPendingRequests(), Breaker{Index: i, Field: "max_pending_requests", HTTP: true, TCP: true})
		check(t.GetMaxRequests(), Breaker{Index: i, Field: "max_requests", HTTP: true})
		return closed // Envoy uses the first entry of each priority
	}
	return nil
}

func (b Breaker) String() string {
	what := "request"
	if !b.HTTP {
		what = "connection of a TCP proxy"
	} else if !b.TCP {
		what = "HTTP request"
	}
	return fmt.Sprintf("the circuit breaker %s is 0, so every %s overflows", b.Field, what)
}

func setting(configured *wrapperspb.UInt32Value, override *structpb.Value) uint64 {
	if n, ok := eds.RuntimeInteger(override); ok {
		return n
	}
	return uint64(configured.GetValue())
}
