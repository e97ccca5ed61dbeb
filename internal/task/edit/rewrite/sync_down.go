package rewrite

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// settleDownHosts decides which of the hosts that serve nothing are in the file. None is if that makes requests fail, as
// it can by causing panic or by keeping a subset from falling back.
func (p *syncPlan) settleDownHosts(views []viewpoint) error {
	if err := p.admitDownHosts(views); err != nil {
		return err
	}
	return p.park(views)
}

// admitDownHosts leaves out the new hosts that are down if they make requests fail, and warns if they cause failover.
func (p *syncPlan) admitDownHosts(views []viewpoint) error {
	ready := grouping.Where(p.hosts, func(h *syncedHost) bool { return h.old != nil || !h.isReportedDown() })
	if len(ready) == len(p.hosts) {
		return nil
	}
	all, withAll := p.hosts, p.final()
	p.hosts = ready
	cost, err := costOfHosts(views, p.final(), withAll)
	if err != nil {
		return err
	}
	if cost.failsMore {
		p.advise(false, "down-hosts-left-out", "new hosts that are down are left out until they are up, because Envoy would send them requests")
		return nil
	}
	p.hosts = all
	if cost.failsOver {
		p.advise(true, "down-hosts-fail-over", "some requests fail over for as long as the new hosts are down; to avoid that, list hosts only once they are up")
	}
	return nil
}

// park keeps stopped machines in the file, drained, if their rows could not restore them when they start again.
func (p *syncPlan) park(views []viewpoint) error {
	stopped := grouping.Where(p.hosts, func(h *syncedHost) bool { return h.isStopped() && !h.isListed() })
	if len(stopped) == 0 {
		return nil
	}
	without, with := p.final(), p.final()
	weights := grouping.Map(without.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) weightRange { return neighbours(g.GetLbEndpoints()).weights() })
	stopped = grouping.Where(stopped, func(h *syncedHost) bool {
		e, row := restored(h.old), h.stoppedRow
		hasWeight := row.Endpoint.GetLoadBalancingWeight() != nil || weightOf(e) == weights[h.from].usual
		hasLabels := grouping.Every(labelsOf(e), func(l label) bool { return l.valueIn(row.Endpoint) != nil })
		return !hasWeight || !hasLabels || len(grouping.Where(p.groups, row.Place.Matches)) > 1
	})
	for _, h := range stopped {
		appendEndpoint(with, h.from, withHealth(h.old, corev3.HealthStatus_DRAINING))
	}
	cost, err := costOfHosts(views, without, with)
	for _, h := range stopped {
		h.isParked = !cost.failsMore
		switch {
		case cost.failsMore:
			p.advise(true, "cannot-restore", "the list cannot restore the weight, labels or locality of %s when it starts again; give it those columns", h.address)
		case h.old.GetHealthStatus() == corev3.HealthStatus_DRAINING:
			h.next = h.old
		default:
			h.next = drained(h.old)
		}
	}
	return err
}

// downHostCost is what hosts that serve nothing do to the traffic, from any viewpoint.
type downHostCost struct{ failsMore, failsOver bool }

func costOfHosts(views []viewpoint, without, with *endpointv3.ClusterLoadAssignment) (cost downHostCost, err error) {
	for _, v := range views {
		was, now, err := v.simulateBoth(without, with)
		if err != nil {
			return cost, err
		}
		takesOver := func(p simulate.Priority) bool { return gainsShare(p.Priority, was, now) }
		cost.failsMore = cost.failsMore || outage.CompareFailures(was, now).Rise()
		cost.failsOver = cost.failsOver || slices.ContainsFunc(now.Priorities, takesOver)
	}
	return cost, nil
}

// markStopped finds the endpoints of the machines that are not running. They leave, unless the user has drained them.
func (p *syncPlan) markStopped(rows []*hostlist.Host) {
	machines := map[string][]*hostlist.Host{}
	for _, row := range rows {
		machine := machineOf(row.Endpoint)
		machines[machine] = append(machines[machine], row)
	}
	for _, h := range grouping.Where(p.hosts, (*syncedHost).isOmitted) {
		own := machines[machineOf(h.old)]
		for _, row := range own {
			if row.NeedsPort || addressOf(row.Endpoint) == h.address {
				h.stoppedRow = row
			}
		}
		if len(own) > 0 && isDrainedByUser(h.old) {
			h.keepAs(restored(h.old))
		}
	}
}

// keepAs treats the host as if the list had it with the values of an endpoint.
func (h *syncedHost) keepAs(e *endpointv3.LbEndpoint) {
	h.listed = &hostlist.Host{Endpoint: e}
	h.hostState = hostState{e, h.from}
}

// reduceToRepairs drops from a refused plan all but the health of the hosts that go down and, if withNew is set, the new
// hosts that are up.
func (p *syncPlan) reduceToRepairs(withNew bool) {
	copy(p.groups, p.old.GetEndpoints())
	if !withNew {
		p.groups = p.groups[:len(p.old.GetEndpoints())]
	}
	p.hosts = grouping.Where(p.hosts, func(h *syncedHost) bool {
		isReplacement := withNew && !h.isReportedDown()
		return h.old != nil || isReplacement
	})
	for _, h := range p.hosts {
		wasAccepted := !h.isListed() && isLeaving(h.old)
		switch {
		case h.old == nil, h.isStopped(), wasAccepted:
		case h.goesDown():
			h.to = h.from
		default:
			h.keepAs(h.old)
		}
	}
}

// keep updates the endpoints that have the address of a listed host.
func (p *syncPlan) keep(copies []*syncedHost, listed *hostlist.Host) (err error) {
	for _, h := range copies {
		h.listed = listed
		h.next = updated(restored(h.old), listed, p.around)
	}
	inPlace := slices.IndexFunc(copies, func(h *syncedHost) bool { return listed.Place.Matches(p.groups[h.from]) })
	h := copies[max(0, inPlace)]
	if inPlace < 0 {
		h.to, err = p.groupFor(listed, p.groups[h.from])
		if err != nil {
			return err
		}
	}
	return p.weighLocality(h.to, listed)
}
