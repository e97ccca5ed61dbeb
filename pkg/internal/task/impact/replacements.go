package impact

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// leastInherited is the smallest part of its predecessor's share that a new host gets without a review.
const leastInherited = 0.1

// reviewReplacements reports a new host that gets almost none of the traffic of one that leaves. The other hosts then carry
// it, which their load factors may well allow.
func (r *Result) reviewReplacements(groups []hostGroup) {
	if !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }) {
		return
	}
	serving := map[string]bool{}
	for _, g := range groups {
		for _, e := range g.traffic.After.Endpoints {
			if g.subset != "" && e.Share > 0 {
				serving[e.Address] = true
			}
		}
	}
	for _, g := range groups {
		leaving, added := turnover(g.traffic)
		added = slices.DeleteFunc(added, func(e simulate.Endpoint) bool { return e.Share == 0 && serving[e.Address] }) // in another subset
		byZone := slices.Contains([]string{"direct", "residual"}, g.traffic.After.ZoneAware.Mode)
		for i, now := range added[:min(len(added), len(leaving))] {
			was := leaving[i]
			// Other proxies prefer the zone of the new host.
			servesOtherZone := byZone && now.Locality != was.Locality
			if now.Share+negligible >= leastInherited*was.Share || servesOtherZone {
				continue
			}
			if totalShare(added[i:]) >= totalShare(leaving[i:])/2 { // many small hosts replace a few large ones
				break
			}
			message := fmt.Sprintf("in %s, the new host %s gets %s of the requests, but %s leaves with %s; a weight or label may be missing",
				subsetOf(theSubject, g.subset), now.Address, phrase.Percent(now.Share), was.Address, phrase.Percent(was.Share))
			r.advise(reasonReplacement, r.changeOfHost(now.Address), message, "the new hosts have the weights and labels of the old ones")
			return
		}
	}
}

// turnover returns the serving hosts that are removed or marked as down, and the healthy new hosts, each with the busiest first.
func turnover(t *diff.Traffic) (leaving, added []simulate.Endpoint) {
	existed, stays := map[string]bool{}, map[string]bool{}
	for _, e := range t.After.Endpoints {
		stays[e.Address] = !hostload.IsDown(e.Health)
	}
	for _, e := range t.Before.Endpoints {
		existed[e.Address] = true
		if e.Share > 0 && !stays[e.Address] {
			leaving = append(leaving, e)
		}
	}
	for _, e := range t.After.Endpoints {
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
