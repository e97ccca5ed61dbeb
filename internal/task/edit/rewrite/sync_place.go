package rewrite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// withPorts returns the list with the assignment's one port for each bare address.
func withPorts(list []*hostlist.Host, cla *endpointv3.ClusterLoadAssignment) ([]*hostlist.Host, error) {
	first := slices.IndexFunc(list, func(h *hostlist.Host) bool { return h.NeedsPort })
	if first < 0 {
		return list, nil
	}
	ports := portsOf(cla)
	if slices.Contains(ports, 0) {
		return nil, list[first].Errorf("address %q has no port, and that of another host is not a number", list[first].Socket().GetAddress())
	}
	if len(ports) != 1 {
		uses := "none"
		if len(ports) > 1 {
			uses = "several: " + phrase.List(grouping.Map(ports, func(p uint32) string { return strconv.Itoa(int(p)) }), phrase.Many)
		}
		return nil, list[first].Errorf("address %q has no port, and the assignment uses %s", list[first].Socket().GetAddress(), uses)
	}
	return grouping.Map(list, func(h *hostlist.Host) *hostlist.Host {
		if h.NeedsPort {
			h = new(*h)
			h.Endpoint = proto.CloneOf(h.Endpoint)
			h.SetPort(ports[0])
		}
		return h
	}), nil
}

// portsOf returns the ports of the endpoints that are not leaving. A placeholder without a value gives 0.
func portsOf(cla *endpointv3.ClusterLoadAssignment) []uint32 {
	ports := map[uint32]bool{}
	for _, g := range cla.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			if socket := socketOf(e); socket != nil && !isLeaving(e) {
				ports[socket.GetPortValue()] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(ports))
}

// groupFor returns the index of the group that a listed host belongs in, and creates the group if necessary. current is
// where the machine is now, or nil.
func (p *syncPlan) groupFor(h *hostlist.Host, current *endpointv3.LocalityLbEndpoints) (int, error) {
	var matches []int
	for g, group := range p.groups {
		if h.Place.Matches(group) {
			matches = append(matches, g)
		}
	}
	models := p.old.GetEndpoints() // the groups that supply what the list does not say
	if current != nil {
		models = []*endpointv3.LocalityLbEndpoints{current}
		nearest := completed(h.Place, current)
		if i := slices.IndexFunc(matches, func(g int) bool { return samePlace(p.groups[g], nearest) }); i >= 0 {
			return matches[i], nil
		}
		// The list does not give a priority, so the host keeps its own.
		matches = slices.DeleteFunc(matches, func(g int) bool { return p.groups[g].GetPriority() != nearest.GetPriority() })
	}
	switch len(matches) {
	case 0:
		return p.newGroup(h, models)
	case 1:
		return matches[0], nil
	}
	return 0, ambiguityError(h, grouping.Map(matches, func(g int) *endpointv3.LocalityLbEndpoints { return p.groups[g] }))
}

// completed returns an empty group at a place, with the model's values for the fields that the place lacks. A model in
// another zone says nothing about the sub-zone, nor one in another region about the zone.
func completed(place hostlist.Place, model *endpointv3.LocalityLbEndpoints) *endpointv3.LocalityLbEndpoints {
	l := model.GetLocality()
	parts := []string{l.GetRegion(), l.GetZone(), l.GetSubZone()}
	for i, given := range []*string{place.Region, place.Zone, place.SubZone} {
		if given != nil && *given != parts[i] {
			if parts[i] != "" {
				clear(parts[i:])
			}
			parts[i] = *given
		}
	}

	locality := &corev3.Locality{Region: parts[0], Zone: parts[1], SubZone: parts[2]}
	return hostfield.NewGroup(locality, *cmp.Or(place.Priority, new(model.GetPriority())))
}

func samePlace(a, b *endpointv3.LocalityLbEndpoints) bool {
	return a.GetPriority() == b.GetPriority() && canonical.Locality(a.GetLocality()) == canonical.Locality(b.GetLocality())
}

func regionOf(g *endpointv3.LocalityLbEndpoints) string { return g.GetLocality().GetRegion() }

// withRegionOfZone gives a place without a region the one that its zone is named after, if a peer is named in that way too.
func (p *syncPlan) withRegionOfZone(place hostlist.Place, peers []*endpointv3.LocalityLbEndpoints) hostlist.Place {
	if place.Region != nil || place.Zone == nil {
		return place
	}
	for _, peer := range peers {
		if region := hostlist.RegionOfZone(p.groups, *place.Zone, peer.GetLocality()); region != "" {
			place.Region = &region
			break
		}
	}
	return place
}

// possiblePlaces returns an empty group for each way in which the models of a place's region, or else all models, complete it.
func (p *syncPlan) possiblePlaces(place hostlist.Place, models []*endpointv3.LocalityLbEndpoints) (candidates []*endpointv3.LocalityLbEndpoints) {
	known := p.withRegionOfZone(place, models)
	inRegion := hostlist.Place{Region: known.Region}
	for _, model := range grouping.Preferring(models, inRegion.Matches) {
		group := completed(known, model)
		if !slices.ContainsFunc(candidates, func(g *endpointv3.LocalityLbEndpoints) bool { return samePlace(g, group) }) {
			candidates = append(candidates, group)
		}
	}
	return candidates
}

// newGroup creates a group for a host, if the models agree on where it is.
func (p *syncPlan) newGroup(h *hostlist.Host, models []*endpointv3.LocalityLbEndpoints) (int, error) {
	candidates := p.possiblePlaces(h.Place, models)
	if len(candidates) > 1 {
		return 0, ambiguityError(h, candidates)
	}

	place := completed(h.Place, nil)
	if len(candidates) == 1 {
		place = candidates[0]
	}
	if isAbroad(h.Place, p.groupsIn(regionOf(place))) {
		err := h.Errorf("the zone %q of %s seems to belong to another region than %s", *h.Place.Zone, addressOf(h.Endpoint), regionOf(place))
		return 0, hint.With(err, "give the list a region column")
	}
	group := hostfield.NewGroup(place.GetLocality(), place.GetPriority(), models...)

	if h.LocalityWeight == nil {
		weight, isAmbiguous := p.weightOfNewLocality(group.GetPriority())
		if isAmbiguous {
			err := h.Errorf("%s needs a new locality (%s), whose weight is ambiguous because the others have different weights",
				addressOf(h.Endpoint), canonical.Group(group))
			return 0, hint.With(err, "give the list a locality_weight column")
		}
		group.LoadBalancingWeight = weight
	}
	p.groups = append(p.groups, group)
	return len(p.groups) - 1, nil
}

func ambiguityError(h *hostlist.Host, candidates []*endpointv3.LocalityLbEndpoints) error {
	column := "priority"
	for _, g := range candidates {
		switch a, b := g.GetLocality(), candidates[0].GetLocality(); {
		case a.GetZone() != b.GetZone():
			column = "zone"
		case column != "priority":
		case a.GetRegion() != b.GetRegion():
			column = "region"
		case a.GetSubZone() != b.GetSubZone():
			column = "sub_zone"
		}
	}
	places := grouping.Map(candidates, func(g *endpointv3.LocalityLbEndpoints) string { return "(" + canonical.Group(g) + ")" })
	err := h.Errorf("the locality of %s is ambiguous; it could be any of %s", addressOf(h.Endpoint), phrase.List(places, phrase.Many))
	return hint.With(err, fmt.Sprintf("give the list a %s column", column))
}

// weighLocality applies the locality weight that the list gives with a host.
func (p *syncPlan) weighLocality(g int, h *hostlist.Host) error {
	if h.LocalityWeight == nil {
		return nil
	}
	weight := *h.LocalityWeight
	if earlier, ok := p.listedWeights[g]; ok && earlier != weight {
		return h.Errorf("%s gives its locality the weight %d, but an earlier host gave it %d", addressOf(h.Endpoint), weight, earlier)
	}
	p.listedWeights[g] = weight
	if p.groups[g].GetLoadBalancingWeight().GetValue() != weight {
		p.groups[g] = envoyapi.ShallowCopy(p.groups[g])
		p.groups[g].LoadBalancingWeight = wrapperspb.UInt32(weight)
	}
	return nil
}
