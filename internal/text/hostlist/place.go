package hostlist

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"golang.org/x/text/unicode/norm"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
)

// Place is a locality at a priority. A nil field was not given.
type Place struct {
	Region, Zone, SubZone *string
	Priority              *uint32
}

// Set gives the place a region, zone, sub_zone, locality or priority. known is false for any other key.
func (p *Place) Set(key, value string) (known bool, err error) {
	switch key {
	case "region":
		p.Region = &value
	case "zone":
		p.Zone = &value
	case "sub_zone":
		p.SubZone = &value
	case "locality":
		if strings.Count(value, "/") > 2 {
			return true, hint.Errorf("locality %q must have the form region/zone/sub_zone; for a region with slashes, write region=%[1]s", value)
		}
		l := canonical.ParseLocality(value)
		p.Region, p.Zone, p.SubZone = &l.Region, &l.Zone, &l.SubZone
	case "priority":
		n, err := strconv.ParseUint(value, 10, 32)
		if err != nil {
			return true, fmt.Errorf("priority %q must be a whole number (0 is the highest)", value)
		}
		p.Priority = new(uint32(n))
	default:
		return false, nil
	}
	return true, nil
}

// unifySpellings gives names that differ only in their Unicode composition the spelling of the first.
func unifySpellings(hosts []*Host) {
	first := map[string]string{}
	for _, h := range hosts {
		for _, name := range []*string{h.Place.Region, h.Place.Zone, h.Place.SubZone} {
			if name != nil {
				composed := norm.NFC.String(*name)
				first[composed] = cmp.Or(first[composed], *name)
				*name = first[composed]
			}
		}
	}
}

// Matches reports whether a group agrees with every field that was given, apart from its Unicode composition.
func (p *Place) Matches(g *endpointv3.LocalityLbEndpoints) bool {
	l := g.GetLocality()
	same := func(want *string, got string) bool {
		return want == nil || norm.NFC.String(*want) == norm.NFC.String(got)
	}
	sameLocality := same(p.Region, l.GetRegion()) && same(p.Zone, l.GetZone()) && same(p.SubZone, l.GetSubZone())
	samePriority := p.Priority == nil || *p.Priority == g.GetPriority()
	return sameLocality && samePriority
}
