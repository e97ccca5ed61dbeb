package canonical

import (
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Locality returns region/zone/sub_zone without the empty parts at the end, such as "eu/a".
func Locality(l *corev3.Locality) string {
	return phrase.Locality(l.GetRegion(), l.GetZone(), l.GetSubZone())
}

// Place returns a locality for text that people read.
func Place(l *corev3.Locality) phrase.Place {
	return phrase.Place{Region: l.GetRegion(), Zone: l.GetZone(), SubZone: l.GetSubZone()}
}

// GroupKey is a locality at a priority. An absent locality and an empty one are the same to Envoy.
type GroupKey struct {
	Place    phrase.Place
	Priority uint32
}

// Placed is a group of endpoints, or the status of a host.
type Placed interface {
	GetLocality() *corev3.Locality
	GetPriority() uint32
}

// KeyOf returns the locality and priority of a group or host.
func KeyOf(p Placed) GroupKey { return GroupKey{Place(p.GetLocality()), p.GetPriority()} }

// Group names a locality at a priority in a message.
func Group(g *endpointv3.LocalityLbEndpoints) string {
	if place := Place(g.GetLocality()); place != (phrase.Place{}) {
		return fmt.Sprintf("locality %s, priority %d", place, g.GetPriority())
	}
	return fmt.Sprintf("no locality, priority %d", g.GetPriority())
}

// ReadableLocality rewrites a value of JSON output for people. The value is empty, a locality, or "priority N, locality L".
func ReadableLocality(value string) string {
	const label = ", locality "
	if priority, path, found := strings.Cut(value, label); found {
		return priority + label + ReadableLocality(path)
	}
	if value == "" {
		return ""
	}
	return Place(ParseLocality(value)).String()
}

// placeTerms matches the selector that a Place prints.
var placeTerms = lazy.Regexp(`^(?:region=([^,=/]*),?)?(?:zone=([^,=/]*),?)?(?:sub_zone=(.*))?$`)

// ParseLocality reads what Locality or a Place prints. Parts that are left off are empty, and further slashes belong to the sub-zone.
func ParseLocality(text string) *corev3.Locality {
	if text == phrase.NoLocality {
		return &corev3.Locality{}
	}
	if terms := placeTerms().FindStringSubmatch(strings.TrimRight(text, "/")); terms != nil {
		return &corev3.Locality{Region: terms[1], Zone: terms[2], SubZone: terms[3]}
	}
	region, rest, _ := strings.Cut(text, "/")
	zone, subZone, _ := strings.Cut(rest, "/")
	return &corev3.Locality{Region: region, Zone: zone, SubZone: strings.TrimSuffix(subZone, "/")}
}
