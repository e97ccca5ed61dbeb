package rewrite

import (
	"fmt"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

// describe lists the changes of this run. Removals come first, because a long list is cut off.
func (p *syncPlan) describe() diag.Notes {
	var removed, leaving, added, changed diag.Notes
	for _, h := range p.hosts {
		switch {
		case h.next == h.old && h.to == h.from:
		case h.next == nil:
			removed = append(removed, diag.Notef("removed", "removed (%s)", canonical.Group(p.groups[h.from])).About(h.address))
		case h.old == nil:
			added = append(added, p.arrivalOf(h).describe().About(h.address))
		case h.isParked, h.listed == nil:
			leaving = append(leaving, describeLeaving(h).About(h.address))
		default:
			for _, change := range p.describeUpdate(h) {
				changed = append(changed, change.About(h.address))
			}
		}
	}
	for g, group := range p.old.GetEndpoints() {
		if p.groups[g] != group {
			was, now := group.GetLoadBalancingWeight().GetValue(), p.groups[g].GetLoadBalancingWeight().GetValue()
			changed = append(changed, diag.Notef("locality-weight", "%s: %s", canonical.Group(group), describeWeights(was, now)))
		}
	}
	for _, g := range p.pruned() {
		changed = append(changed, diag.Notef("locality-removed", "%s: removed because it is now empty", canonical.Group(p.groups[g])))
	}
	return slices.Concat(removed, leaving, added, changed)
}

func describeLeaving(h *syncedHost) diag.Note {
	switch {
	case h.isParked:
		return diag.Notef("stopped", "stopped; kept as DRAINING, because the list lacks some of its settings")
	case isDown(h.old):
		return diag.Notef("leaving", "leaving, and already DRAINING")
	case isDown(h.next):
		return diag.Notef("leaving", "leaving; health_status %s -> DRAINING", h.old.GetHealthStatus())
	case weightOf(h.next) != weightOf(h.old):
		return diag.Notef("leaving", "leaving; %s", describeWeights(weightOf(h.old), weightOf(h.next)))
	}
	return diag.Notef("leaving", "leaving, but still in service")
}

func (p *syncPlan) arrivalOf(h *syncedHost) arrival {
	a := arrival{written: h.next, group: p.groups[h.to], isGroupNew: h.to >= len(p.old.GetEndpoints())}
	if h.predecessor == nil { // replace is given only an address
		a.given = h.listed.Endpoint
	}
	return a
}

func (p *syncPlan) describeUpdate(h *syncedHost) (changes diag.Notes) {
	if isLeaving(h.old) {
		changes = append(changes, diag.Notef("listed-again", "listed again, so it stays"))
	}
	if was, now := h.old.GetHealthStatus(), h.next.GetHealthStatus(); was != now {
		changes = append(changes, diag.Notef("health", "health_status %s -> %s", was, now))
	}
	if was, now := h.old.GetLoadBalancingWeight().GetValue(), h.next.GetLoadBalancingWeight().GetValue(); was != now {
		changes = append(changes, diag.Note{Code: "weight", Text: describeWeights(was, now)})
	}
	if was, now := h.old.GetEndpoint().GetHostname(), h.next.GetEndpoint().GetHostname(); was != now {
		changes = append(changes, diag.Notef("hostname", "hostname %q -> %q", was, now))
	}
	for _, l := range labelsOf(h.next) { // a list can only set labels
		if !proto.Equal(l.valueIn(h.old), l.valueIn(h.next)) {
			changes = append(changes, describeField(hostfield.Label(l).Field(), h.old, h.next))
		}
	}
	if h.from != h.to {
		changes = append(changes, diag.Notef("moved", "moved (%s -> %s)", canonical.Group(p.groups[h.from]), canonical.Group(p.groups[h.to])))
	}
	return changes
}

// describeWeights takes 0 for an absent weight.
func describeWeights(was, now uint32) string {
	before := "none"
	if was > 0 {
		before = strconv.FormatUint(uint64(was), 10)
	}
	return fmt.Sprintf("load_balancing_weight %s -> %d", before, now)
}

// adviseOnNextRuns says what the next run will do, and what this run could not take care of.
func (p *syncPlan) adviseOnNextRuns() {
	var waiting, draining []string
	removesServing := false
	action := "remove"
	for _, h := range p.hosts {
		switch {
		case h.isListed(), h.isParked:
		case h.next == nil:
			wasServing := !h.isStopped() && !isDown(h.old)
			removesServing = removesServing || wasServing
		case isDown(h.next):
			draining = append(draining, h.address)
		default:
			waiting = append(waiting, h.address)
			if p.isKeptOnRemoval(h.old) {
				action = "drain"
			}
		}
	}

	const named = 3
	if p.clusterUnknown && removesServing {
		p.advise(false, "cluster-unknown", "if the cluster has active health checks, Envoy keeps using removed hosts; with --cluster FILE, edit drains them first")
	}
	if len(draining) > 0 {
		p.advise(false, "next-run", "the next run will remove %s; Envoy keeps using a host that passes its health checks unless it is drained first",
			phrase.List(draining, named))
	}
	if len(waiting) > 0 {
		p.advise(false, "removal-postponed", "a later run will %s %s, once the other hosts can take over", action, phrase.List(waiting, named))
	}
	if len(p.postponed) > 0 {
		p.advise(false, "change-postponed", "a later run will add or change %s; in one update, requests would fail, fail over or overload a host",
			phrase.List(p.postponed, named))
	}
}
