package rewrite

import (
	"cmp"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Add is a request to add hosts. They take from their neighbours what new hosts of a sync take.
type Add struct {
	Hosts []*hostlist.Host
	// Remarks is filled in as the verb runs.
	Remarks []Remark
}

// AddVerb returns the edit for a.
func (f *File) AddVerb(a *Add) author.Verb {
	return stepsOf(f, len(a.Hosts), a.plan, (*addPlan).take)
}

// addPlan has the hosts of an Add, as they were given and as they are to be written.
type addPlan struct {
	given   []*hostlist.Host
	specs   []*author.EndpointSpec
	forGRPC bool // a new group needs a locality
}

// take adds one host, and describes it as sync does.
func (p *addPlan) take(step int, cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
	outcome, err := author.Add(p.specs[step : step+1]).Steps[0](cla)
	if err != nil {
		return nil, err
	}

	written, groups := p.specs[step].Endpoint, outcome.Want.GetEndpoints()
	g := slices.IndexFunc(groups, func(g *endpointv3.LocalityLbEndpoints) bool { return slices.Contains(g.GetLbEndpoints(), written) })
	added := arrival{given: p.given[step].Endpoint, written: written, group: groups[g], isGroupNew: g >= len(cla.GetEndpoints())}
	needsLocality := p.forGRPC || added.group.GetLoadBalancingWeight() != nil // without one, Envoy discards the weight and gRPC rejects it
	if needsLocality && added.isGroupNew {
		added.group.Locality = cmp.Or(added.group.Locality, &corev3.Locality{})
	}

	outcome.Notes = diag.Notes{added.describe().About(addressOf(written))}
	return outcome, nil
}

func (a *Add) plan(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*addPlan, error) {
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
		place, weight := h.listed.Place, h.listed.LocalityWeight
		h.to = slices.IndexFunc(p.groups, place.Matches) // author.Add refuses a place that several groups match
		if h.to < 0 {
			if place, err = p.newPlace(h.listed); err != nil {
				return nil, err
			}
			h.to = len(p.groups)
			group := completed(place, nil)
			if weight == nil {
				weight = p.weightOfNewGroup(group, hosts)
			}
			if weight != nil {
				group.LoadBalancingWeight = wrapperspb.UInt32(*weight)
			}
			p.groups = append(p.groups, group)
		}

		endpoint := p.complete(h, peers.modelFor(h))
		specs = append(specs, &author.EndpointSpec{Endpoint: endpoint, Place: author.Place(place), LocalityWeight: weight})
	}
	a.Remarks = p.appendAdvice(a.Remarks)
	return &addPlan{given: hosts, specs: specs, forGRPC: p.forGRPC}, nil
}

// weightOfNewGroup returns the weight that one of some hosts gives a group, or else that of weightOfNewLocality.
func (p *syncPlan) weightOfNewGroup(group *endpointv3.LocalityLbEndpoints, hosts []*hostlist.Host) *uint32 {
	for _, h := range hosts {
		if h.LocalityWeight != nil && h.Place.Matches(group) {
			return h.LocalityWeight
		}
	}
	if weight, _ := p.weightOfNewLocality(group.GetPriority()); weight != nil { // the review warns of one that is missing
		return &weight.Value
	}
	return nil
}

// newPlace returns the place of a host that fits no group. That is the one that sync would choose, unless it would have to guess,
// or would leave priority 0 empty. If the existing localities disagree on the priority, sync refuses, and add uses priority 0.
func (p *syncPlan) newPlace(h *hostlist.Host) (hostlist.Place, error) {
	candidates := p.possiblePlaces(h.Place, p.old.GetEndpoints())
	hasPrimary := slices.ContainsFunc(p.old.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() == 0 })
	if len(candidates) == 1 && hasPrimary && !isAbroad(h.Place, p.groupsIn(regionOf(candidates[0]))) {
		locality := candidates[0].GetLocality()
		return hostlist.Place{
			Region: new(locality.GetRegion()), Zone: new(locality.GetZone()), SubZone: new(locality.GetSubZone()), Priority: &candidates[0].Priority,
		}, nil
	}

	place := p.withRegion(h.Place)
	group := completed(place, nil)
	peers := grouping.Where(p.groups, func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() == group.GetPriority() })
	isKnownRegion := h.Place.Priority != nil && p.withRegionOfZone(h.Place, p.groups).Region != nil
	if isAbroad(h.Place, peers) && !isKnownRegion {
		zone := *h.Place.Zone
		err := choiceErrorf("the zone %q seems to belong to a region that priority %d does not have", zone, group.GetPriority())
		return place, hint.With(err, "give its region and priority too, as in HOST,region=REGION,zone="+zone+",priority=N")
	}
	return place, nil
}

func (p *syncPlan) groupsIn(region string) []*endpointv3.LocalityLbEndpoints {
	return grouping.Where(p.groups, func(g *endpointv3.LocalityLbEndpoints) bool { return regionOf(g) == region })
}

// isAbroad reports whether a place has no region, and a zone that is spelled like those of a region other than its peers'.
func isAbroad(place hostlist.Place, peers []*endpointv3.LocalityLbEndpoints) bool {
	return place.Region == nil && place.Zone != nil && hostlist.NamesOtherRegion(peers, *place.Zone)
}

// withRegion gives a place without a region that of its zone, or else the one that all groups of its priority share.
func (p *syncPlan) withRegion(place hostlist.Place) hostlist.Place {
	priority := completed(place, nil).GetPriority()
	hasPriority := func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() == priority }
	place = p.withRegionOfZone(place, grouping.Preferring(p.groups, hasPriority))

	regions := grouping.Map(grouping.Where(p.groups, hasPriority), regionOf)
	if place.Region == nil && len(slices.Compact(regions)) == 1 {
		place.Region = &regions[0]
	}
	return place
}

// SpecOf returns an endpoint with the place that a host's description gives it.
func SpecOf(h *hostlist.Host, e *endpointv3.LbEndpoint) *author.EndpointSpec {
	return &author.EndpointSpec{Endpoint: e, Place: author.Place(h.Place), LocalityWeight: h.LocalityWeight}
}
