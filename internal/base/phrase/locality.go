package phrase

import (
	"cmp"
	"strings"
)

// NoLocality is the printed form of a missing or empty locality.
const NoLocality = "-"

// Locality returns region/zone/sub_zone without the empty parts at the end, such as "eu/a". It is here, and not in package
// canonical, so that the load balancers can use it without linking Envoy's API.
func Locality(region, zone, subZone string) string {
	return cmp.Or(strings.TrimRight(region+"/"+zone+"/"+subZone, "/"), NoLocality)
}

// Place is a locality in text for people. The locality types of other packages can be converted to it.
type Place struct{ Region, Zone, SubZone string }

// String returns a path such as "eu/a", or a selector such as "zone=a" if a part of the path would be empty.
func (p Place) String() string {
	skipsRegion := p.Region == "" && p.Zone != ""
	skipsZone := p.Zone == "" && p.SubZone != ""
	if !skipsRegion && !skipsZone {
		return Locality(p.Region, p.Zone, p.SubZone)
	}

	var terms []string
	for _, term := range [][2]string{{"region", p.Region}, {"zone", p.Zone}, {"sub_zone", p.SubZone}} {
		if term[1] != "" {
			terms = append(terms, term[0]+"="+term[1])
		}
	}
	return strings.Join(terms, ",")
}
