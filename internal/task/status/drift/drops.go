package drift

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/eds"
)

const dropsUnconfirmed = admindump.DropRateUnconfirmed + "; 'edsctl why' measures it"

// noteDrops names the clusters that have a drop rate, since no page shows the rate in effect.
func (s *snapshot) noteDrops() {
	for name, c := range s.clusters {
		if len(c.policy.GetDropOverloads()) > 0 && s.selects(name, c.service) {
			s.remark(dropsUnconfirmed, name)
		}
	}
}

// withSentPolicy gives a cluster the parts of the expected policy that its dump alters or omits: a drop rate that is rounded or
// limited by the runtime, and the weighted_priority_health of EDS. Results are cached by pointer, so it copies no other cluster.
func (s *snapshot) withSentPolicy(c *cluster, sent *endpointv3.ClusterLoadAssignment_Policy) *cluster {
	policy := c.policy
	if len(sent.GetDropOverloads()) > 0 {
		policy = failover.SentPolicy(policy, sent, (&eds.Bootstrap{StaticLayers: s.runtime}).Runtime())
	}
	if policy != nil && c.kind == kindEDS && sent.GetWeightedPriorityHealth() {
		policy = proto.CloneOf(policy)
		policy.WeightedPriorityHealth = true
	}
	if policy == c.policy {
		return c
	}

	endpoints := *c.endpointSet
	endpoints.policy = policy
	return &cluster{c.clusterConfig, &endpoints}
}
