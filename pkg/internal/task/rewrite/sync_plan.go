package rewrite

import (
	"errors"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// syncPlan is what one run of sync does to one assignment.
type syncPlan struct {
	old *endpointv3.ClusterLoadAssignment
	// groups are those of old followed by the new ones, with the weights that the list gives them. Their endpoints are
	// still those of old.
	groups []*endpointv3.LocalityLbEndpoints
	hosts  []*syncedHost // those of old in their order, then the new ones
	prune  bool

	listedWeights map[int]uint32 // of localities, by index in groups
	advice        []Remark
}

// syncedHost is an endpoint of the file or of the list.
type syncedHost struct {
	address  string
	listed   *hostlist.Host         // nil if the host is leaving
	old      *endpointv3.LbEndpoint // nil if it is new
	next     *endpointv3.LbEndpoint // after this run; nil if it is removed, and old itself if no field changes
	from, to int                    // indexes in groups
}

func isDown(e *endpointv3.LbEndpoint) bool { return hostload.IsDown(e.GetHealthStatus().String()) }

// newSyncPlan matches a list with an assignment. It plans to remove the unlisted hosts at once; see schedule.
func newSyncPlan(cla *endpointv3.ClusterLoadAssignment, list []*hostlist.Host) (*syncPlan, error) {
	p := &syncPlan{old: cla, groups: slices.Clone(cla.GetEndpoints()), listedWeights: map[int]uint32{}}
	copies := map[string][]*syncedHost{}
	for g, group := range cla.GetEndpoints() {
		if group.GetLbConfig() != nil {
			return nil, errors.New("cannot be compared with an assignment that has leds_cluster_locality_config or load_balancer_endpoints")
		}
		for _, e := range group.GetLbEndpoints() {
			h := &syncedHost{address: addressOf(e), old: e, from: g, to: g}
			p.hosts = append(p.hosts, h)
			copies[h.address] = append(copies[h.address], h)
		}
	}
	list, err := withPorts(list, cla)
	if err != nil {
		return nil, err
	}
	seen := make(map[string]*hostlist.Host, len(list))
	var added []*syncedHost
	for _, listed := range list {
		address := addressOf(listed.Endpoint)
		if first := seen[address]; first != nil {
			if !sameEntry(first, listed) {
				return nil, listed.Errorf("%s is also on line %d, with other values", address, first.Line)
			}
			continue
		}
		seen[address] = listed
		if len(copies[address]) == 0 {
			added = append(added, &syncedHost{address: address, listed: listed})
		} else if err := p.keep(copies[address], listed); err != nil {
			return nil, err
		}
	}
	return p, p.add(added)
}

// keep updates the endpoints that have the address of a listed host.
func (p *syncPlan) keep(copies []*syncedHost, listed *hostlist.Host) (err error) {
	for _, h := range copies {
		h.listed = listed
		h.next = updated(restored(h.old), listed)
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

// schedule decides which of the unlisted hosts stay for another run, marked as leaving, and which of those are drained.
func (p *syncPlan) schedule(checks healthChecks) {
	if !checks.delayNew {
		return
	}
	var present, remaining, newlyLeaving, arriving int
	for _, h := range p.hosts {
		if h.old != nil && !isDown(h.old) {
			present++
			if h.listed == nil && !isLeaving(h.old) {
				newlyLeaving++
			}
		}
		switch {
		case h.listed == nil || isDown(h.next):
		case h.old == nil || p.changesLocality(h):
			arriving++
		default:
			remaining++
		}
	}
	tooFew := func(serving int) bool { return arriving > 0 && 2*serving < present }
	for _, h := range p.hosts {
		switch {
		case h.listed != nil:
		case isLeaving(h.old): // it goes first, or a list that changes on every run would keep it for ever
			h.next = nextOnLeaving(h.old, checks, tooFew(remaining+newlyLeaving))
		default:
			h.next = nextOnLeaving(h.old, checks, tooFew(remaining))
		}
	}
}

// nextOnLeaving returns what becomes of an unlisted endpoint in this run, or nil if it is removed.
func nextOnLeaving(e *endpointv3.LbEndpoint, checks healthChecks, isNeeded bool) *endpointv3.LbEndpoint {
	isKept := checks.keepsRemoved && !e.GetEndpoint().GetHealthCheckConfig().GetDisableActiveHealthCheck()
	switch {
	case isKept && e.GetHealthStatus() == corev3.HealthStatus_DRAINING && !isLeaving(e):
		return markedAsLeaving(e) // so that a list which omits the host just once does not undo the user's drain
	case isDown(e):
		return nil
	case isNeeded:
		return markedAsLeaving(e)
	case isKept:
		return drained(e)
	}
	return nil
}

// changesLocality reports whether Envoy replaces the host by a new one. It applies a change of priority in place.
func (p *syncPlan) changesLocality(h *syncedHost) bool {
	return h.from != h.to && canonical.Locality(p.groups[h.from].GetLocality()) != canonical.Locality(p.groups[h.to].GetLocality())
}

// isNewChange reports whether the list asks for more than the removals that an earlier run accepted.
func (p *syncPlan) isNewChange() bool {
	return !slices.Equal(p.groups, p.old.GetEndpoints()) || slices.ContainsFunc(p.hosts, func(h *syncedHost) bool {
		if h.listed == nil {
			return !isLeaving(h.old)
		}
		return h.next != h.old || h.to != h.from
	})
}

// accepted returns the final result of the earlier runs: the assignment without the hosts that are marked as leaving.
func (p *syncPlan) accepted() *endpointv3.ClusterLoadAssignment {
	cla := p.withGroups(p.old.GetEndpoints())
	for _, h := range p.hosts {
		if h.old != nil && !isLeaving(h.old) {
			appendEndpoint(cla, h.from, h.old)
		}
	}
	return cla
}

// final returns the assignment that repeated runs lead to.
func (p *syncPlan) final() *endpointv3.ClusterLoadAssignment {
	cla := p.withGroups(p.groups)
	for _, h := range p.hosts {
		if h.listed != nil {
			appendEndpoint(cla, h.to, h.next)
		}
	}
	return cla
}

// after returns the assignment after one step of this run.
func (p *syncPlan) after(step int) *endpointv3.ClusterLoadAssignment {
	groups := p.groups
	if step == stepUpdate {
		groups = groups[:len(p.old.GetEndpoints())]
	}
	cla := p.withGroups(groups)
	var moved []*syncedHost
	for _, h := range p.hosts {
		switch {
		case step == stepUpdate && h.old == nil:
		case step == stepUpdate && h.next == nil:
			appendEndpoint(cla, h.from, h.old)
		case h.next == nil:
		case step >= stepMove && h.to != h.from:
			moved = append(moved, h)
		default:
			appendEndpoint(cla, h.from, h.next)
		}
	}
	for _, h := range moved {
		appendEndpoint(cla, h.to, h.next)
	}
	if step == stepPrune {
		for _, g := range slices.Backward(p.pruned()) {
			cla.Endpoints = slices.Delete(cla.Endpoints, g, g+1)
		}
	}
	return cla
}

// pruned returns the indexes of the groups that this run empties and deletes.
func (p *syncPlan) pruned() (groups []int) {
	inUse := make([]bool, len(p.groups))
	for _, h := range p.hosts {
		inUse[h.to] = inUse[h.to] || h.next != nil
	}
	for g, group := range p.old.GetEndpoints() {
		if p.prune && !inUse[g] && len(group.GetLbEndpoints()) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}

// withGroups returns a copy of the assignment with empty copies of the groups.
func (p *syncPlan) withGroups(groups []*endpointv3.LocalityLbEndpoints) *endpointv3.ClusterLoadAssignment {
	cla := shallowCopy(p.old)
	cla.Endpoints = make([]*endpointv3.LocalityLbEndpoints, len(groups))
	for g, group := range groups {
		cla.Endpoints[g] = shallowCopy(group)
		cla.Endpoints[g].LbEndpoints = nil
	}
	return cla
}

func appendEndpoint(cla *endpointv3.ClusterLoadAssignment, group int, e *endpointv3.LbEndpoint) {
	cla.Endpoints[group].LbEndpoints = append(cla.Endpoints[group].LbEndpoints, e)
}

// shallowCopy returns a message that shares the values of its fields with m.
func shallowCopy[M proto.Message](m M) M {
	out := m.ProtoReflect().New()
	m.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		out.Set(field, value)
		return true
	})
	out.SetUnknown(m.ProtoReflect().GetUnknown())
	return out.Interface().(M)
}
