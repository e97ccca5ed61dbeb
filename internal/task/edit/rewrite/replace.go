package rewrite

import (
	"errors"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Replace is a request to put a new address in the place of an old one.
type Replace struct {
	Old      selector.Selector
	New      *hostlist.Host
	Settings Settings
	// Remarks is filled in as the verb runs.
	Remarks []Remark
}

// ReplaceVerb returns the edit for one run of r. It takes the steps of sync, and leaves the other hosts as they are.
func (f *File) ReplaceVerb(r *Replace) author.Verb {
	return f.plannedVerb(func(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
		if _, err := r.Old.Select(cla); err != nil {
			return nil, err
		}
		p, err := r.plan(cla, users)
		if err != nil {
			return nil, err
		}
		views := f.viewpoints(r.Settings, users)
		p.learnClusters(views)
		if err := p.schedule(views, hostload.DefaultLimit); err != nil {
			return nil, err
		}
		if err := p.placeSuccessors(); err != nil {
			return nil, err
		}
		p.reviewReplacement()
		r.Remarks = p.appendAdvice(r.Remarks)
		return p, nil
	})
}

// placeSuccessors puts each new host in the place of the old one, unless that has to stay for now.
func (p *syncPlan) placeSuccessors() error {
	for _, h := range grouping.Where(p.hosts, func(h *syncedHost) bool { return h.predecessor != nil }) {
		if h.predecessor.next == nil {
			p.hosts = grouping.Where(p.hosts, func(other *syncedHost) bool { return other != h })
			p.hosts = slices.Insert(p.hosts, slices.Index(p.hosts, h.predecessor), h)
		} else if socket := socketOf(h.next); socket != nil && socket.GetPortValue() == 0 {
			return errors.New("the new address needs a port, because that of the old one is not a number")
		}
	}
	return nil
}

// reviewReplacement says how a replacement continues. The schedule takes every host of the file for healthy, which is
// doubtful if the user has given up on an earlier successor, so the old host then waits for another run.
func (p *syncPlan) reviewReplacement() {
	addsHost := slices.ContainsFunc(p.hosts, func(h *syncedHost) bool { return h.old == nil })
	leaving := grouping.Where(p.hosts, (*syncedHost).isOmitted)
	for _, h := range grouping.Where(leaving, func(h *syncedHost) bool { return isLeaving(h.old) && !isDown(h.old) }) {
		if addsHost {
			h.next = h.old
			p.advise(true, "unfinished-replacement", "an earlier replacement of %s is unfinished; if it added a host that does not answer, remove that one now", h.address)
		} else {
			p.advise(false, "successor-assumed-healthy", "this step assumes that the new host is healthy; if it is not, swap the two addresses to undo it")
		}
	}
	p.adviseOnNextRuns()
	if slices.ContainsFunc(leaving, func(h *syncedHost) bool { return h.next != nil }) {
		when := ""
		if addsHost {
			when = " once the new host is healthy"
		}
		p.advise(false, "repeat-to-finish", "to finish, repeat this command%s, and keep the old host running until it is removed", when)
	}
}

func (r *Replace) plan(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
	p, err := newSyncPlan(cla, users, nil)
	if err != nil {
		return nil, err
	}

	for _, h := range p.hosts {
		if !r.Old.Match(p.groups[h.from], h.old) || addressOf(r.successor(h.old)) == h.address {
			h.keepAs(h.old)
		}
	}

	existing, leaving := p.hosts, grouping.Where(p.hosts, (*syncedHost).isOmitted)
	for _, old := range leaving {
		if !r.New.NeedsPort && old.address != leaving[0].address {
			return nil, hint.With(fmt.Errorf("%s matches both %s and %s", r.Old, leaving[0].address, old.address), "give the old port too")
		}
		if r.New.NeedsPort && socketOf(old.old) == nil {
			return nil, errors.New("the new address needs a port, because the old one has none")
		}
		if err := p.handOver(old, r.successor(old.old), existing); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// handOver adds the successor of a host. It may be among the existing hosts only if a replacement is continued or undone.
func (p *syncPlan) handOver(leaving *syncedHost, successor *endpointv3.LbEndpoint, existing []*syncedHost) error {
	address := addressOf(successor)
	i := slices.IndexFunc(existing, func(h *syncedHost) bool { return h.address == address })
	if i < 0 {
		p.reviewSharedSettings(successor, leaving.old)
		added := &syncedHost{address: address, from: leaving.from, predecessor: leaving}
		added.keepAs(successor)
		p.hosts = append(p.hosts, added)
		return nil
	}

	to := existing[i]
	isContinued, isUndone := isLeaving(leaving.old), isLeaving(to.old)
	if !isContinued && !isUndone {
		return hint.With(fmt.Errorf("%s is already an endpoint", address), "to take out "+leaving.address+", use drain or remove")
	}
	if isContinued && isDown(restored(to.old)) {
		return hint.With(fmt.Errorf("%s cannot take over, because it is marked as down", address),
			"return it to service, or swap the two addresses to undo the replacement")
	}
	to.keepAs(restored(to.old))
	return nil
}

// predecessors returns where the hosts are in the file that the new ones replace.
func (p *syncPlan) predecessors() map[*endpointv3.LbEndpoint]selector.Ref {
	refs := map[*endpointv3.LbEndpoint]selector.Ref{}
	for _, h := range p.hosts {
		if old := h.predecessor; old != nil && h.next != nil {
			refs[h.next] = selector.Ref{Group: old.from, Index: slices.Index(p.old.GetEndpoints()[old.from].GetLbEndpoints(), old.old)}
		}
	}
	return refs
}

// reviewSharedSettings handles what usually belongs to one machine, but what the old host shares with others. Its successor
// keeps such an address for health checks, and gets a warning for such a host name.
func (p *syncPlan) reviewSharedSettings(successor, old *endpointv3.LbEndpoint) {
	isShared := func(setting func(*endpointv3.Endpoint) string) bool {
		value := setting(old.GetEndpoint())
		return value != "" && value != machineOf(old) && slices.ContainsFunc(p.hosts, func(h *syncedHost) bool {
			return machineOf(h.old) != machineOf(old) && setting(h.old.GetEndpoint()) == value
		})
	}
	checkedAddress := func(e *endpointv3.Endpoint) string {
		return e.GetHealthCheckConfig().GetAddress().GetSocketAddress().GetAddress()
	}
	if isShared(checkedAddress) {
		successor.GetEndpoint().HealthCheckConfig = proto.CloneOf(old.GetEndpoint().GetHealthCheckConfig())
	}
	if successor.GetEndpoint().GetHostname() == "" && isShared((*endpointv3.Endpoint).GetHostname) {
		p.advise(true, "shared-hostname", "%s does not get the hostname %q, which other hosts have too", addressOf(successor), old.GetEndpoint().GetHostname())
	}
}

// successor returns an endpoint with the new address, and without what belongs to the old machine.
func (r *Replace) successor(old *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	e := proto.CloneOf(restored(old))
	e.HealthStatus = corev3.HealthStatus_UNKNOWN
	check := e.GetEndpoint().GetHealthCheckConfig()
	e.HostIdentifier = proto.CloneOf(r.New.Endpoint).GetHostIdentifier()
	e.GetEndpoint().HealthCheckConfig = check
	if socket := socketOf(e); socket != nil {
		socket.Protocol = socketOf(old).GetProtocol()
		socket.ResolverName = socketOf(old).GetResolverName()
		socket.NetworkNamespaceFilepath = socketOf(old).GetNetworkNamespaceFilepath()
		if r.New.NeedsPort {
			socket.PortSpecifier = socketOf(old).GetPortSpecifier()
		}
	}
	if target := check.GetAddress().GetSocketAddress(); target != nil && machineOf(e) != machineOf(old) {
		target.Address = machineOf(e) // or Envoy would check the old machine
	}
	return e
}
