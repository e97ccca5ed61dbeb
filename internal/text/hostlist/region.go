package hostlist

import (
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// RegionOfZone returns the longest region of the groups that a zone is named after, or "". peer is the locality whose region
// the zone would otherwise get. Names count only if the peer is named after its own region, and that region lacks the zone.
func RegionOfZone(groups []*endpointv3.LocalityLbEndpoints, zone string, peer *corev3.Locality) (longest string) {
	if !isNamedAfter(peer.GetZone(), peer.GetRegion()) {
		return ""
	}

	for _, group := range groups {
		region := group.GetLocality().GetRegion()
		if region == peer.GetRegion() && group.GetLocality().GetZone() == zone {
			return region
		}

		isUsualForm := numbersRegion(peer.GetZone(), peer.GetRegion()) || numbersRegion(group.GetLocality().GetZone(), region)
		namesOtherRegion := numbersRegion(zone, region) && !isUsualForm
		if isNamedAfter(zone, region) && !namesOtherRegion && len(region) > len(longest) {
			longest = region
		}
	}
	return longest
}

// NamesOtherRegion reports whether a zone has the form of a peer that is named after its numbered region, but contains the
// name of none of the peers' regions. That holds for eu-west-1a beside us-east-1a, but not for "edge", nor for rack-7 beside eastus-1.
func NamesOtherRegion(peers []*endpointv3.LocalityLbEndpoints, zone string) (isAlike bool) {
	for _, peer := range peers {
		l := peer.GetLocality()
		if zone == l.GetZone() || mentions(zone, l.GetRegion()) {
			return false
		}
		isModel := isNamedAfter(l.GetZone(), l.GetRegion()) && strings.ContainsAny(l.GetRegion(), digits)
		isAlike = isAlike || isModel && formOf(l.GetZone()) == formOf(zone)
	}
	return isAlike
}

var (
	words  = lazy.Regexp(`[a-zA-Z]+(-[a-zA-Z]{2,})*`)
	number = lazy.Regexp(`\d+`)
)

// formOf returns a-0a for both us-east-1a and us-gov-west-1b.
func formOf(zone string) string {
	return number().ReplaceAllString(words().ReplaceAllString(zone, "a"), "0")
}

const digits = "0123456789"

// isNamedAfter is true for us-east-1a and us-east-1, but not for europe-west10-a and europe-west1.
func isNamedAfter(zone, region string) bool {
	rest, hasPrefix := strings.CutPrefix(zone, region)
	splitsNumber := strings.TrimRight(region, digits) != region && strings.TrimLeft(rest, digits) != rest
	return region != "" && hasPrefix && !splitsNumber
}

// mentions is isNamedAfter for any part of a zone, as in aws-us-east-1a.
func mentions(zone, region string) bool {
	at := strings.Index(zone, region)
	return at >= 0 && isNamedAfter(zone[at:], region)
}

// numbersRegion is true for eastus2-1 and eastus. That names another region, unless known zones have that form, like us1-a in us.
func numbersRegion(zone, region string) bool {
	rest := strings.TrimPrefix(zone, region)
	return strings.TrimLeft(rest, digits) != rest && strings.Contains(rest, "-")
}
