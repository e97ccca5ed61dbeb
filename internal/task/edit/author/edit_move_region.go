package author

import (
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostlist"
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
	for g := range byGroup(refs) {
		destinations[g] = to.from(canonical.KeyOf(cla.Endpoints[g]))
	}
	if !to.namesOnlyZone() {
		return destinations
	}

	regions := map[int]string{}
	keepsHosts := map[string]bool{} // by region
	for g, dest := range destinations {
		regions[g] = hostlist.RegionOfZone(cla.Endpoints, *to.Zone, cla.Endpoints[g].GetLocality())
		if regions[g] == "" {
			keepsHosts[dest.Place.Region] = true
		}
	}
	for g, dest := range destinations {
		if !keepsHosts[dest.Place.Region] {
			dest.Place.Region = regions[g]
			destinations[g] = dest
		}
	}
	return destinations
}

// ForeignZoneError says that a move would put a zone into a region that it does not seem to belong to.
type ForeignZoneError struct{ Place phrase.Place }

func (e *ForeignZoneError) Error() string {
	return fmt.Sprintf("the zone %q seems to belong to another region than %s", e.Place.Zone, e.Place.Region)
}

func checkRegion(cla *endpointv3.ClusterLoadAssignment, place phrase.Place) error {
	isElsewhere := func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLocality().GetRegion() != place.Region }
	if !hostlist.NamesOtherRegion(slices.DeleteFunc(slices.Clone(cla.GetEndpoints()), isElsewhere), place.Zone) {
		return nil
	}
	return hint.With(&ForeignZoneError{place}, "give its region too, as in "+cmdline.Quote("region=REGION,zone="+place.Zone))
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
