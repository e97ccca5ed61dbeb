package drift

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
)

const dropsUnconfirmed = "Envoy applies a new drop rate only once an endpoint changes too, so the rate that it shows may not be in effect; " +
	"'edsctl why' measures it"

// noteDrops names the clusters that have a drop rate, since no page shows the rate in effect.
func (s *snapshot) noteDrops() {
	for name, c := range s.clusters {
		if len(c.policy.GetDropOverloads()) > 0 && s.selects(name, c.service) {
			s.remark(dropsUnconfirmed, name)
		}
	}
}

// withDropLimit returns what is expected of a cluster that shows the highest drop rate that the proxy's runtime allows. A dump
// has that limit in place of any higher rate, so the difference is no missed update.
func (s *snapshot) withDropLimit(expected *endpointSet, actual *cluster) *endpointSet {
	sent := dropRate(expected)
	if sent == 0 {
		return expected
	}
	runtime := (&eds.Bootstrap{StaticLayers: s.runtime}).Runtime()
	percent, isSet := eds.RuntimeInteger(runtime["load_balancing_policy.drop_overload_limit"])
	if limit := 100 * percent; !isSet || sent <= limit || dropRate(actual.endpointSet) != limit {
		return expected
	}
	limited := *expected
	limited.policy = proto.CloneOf(expected.policy)
	limited.policy.DropOverloads = actual.policy.GetDropOverloads()
	return &limited
}

// dropRate returns the drop rate in parts per ten thousand. It is 0 for several categories, which Envoy rejects.
func dropRate(s *endpointSet) uint64 {
	if len(s.policy.GetDropOverloads()) != 1 {
		return 0
	}
	return uint64(dropParts(s.policy.GetDropOverloads()[0]))
}
