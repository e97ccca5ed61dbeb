// Package failover finds cluster settings that keep Envoy from moving traffic away from dead hosts, or from sending any.
// It also restores the drop rates and health check settings that a config dump alters.
package failover

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/policy"
)

// OpenConnections qualifies the share of a host that is taken out of service behind a TCP proxy.
const OpenConnections = "open connections of a TCP proxy stay on a drained or removed host until they close; only new connections move"

// UDPNeverEjects is why only health checks find a dead host behind a UDP proxy.
const UDPNeverEjects = "a UDP proxy reports no errors to outlier detection"

// Unmonitored reports whether nothing can mark the hosts of a cluster unhealthy. The control plane can in an EDS cluster.
func Unmonitored(c *clusterv3.Cluster) bool {
	switch policy.ClusterType(c) {
	case policy.TypeStatic, policy.TypeStrictDNS, policy.TypeLogicalDNS:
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
