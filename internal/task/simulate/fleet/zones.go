package fleet

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// zoneTraffic accumulates the traffic between zones. The zero value is empty.
type zoneTraffic struct {
	callers []simulate.Caller
	flows   map[[2]simulate.LocalityID]float64 // by source and destination
	// unplaced is set if requests come from or go to a locality with neither region nor zone.
	unplaced bool
	remote   []string // callers with no endpoint in their zone
}

// zoneOf leaves out the sub-zone, because traffic between the sub-zones of one zone does not cross zones.
func zoneOf(l simulate.LocalityID) simulate.LocalityID {
	l.SubZone = ""
	return l
}

// add records the result of the callers in a locality, who send the given fraction of all requests.
func (z *zoneTraffic) add(locality simulate.LocalityID, r *simulate.Result, fraction float64) {
	if z.flows == nil {
		z.flows = map[[2]simulate.LocalityID]float64{}
	}
	caller := simulate.Caller{Locality: locality, File: r.File, Share: fraction, ZoneAware: r.ZoneAware}
	from, hasOwnZone := zoneOf(locality), false
	for _, p := range r.Priorities {
		for _, l := range p.Localities {
			to := zoneOf(l.LocalityID)
			hasOwnZone = hasOwnZone || to == from
			if l.Share == 0 {
				continue
			}
			z.flows[[2]simulate.LocalityID{from, to}] += fraction * l.Share
			if unset := (simulate.LocalityID{}); from == unset || to == unset {
				z.unplaced = true
			} else if to != from {
				caller.CrossZone = min(caller.CrossZone+l.Share, 1)
			}
		}
	}
	if !hasOwnZone && caller.CrossZone > 0 {
		z.remote = append(z.remote, phrase.Place(locality).String())
	}
	z.callers = append(z.callers, caller)
}

func (z *zoneTraffic) summary() *simulate.Fleet {
	f := &simulate.Fleet{Callers: z.callers, Matrix: []simulate.ZoneFlow{}}
	for _, c := range z.callers {
		f.CrossZone = min(f.CrossZone+c.Share*c.CrossZone, 1)
	}
	for zones, share := range z.flows {
		f.Matrix = append(f.Matrix, simulate.ZoneFlow{From: zones[0], To: zones[1], Share: min(share, 1)})
	}
	compare := func(a, b simulate.LocalityID) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Zone, b.Zone))
	}
	slices.SortFunc(f.Matrix, func(a, b simulate.ZoneFlow) int { return cmp.Or(compare(a.From, b.From), compare(a.To, b.To)) })
	return f
}

func (z *zoneTraffic) notes() diag.Notes {
	var notes diag.Notes
	if z.unplaced {
		notes.Add(diag.Note{Code: "cross-zone", Text: "requests from callers or to endpoints without a locality are not counted as cross-zone"})
	}
	if len(z.remote) > 0 {
		notes.Add(diag.Note{Code: "cross-zone", Text: "no endpoint is in the same region and zone as these callers: " + strings.Join(z.remote, ", ")})
	}
	return notes
}
