package hostload

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// leastInherited is the smallest part of its predecessor's share that a new host is expected to get.
const leastInherited = 0.1

// Replacement is a host that leaves and the new one that takes its place.
type Replacement struct{ Old, New simulate.Endpoint }

// Describe compares the shares of the two hosts.
func (r *Replacement) Describe() string {
	return fmt.Sprintf("the new host %s gets %s of the requests, but %s leaves with %s, so a weight or label may be missing",
		r.New.Address, phrase.Percent(r.New.Share), r.Old.Address, phrase.Percent(r.Old.Share))
}

// UnderusedReplacement finds a new host that gets almost none of the traffic of one that leaves, or returns nil. The other
// hosts then carry it, which their load factors may well allow. inSubset tells whether a host serves in any subset.
func UnderusedReplacement(before, after *simulate.Result, inSubset func(address string) bool) *Replacement {
	leaving, added := turnover(before, after)
	added = slices.DeleteFunc(added, func(e simulate.Endpoint) bool { return e.Share == 0 && inSubset(e.Address) })
	byZone := slices.Contains([]string{"direct", "residual"}, after.ZoneAware.Mode)
	for i, now := range added[:min(len(added), len(leaving))] {
		was := leaving[i]
		// Other proxies prefer the zone of the new host.
		servesOtherZone := byZone && now.Locality != was.Locality
		if now.Share+negligible >= leastInherited*was.Share || servesOtherZone {
			continue
		}
		if totalShare(added[i:]) >= totalShare(leaving[i:])/2 { // many small hosts replace a few large ones
			return nil
		}
		return &Replacement{was, now}
	}
	return nil
}

// LosesHost reports whether a serving host is removed or marked as down.
func LosesHost(before, after *simulate.Result) bool {
	leaving, _ := turnover(before, after)
	return len(leaving) > 0
}

// turnover returns the serving hosts that are removed or marked as down, and the healthy new hosts, each with the busiest first.
func turnover(before, after *simulate.Result) (leaving, added []simulate.Endpoint) {
	existed, stays := make(map[string]bool, len(before.Endpoints)), make(map[string]bool, len(after.Endpoints))
	for _, e := range after.Endpoints {
		stays[e.Address] = !outage.IsDown(e.Health)
	}
	for _, e := range before.Endpoints {
		existed[e.Address] = true
		if e.Share > 0 && !stays[e.Address] {
			leaving = append(leaving, e)
		}
	}
	for _, e := range after.Endpoints {
		if !existed[e.Address] && stays[e.Address] && e.Health != corev3.HealthStatus_DEGRADED.String() {
			added = append(added, e)
		}
	}
	busiestFirst := func(a, b simulate.Endpoint) int { return cmp.Compare(b.Share, a.Share) }
	slices.SortStableFunc(leaving, busiestFirst)
	slices.SortStableFunc(added, busiestFirst)
	return leaving, added
}

func totalShare(hosts []simulate.Endpoint) (sum float64) {
	for _, e := range hosts {
		sum += e.Share
	}
	return sum
}
