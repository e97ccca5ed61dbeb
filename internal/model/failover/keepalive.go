package failover

import (
	"fmt"
	"math"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
)

// Keepalive is a field of tcp_keepalive, with the largest value that Linux allows.
type Keepalive struct {
	Field        string
	value, limit uint32
}

func (k Keepalive) String() string {
	return fmt.Sprintf("on Linux every connection fails, because %s is %d and the kernel allows at most %d", k.Field, k.value, k.limit)
}

// RefusedKeepalives returns the settings of a cluster that Envoy accepts, but cannot apply to a socket.
func RefusedKeepalives(c *clusterv3.Cluster) []Keepalive {
	config := c.GetUpstreamConnectionOptions().GetTcpKeepalive()
	if config == nil {
		return nil
	}
	return slices.DeleteFunc([]Keepalive{
		{"keepalive_probes", config.GetKeepaliveProbes().GetValue(), math.MaxInt8},
		{"keepalive_time", config.GetKeepaliveTime().GetValue(), math.MaxInt16},
		{"keepalive_interval", config.GetKeepaliveInterval().GetValue(), math.MaxInt16},
	}, func(k Keepalive) bool { return k.value <= k.limit })
}
