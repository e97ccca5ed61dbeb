package rewrite

import (
	"errors"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
)

// syncPlan is what one run of sync does to one assignment.
type syncPlan struct {
	old *endpointv3.ClusterLoadAssignment
	// groups are those of old followed by the new ones, with the weights that the list gives them. Their endpoints are
	// still those of old.
	groups []*endpointv3.LocalityLbEndpoints
	hosts  []*syncedHost // those of old in their order, then the new ones
	around hostfield.Surroundings
	prune  bool
	isAdd  bool // the new hosts come from the command line instead of a list
	// warming are the assignment's clusters in which Envoy holds back new hosts.
	warming        []*clusterv3.Cluster
	clusterUnknown bool
	forGRPC        bool // a locality without a weight is discarded

	listedWeights map[int]uint32 // of localities, by index in groups
	advice        []Remark
	postponed     []string // the listed hosts that a later run will add or change
}

// syncedHost is an endpoint of the file or of the list.
type syncedHost struct {
	address string
	listed  *hostlist.Host         // nil if the host is leaving
	old     *endpointv3.LbEndpoint // nil if it is new
	from    int                    // index in groups
	hostState
	stoppedRow  *hostlist.Host // set if the list says that the machine is not running
	predecessor *syncedHost    // the host that it replaces, or nil
	isParked    bool           // it stays in the file while it is stopped
}

// hostState is a host after this run.
type hostState struct {
	next *endpointv3.LbEndpoint // nil if the host is not in the file, and the old endpoint itself if no field changes
	to   int                    // index in groups
}

func (h *syncedHost) isListed() bool { return h.listed != nil }

func (h *syncedHost) isStopped() bool { return h.stoppedRow != nil }

// isOmitted reports whether the list has no row for the host.
func (h *syncedHost) isOmitted() bool { return !h.isListed() && !h.isStopped() }

func (h *syncedHost) isReportedDown() bool {
	if h.isListed() {
		return isDown(h.listed.Endpoint)
	}
	return h.isStopped()
}

// goesDown reports whether the list says that a host is down which the file has in service.
func (h *syncedHost) goesDown() bool { return h.old != nil && !isDown(h.old) && h.isReportedDown() }

func isDown(e *endpointv3.LbEndpoint) bool { return outage.IsDown(e.GetHealthStatus().String()) }

// planOf returns a plan in which no host is listed yet.
func planOf(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) *syncPlan {
	p := &syncPlan{old: cla, groups: slices.Clone(cla.GetEndpoints()), listedWeights: map[int]uint32{}}
	p.around = surroundingsInFile(cla, hostfield.Host, users)
	p.forGRPC = slices.ContainsFunc(users, func(a *workspace.Assignment) bool { return coverage.OnlyGRPC(a.Validation.Clients) })
	for g, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			p.hosts = append(p.hosts, &syncedHost{address: addressOf(e), old: e, from: g, hostState: hostState{to: g}})
		}
	}
	return p
}

// written returns a listed host with its settings in its endpoint. The list itself may serve other assignments.
func (p *syncPlan) written(h *hostlist.Host) *hostlist.Host {
	if len(h.Settings) > 0 {
		h = new(*h)
		h.Endpoint = proto.CloneOf(h.Endpoint)
		h.Write(h.Endpoint, p.around)
	}
	return h
}

// newSyncPlan matches a list with an assignment. It plans to remove the unlisted hosts at once; see schedule.
func newSyncPlan(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment, list []*hostlist.Host) (*syncPlan, error) {
	if slices.ContainsFunc(cla.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLbConfig() != nil }) {
		return nil, errors.New("cannot be compared with an assignment that has leds_cluster_locality_config or load_balancer_endpoints")
	}

	p := planOf(cla, users)
	list = grouping.Map(list, p.written)
	running, err := withPorts(grouping.Where(list, func(h *hostlist.Host) bool { return !h.IsStopped() }), cla)
	if err != nil {
		return nil, hint.With(err, "give one with --port, or in the list")
	}

	added, err := p.keepListed(running)
	if err != nil {
		return nil, err
	}
	p.markStopped(grouping.Where(list, (*hostlist.Host).IsStopped))
	return p, p.add(added)
}

// keepListed keeps the hosts of a list that the assignment has, and returns the others.
func (p *syncPlan) keepListed(list []*hostlist.Host) (added []*syncedHost, _ error) {
	copies := map[string][]*syncedHost{}
	for _, h := range p.hosts {
		copies[h.address] = append(copies[h.address], h)
	}

	seen := make(map[string]*hostlist.Host, len(list))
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
	return added, nil
}

func (p *syncPlan) isKeptOnRemoval(e *endpointv3.LbEndpoint) bool {
	return slices.ContainsFunc(p.warming, func(c *clusterv3.Cluster) bool { return hostload.KeepsRemoved(c, e) })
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

// withListedHealth returns those hosts of the old assignment that pass a test, with what the list says about the ones that
// are down. No edit can bring those back, so their loss is not held against it.
func (p *syncPlan) withListedHealth(counts func(*syncedHost) bool) *endpointv3.ClusterLoadAssignment {
	cla := p.withGroups(p.old.GetEndpoints())
	for _, h := range p.hosts {
		switch {
		case h.old == nil || !counts(h):
		case !h.isReportedDown():
			appendEndpoint(cla, h.from, h.old)
		case h.isListed():
			appendEndpoint(cla, h.from, withHealth(h.old, h.listed.Endpoint.GetHealthStatus()))
		}
	}
	return cla
}

// final returns the hosts that Envoy has after repeated runs. A host that it keeps is still a member of its subset, whose
// requests therefore do not fall back to other hosts.
func (p *syncPlan) final() *endpointv3.ClusterLoadAssignment {
	cla := p.withGroups(p.groups)
	for _, h := range p.hosts {
		if h.isListed() {
			appendEndpoint(cla, h.to, h.next)
			continue
		}

		leavesService := h.isOmitted() && !isLeaving(h.old) && !isDown(h.old)
		if leavesService && p.isKeptOnRemoval(h.old) {
			appendEndpoint(cla, h.from, withHealth(h.old, corev3.HealthStatus_DRAINING))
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
	cla := envoyapi.ShallowCopy(p.old)
	cla.Endpoints = make([]*endpointv3.LocalityLbEndpoints, len(groups))
	for g, group := range groups {
		cla.Endpoints[g] = envoyapi.ShallowCopy(group)
		cla.Endpoints[g].LbEndpoints = nil
	}
	return cla
}

func appendEndpoint(cla *endpointv3.ClusterLoadAssignment, group int, e *endpointv3.LbEndpoint) {
	cla.Endpoints[group].LbEndpoints = append(cla.Endpoints[group].LbEndpoints, e)
}
