package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// place returns the zone or the region of a locality.
func (d Domain) place(l simulate.LocalityID) simulate.LocalityID {
	l.SubZone = ""
	if d == Region {
		l.Zone = ""
	}
	return l
}

// placeShapes describes each zone or region by all that the client can see of it, so that places with the same shape can
// be swapped without changing anything. It returns nil if the result does not show enough for that.
func (d Domain) placeShapes(s Subject, r *simulate.Result) map[simulate.LocalityID]string {
	aggregated := slices.ContainsFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Aggregate != "" })
	if !isSymmetric(r) || r.Fleet != nil || aggregated || len(s.Options.Resolve) > 0 {
		return nil
	}

	facts := map[simulate.LocalityID][]byte{}
	describe := func(l simulate.LocalityID, values ...any) {
		place := d.place(l)
		facts[place] = fmt.Appendf(facts[place], "%q %q %v\n", strings.TrimPrefix(l.Zone, place.Zone), l.SubZone, values)
	}

	listed := map[host]bool{}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		group, definition := r.Definition(e)
		if listed[hostOf(group, definition)] {
			return nil
		}
		listed[hostOf(group, definition)] = true
		describe(simulate.LocalityOf(group.GetLocality()), group.GetLoadBalancingWeight().GetValue(), e.Health, classOf(r, e))
	}

	// Zone-aware routing also sees the proxy and its peers.
	node, local := s.NodeLocality(), s.LocalCluster()
	if node != nil {
		describe(simulate.LocalityOf(node), "node")
	}
	for _, group := range local.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			describe(simulate.LocalityOf(group.GetLocality()), "peer", listed[hostOf(group, e)], group.GetPriority(), e.GetHealthStatus(), e.GetLoadBalancingWeight().GetValue())
			listed[hostOf(group, e)] = true
		}
	}

	shapes := make(map[simulate.LocalityID]string, len(facts))
	for place, text := range facts {
		shapes[place] = string(text)
	}
	return shapes
}

// findModels gives a fault a model if an earlier one is the same fault in a place of the same shape. The model is the
// second of its kind: the first place then survives in both, and wins any tie for the hottest host.
func (d Domain) findModels(faults []fault, s Subject, r *simulate.Result) {
	if d == Priority || len(faults) < 3 {
		return
	}
	type kind struct {
		shape int
		class endpointClass
	}
	shapes, numbers := map[simulate.LocalityID]int{}, map[string]int{}
	for place, shape := range d.placeShapes(s, r) {
		if numbers[shape] == 0 {
			numbers[shape] = len(numbers) + 1
		}
		shapes[place] = numbers[shape]
	}
	earlier := map[kind][]*fault{}
	for i := range faults {
		f := &faults[i]
		k := kind{shape: shapes[d.place(f.member.Locality)]}
		if d == Endpoint {
			k.class = classOf(r, f.member)
			k.class.locality.SubZone = f.member.Locality.SubZone
		}
		if same := earlier[k]; k.shape > 0 && len(same) == 2 {
			f.model = same[1]
		} else {
			earlier[k] = append(same, f)
		}
	}
}
