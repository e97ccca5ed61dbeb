package rewrite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

func addressOf(e *endpointv3.LbEndpoint) string {
	return cmp.Or(e.GetEndpointName(), canonical.Address(e.GetEndpoint().GetAddress()), "(no address)")
}

func socketOf(e *endpointv3.LbEndpoint) *corev3.SocketAddress {
	return e.GetEndpoint().GetAddress().GetSocketAddress()
}

// machineOf returns the address without its port.
func machineOf(e *endpointv3.LbEndpoint) string {
	if socket := socketOf(e); socket != nil {
		return socket.GetAddress()
	}
	return addressOf(e)
}

func weightOf(e *endpointv3.LbEndpoint) uint32 { return max(1, e.GetLoadBalancingWeight().GetValue()) }

// neighbours are the endpoints that a new one is compared with.
type neighbours []*endpointv3.LbEndpoint

// weightRange describes the weights of some endpoints.
type weightRange struct {
	lowest, highest uint32
	usual           uint32 // the most frequent, and of those the lowest
}

func (n neighbours) weights() weightRange {
	counts := map[uint32]int{}
	for _, e := range n {
		counts[weightOf(e)]++
	}
	sorted := slices.Sorted(maps.Keys(counts))
	if len(sorted) == 0 {
		return weightRange{1, 1, 1}
	}
	usual := slices.MaxFunc(sorted, func(a, b uint32) int { return counts[a] - counts[b] })
	return weightRange{sorted[0], sorted[len(sorted)-1], usual}
}

func (r weightRange) String() string {
	if r.lowest == r.highest {
		return fmt.Sprint(r.lowest)
	}
	return fmt.Sprintf("%d to %d", r.lowest, r.highest)
}

// commonLabels returns the labels that all of them have.
func (n neighbours) commonLabels() []label {
	return grouping.Where(labelsOf(n[0]), func(l label) bool {
		return grouping.Every(n, func(e *endpointv3.LbEndpoint) bool { return l.valueIn(e) != nil })
	})
}
