package failover

import (
	"fmt"
	"math"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// Keepalive is a field of tcp_keepalive, with the largest value that Linux allows.
type Keepalive struct {
	Field        string
	value, limit uint32
}

func (k Keepalive) String() string {
	return fmt.Sprintf("on Linux every connection fails, because %s is %d and the kernel allows at most %d", k.Field, k.value, k.limit)
}

// RefusedKeepalives returns the settings of a cluster that Envoy accepts, but cannot apply to a socket. hosts may be nil.
func RefusedKeepalives(c *clusterv3.Cluster, hosts *endpointv3.ClusterLoadAssignment) []Keepalive {
	config := c.GetUpstreamConnectionOptions().GetTcpKeepalive()
	isOff := isZero(config.GetKeepaliveProbes()) || isZero(config.GetKeepaliveTime()) || isZero(config.GetKeepaliveInterval())
	if config == nil || isOff || avoidsTCP(hosts) {
		return nil
	}

	return slices.DeleteFunc([]Keepalive{
		{"keepalive_probes", config.GetKeepaliveProbes().GetValue(), math.MaxInt8},
		{"keepalive_time", config.GetKeepaliveTime().GetValue(), math.MaxInt16},
		{"keepalive_interval", config.GetKeepaliveInterval().GetValue(), math.MaxInt16},
	}, func(k Keepalive) bool { return k.value <= k.limit })
}

// avoidsTCP reports whether there are hosts, and each is a pipe or an internal listener.
func avoidsTCP(hosts *endpointv3.ClusterLoadAssignment) (avoids bool) {
	for _, group := range hosts.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if e.GetEndpoint().GetAddress().GetSocketAddress() != nil {
				return false
			}
			avoids = true
		}
	}
	return avoids
}
