package rewrite

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// Add is a request to add hosts. They take from their neighbours what new hosts of a sync take.
type Add struct {
	Hosts []*hostlist.Host
	// Remarks is filled in as the verb runs.
	Remarks []Remark
}

// AddVerb returns the edit for a.
func (f *File) AddVerb(a *Add) author.Verb {
	return stepsOf(f, len(a.Hosts), a.plan, func(add *author.Verb, step int, cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
		return add.Steps[step](cla)
	})
}

func (a *Add) plan(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*author.Verb, error) {
	p := planOf(cla, users)
	p.isAdd = true
	for _, h := range p.hosts {
		h.listed = &hostlist.Host{} // it stays, and adds no label to those by which peers are chosen
	}
	hosts, err := withPorts(grouping.Map(a.Hosts, p.written), cla)
	if err != nil {
		return nil, hint.With(err, "write it as HOST:PORT")
	}
	added := grouping.Map(hosts, func(h *hostlist.Host) *syncedHost { return &syncedHost{listed: h} })
	peers := newPeerIndex(p, added)
	var specs []*author.EndpointSpec
	for _, h := range added {
		h.to = slices.IndexFunc(p.groups, h.listed.Place.Matches) // author.Add refuses a place that several groups match
		if h.to < 0 {
			h.to = len(p.groups)
			p.groups = append(p.groups, completed(h.listed.Place, nil))
		}
		specs = append(specs, SpecOf(h.listed, p.complete(h, peers.modelFor(h))))
	}
	a.Remarks = p.appendAdvice(a.Remarks)
	return new(author.Add(specs)), nil
}

// SpecOf returns an endpoint with the place that a host's description gives it.
func SpecOf(h *hostlist.Host, e *endpointv3.LbEndpoint) *author.EndpointSpec {
	return &author.EndpointSpec{Endpoint: e, Place: author.Place(h.Place), LocalityWeight: h.LocalityWeight}
}
