package author

import (
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/cmdline"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/selector"
)

// namesOnlyZone reports whether a place has a zone and leaves its region open.
func (p Place) namesOnlyZone() bool { return p.Region == nil && p.Zone != nil && *p.Zone != "" }

// destinationsOf returns where the selected endpoints of each group go.
//
// The hosts of a region leave it together or not at all. If they stay, the first step of a move gives that region the zone,
// so the second step comes to the same answer.
func destinationsOf(cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref, to Place) map[int]canonical.GroupKey {
	destinations := map[int]canonical.GroupKey{}
	keepsHosts := map[string]bool{} // by region
	for g := range byGroup(refs) {
		from := canonical.KeyOf(cla.Endpoints[g])
		destinations[g] = to.from(from)
		if !isNamedAfter(from.Place.Zone, from.Place.Region) {
			keepsHosts[from.Place.Region] = true
		}
	}
	if !to.namesOnlyZone() {
		return destinations
	}

	for _, place := range placesInZone(cla, *to.Zone) {
		keepsHosts[place.Region] = true
	}
	region := regionOfZone(cla, *to.Zone)
	for g, dest := range destinations {
		if region != "" && !keepsHosts[dest.Place.Region] {
			dest.Place.Region = region
			destinations[g] = dest
		}
	}
	return destinations
}

// regionOfZone returns the longest region of an assignment that a zone is named after, or "".
func regionOfZone(cla *endpointv3.ClusterLoadAssignment, zone string) (longest string) {
	for _, group := range cla.GetEndpoints() {
		if region := group.GetLocality().GetRegion(); isNamedAfter(zone, region) && len(region) > len(longest) {
			longest = region
		}
	}
	return longest
}

// isNamedAfter is true for us-east-1a and us-east-1, but not for europe-west10-a and europe-west1.
func isNamedAfter(zone, region string) bool {
	const digits = "0123456789"
	rest, hasPrefix := strings.CutPrefix(zone, region)
	splitsNumber := strings.TrimRight(region, digits) != region && strings.TrimLeft(rest, digits) != rest
	return region != "" && hasPrefix && !splitsNumber
}

func placesInZone(cla *endpointv3.ClusterLoadAssignment, zone string) (places []phrase.Place) {
	for _, group := range cla.GetEndpoints() {
		if place := canonical.Place(group.GetLocality()); place.Zone == zone {
			places = append(places, place)
		}
	}
	return places
}

// pointToNamesake adds a note if a move creates a zone whose name only another region has.
func (d *draft) pointToNamesake(created phrase.Place) {
	namesakes := placesInZone(d.old, created.Zone)
	isInRegion := func(p phrase.Place) bool { return p.Region == created.Region }
	if len(namesakes) == 0 || slices.ContainsFunc(namesakes, isInRegion) {
		return
	}

	d.say("zone-namesake", "", "another region also has a zone %q; to join that one, move to %s", created.Zone, cmdline.Quote(asDestination(namesakes[0])))
}

// asDestination spells a locality as move takes it. A path cannot express a part with slashes.
func asDestination(p phrase.Place) string {
	if strings.Contains(p.Region+p.Zone+p.SubZone, "/") {
		return "region=" + p.Region + ",zone=" + p.Zone + ",sub_zone=" + p.SubZone
	}
	return "locality=" + phrase.Locality(p.Region, p.Zone, p.SubZone)
}
