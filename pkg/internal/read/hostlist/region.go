package hostlist

import (
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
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
		if isNamedAfter(zone, region) && len(region) > len(longest) {
			longest = region
		}
	}
	return longest
}

// isNamedAfter is true for us-east-1a and us-east-1, but not for europe-west10-a and europe-west1, or eastus2-1 and eastus.
func isNamedAfter(zone, region string) bool {
	rest, hasPrefix := strings.CutPrefix(zone, region)
	if region == "" || !hasPrefix {
		return false
	}

	const digits = "0123456789"
	continuesWithDigit := strings.TrimLeft(rest, digits) != rest
	endsInDigit := strings.TrimRight(region, digits) != region
	namesLongerRegion := continuesWithDigit && (endsInDigit || strings.Contains(rest, "-"))
	return !namesLongerRegion
}
