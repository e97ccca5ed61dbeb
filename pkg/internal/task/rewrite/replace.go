package rewrite

import (
	"errors"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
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
		p, err := r.plan(cla)
		if err != nil {
			return nil, err
		}
		views := f.viewpoints(r.Settings, users)
		p.learnClusters(views)
		if err := p.schedule(views, hostload.DefaultLimit); err != nil {
			return nil, err
		}
		p.adviseOnNextRuns()
		if slices.ContainsFunc(p.hosts, func(h *syncedHost) bool { return !h.isListed() && h.next != nil }) {
			p.advise(false, "to finish, repeat this command once the new host is healthy, and keep the old one running until it is removed")
		}
		r.Remarks = p.appendAdvice(r.Remarks)
		return p, nil
	})
}

func (r *Replace) plan(cla *endpointv3.ClusterLoadAssignment) (*syncPlan, error) {
	p, err := newSyncPlan(cla, nil)
	if err != nil {
		return nil, err
	}
	for _, h := range p.hosts {
		if !r.Old.Match(p.groups[h.from], h.old) || addressOf(r.successor(h.old)) == h.address {
			h.keepAs(h.old)
		}
	}
	existing, leaving := p.hosts, where(p.hosts, (*syncedHost).isOmitted)
	for _, old := range leaving {
		if !r.New.NeedsPort && old.address != leaving[0].address {
			return nil, hint.With(fmt.Errorf("%s matches both %s and %s", r.Old, leaving[0].address, old.address), "give the old port too")
		}
		if r.New.NeedsPort && socketOf(old.old) == nil {
			return nil, errors.New("the new address needs a port, because the old one has none")
		}
		e := r.successor(old.old)
		added := &syncedHost{address: addressOf(e), from: old.from}
		switch i := slices.IndexFunc(existing, func(h *syncedHost) bool { return h.address == added.address }); {
		case i < 0:
			added.keepAs(e)
			p.hosts = append(p.hosts, added)
		case isLeaving(old.old) || isLeaving(existing[i].old): // a replacement is continued or undone
			existing[i].keepAs(restored(existing[i].old))
		default:
			return nil, hint.With(fmt.Errorf("%s is already an endpoint", added.address), "to take out "+old.address+", use drain or remove")
		}
	}
	return p, nil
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
		if r.New.NeedsPort {
			socket.PortSpecifier = socketOf(old).GetPortSpecifier()
		}
	}
	if target := check.GetAddress().GetSocketAddress(); target != nil && machineOf(e) != machineOf(old) {
		target.Address = machineOf(e) // or Envoy would check the old machine
	}
	return e
}
