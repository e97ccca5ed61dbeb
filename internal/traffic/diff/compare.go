package diff

import (
	"cmp"
	"slices"
	"strconv"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// comparison collects changes: of the assignment first, then of localities, then of endpoints.
type comparison struct {
	changes  []Change
	was, now []located
	// dumped: one side is what a running Envoy shows, who writes defaults down and leaves some fields out; coarse: its DRAINING
	// endpoints are UNHEALTHY.
	dumped, coarse bool
	// redacted has metadata without secrets by its JSON, because thousands of endpoints can have the same.
	redacted map[string]string
}

func (c *comparison) add(change Change) { c.changes = append(c.changes, change) }

func (c *comparison) compare(p Pair) {
	// istioctl's table has the name of the cluster, which need not be that of the assignment.
	if p.Old.Name != p.New.Name && p.Old.Shows().Has(eds.ShowsPlacement) == p.New.Shows().Has(eds.ShowsPlacement) {
		c.add(Change{Kind: Renamed, Old: p.Old.Name, New: p.New.Name})
	}
	c.dumped = p.Old.Reported() != p.New.Reported() || structure(p.Old) != structure(p.New) || asConfigured(p.Old) != asConfigured(p.New)
	c.coarse = !(p.Old.Shows() & p.New.Shows()).Has(eds.ShowsDraining)

	p = fillUnknowns(p)
	c.policy(p.Old.Assignment.GetPolicy(), p.New.Assignment.GetPolicy())
	c.cluster(p)
	c.localities(p.Old.Assignment, p.New.Assignment)
	c.endpoints(p)
}

// asConfigured reports whether a resource of a config dump has at most its cluster's load_assignment, whose defaults Envoy has not
// spelled out. That is all that a dump without include_eds has.
func asConfigured(r *eds.Resource) bool {
	if r.Shape != eds.ShapeConfigDump || r.Cluster == nil {
		return false
	}
	inline := r.Cluster.Message.GetLoadAssignment() // a DNS cluster keeps it beside the endpoints that Envoy has rebuilt
	return r.Kind() == eds.KindCluster || inline != nil && proto.Equal(inline.GetPolicy(), r.Assignment.GetPolicy())
}

// place is a locality at a priority, which is how localities are told apart.
type place struct {
	priority uint32
	locality simulate.LocalityID
}

func placeOf(g *endpointv3.LocalityLbEndpoints) place {
	l := g.GetLocality()
	return place{g.GetPriority(), simulate.LocalityOf(l)}
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.priority, q.priority), cmp.Compare(p.locality.Region, q.locality.Region),
		cmp.Compare(p.locality.Zone, q.locality.Zone), cmp.Compare(p.locality.SubZone, q.locality.SubZone))
}

// String is the place as a reader names it.
func (p place) String() string {
	return "priority " + strconv.FormatUint(uint64(p.priority), 10) + ", locality " + p.locality.String()
}

func (p place) change(kind Kind) Change {
	return Change{Kind: kind, Priority: &p.priority, Locality: &p.locality}
}

func countsHosts(g *endpointv3.LocalityLbEndpoints) bool {
	return int(g.GetLoadBalancingWeight().GetValue()) == len(g.GetLbEndpoints())
}

// localities compares what is said about localities that are on both sides; that one is new or gone shows in its
// endpoints. Of a locality that is written more than once the last weight counts, as for Envoy.
func (c *comparison) localities(before, after *endpointv3.ClusterLoadAssignment) {
	was := c.byPlace(before)
	now := c.byPlace(after)
	places := make([]place, 0, len(now))
	for p := range now {
		if was[p] != nil {
			places = append(places, p)
		}
	}
	slices.SortFunc(places, place.compare)
	for _, p := range places {
		report := func(kind Kind, field, old, new string) {
			change := p.change(kind)
			change.Field, change.Old, change.New, change.OldPath, change.NewPath = field, old, new, was[p].path, now[p].path
			change.CountsHosts = kind == LocalityWeight && countsHosts(was[p].last) && countsHosts(now[p].last)
			c.add(change)
		}
		if o, n := was[p].weight, now[p].weight; o != n {
			report(LocalityWeight, "", o, n)
		}
		if c.dumped {
			continue // the remaining fields are not in a dump
		}
		if o, n := jsonText(was[p].last.GetLedsClusterLocalityConfig()), jsonText(now[p].last.GetLedsClusterLocalityConfig()); o != n {
			report(Locality, "leds_cluster_locality_config", o, n)
		}
		if !sameMetadata(was[p].last.GetMetadata(), now[p].last.GetMetadata()) {
			report(Locality, "metadata", "", "")
		}
		if o, n := was[p].last.GetProximity().GetValue(), now[p].last.GetProximity().GetValue(); o != n {
			report(Locality, "proximity", strconv.FormatUint(uint64(o), 10), strconv.FormatUint(uint64(n), 10))
		}
	}
}

type localityGroup struct {
	weight string // empty when unset
	last   *endpointv3.LocalityLbEndpoints
	path   string
}

func (c *comparison) byPlace(cla *endpointv3.ClusterLoadAssignment) map[place]*localityGroup {
	out := map[place]*localityGroup{}
	for i, g := range cla.GetEndpoints() {
		p := placeOf(g)
		if out[p] == nil {
			out[p] = &localityGroup{}
		}
		out[p].last, out[p].path = g, "endpoints["+strconv.Itoa(i)+"]"
		if g.GetLoadBalancingWeight() != nil && (g.Locality != nil || !c.dumped) { // without a locality Envoy takes no weight
			out[p].weight = strconv.FormatUint(uint64(g.GetLoadBalancingWeight().GetValue()), 10)
		}
	}
	return out
}
