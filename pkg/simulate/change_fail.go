package simulate

import (
	"cmp"
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/selector"
)

// outages are the endpoints of an assignment that the what-ifs have put out of service so far.
type outages struct {
	failed      endpointSet // by Fail; the status does not show it for a draining endpoint
	unreachable []Change
	cutOff      endpointSet // selected by one of those changes, which may leave them another address
}

// record notes what a change does to the endpoints that it selects in a view, and returns those that it applies to.
func (o *outages) record(c Change, view *endpointv3.ClusterLoadAssignment, refs []selector.Ref) []selector.Ref {
	switch c.Kind {
	case Fail:
		if n := c.amount(len(refs)); n < len(refs) {
			refs = o.inOrderOfFailure(view, refs)[:n]
		}
		o.failed.add(view, refs)
	case Unreachable:
		o.unreachable = append(o.unreachable, c)
		o.cutOff.add(view, refs)
	case SetHealth:
		o.failed.remove(refs)
	}
	return refs
}

// inOrderOfFailure puts the serving endpoints first, so that a partial failure is not spent on those that are out already.
func (o *outages) inOrderOfFailure(view *endpointv3.ClusterLoadAssignment, refs []selector.Ref) []selector.Ref {
	var serving, unreachable, draining, unhealthy []selector.Ref
	for _, ref := range refs {
		group := view.Endpoints[ref.Group]
		e := group.LbEndpoints[ref.Index]

		switch health := e.GetHealthStatus(); {
		case o.failed.has(ref), health == corev3.HealthStatus_UNHEALTHY, health == corev3.HealthStatus_TIMEOUT:
			unhealthy = append(unhealthy, ref)
		case health == corev3.HealthStatus_DRAINING:
			draining = append(draining, ref)
		case o.cutOff.has(ref) && o.isUnreachable(group, e):
			unreachable = append(unreachable, ref)
		default:
			serving = append(serving, ref)
		}
	}

	// A locality keeps its turns when some of its endpoints are out. Otherwise a drain would pass the next failure to a standby.
	size := groupSizes(refs)
	return slices.Concat(spreadOver(size, serving), spreadOver(size, unreachable), spreadOver(size, draining), spreadOver(size, unhealthy))
}

// markFailed sets Endpoint.Failed.
func (o *outages) markFailed(endpoints []Endpoint) {
	if len(o.failed) == 0 {
		return
	}
	for i := range endpoints {
		e := &endpoints[i]
		e.Failed = o.failed.has(selector.Ref{Group: e.Group, Index: e.Index})
	}
}

// endpointSet is indexed by group and endpoint, because a sweep would fill a large map at each step. It is nil until an
// endpoint is added.
type endpointSet [][]bool

func (s endpointSet) has(ref selector.Ref) bool {
	return s != nil && s[ref.Group] != nil && s[ref.Group][ref.Index]
}

func (s *endpointSet) add(cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref) {
	if *s == nil && len(refs) > 0 {
		*s = make(endpointSet, len(cla.Endpoints))
	}

	groups := *s
	for _, ref := range refs {
		if groups[ref.Group] == nil {
			groups[ref.Group] = make([]bool, len(cla.Endpoints[ref.Group].LbEndpoints))
		}
		groups[ref.Group][ref.Index] = true
	}
}

func (s endpointSet) remove(refs []selector.Ref) {
	for _, ref := range refs {
		if s.has(ref) {
			s[ref.Group][ref.Index] = false
		}
	}
}

// amount is how many of n endpoints fail.
func (c Change) amount(n int) int {
	switch {
	case c.Count != nil:
		return min(*c.Count, n)
	case c.Percent != nil:
		return int(math.Round(*c.Percent * float64(n) / 100))
	default:
		return n
	}
}

// spread orders endpoints so that each prefix takes the same part of every group: endpoint j of the g that are selected
// in a group stands at (j + 1/2) / g. Equal places keep document order. Two groups of 2 and 4 fail in the order b0 a0 b1 b2
// a1 b3.
func spread(refs []selector.Ref) []selector.Ref { return spreadOver(groupSizes(refs), refs) }

func groupSizes(refs []selector.Ref) map[int]int {
	size := map[int]int{}
	for _, r := range refs {
		size[r.Group]++
	}
	return size
}

// spreadOver is spread for a part of a selection, given the size of each group in the whole.
func spreadOver(size map[int]int, refs []selector.Ref) []selector.Ref {
	type placed struct {
		selector.Ref
		at float64
	}
	seen := map[int]int{}
	order := make([]placed, len(refs))
	for i, r := range refs {
		order[i] = placed{r, (float64(seen[r.Group]) + 0.5) / float64(size[r.Group])}
		seen[r.Group]++
	}
	slices.SortStableFunc(order, func(a, b placed) int { return cmp.Compare(a.at, b.at) })
	out := make([]selector.Ref, len(order))
	for i, p := range order {
		out[i] = p.Ref
	}
	return out
}
