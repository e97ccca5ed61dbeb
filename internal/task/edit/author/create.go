package author

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
)

// Creation is what an assignment is made of.
type Creation struct {
	Name            string
	Endpoints       []*EndpointSpec
	Drops           []DropSetting
	Overprovision   *uint32 // percent; nil: not set
	LocalityWeights []LocalityWeight
}

// LocalityWeight is the weight of the localities at a place; of all of them when the place is empty.
type LocalityWeight struct {
	Place  Place
	Weight uint32 // 0: the number of endpoints of the locality
	text   string
	// region is the other reading of a bare name, which applies if no zone has that name.
	region *Place
}

// autoWeight makes the weight of a locality the number of its endpoints.
const autoWeight = "auto"

// ParseLocalityWeight reads "ZONE=N", "zone=ZONE=N", "REGION/ZONE/SUB_ZONE=N", "ZONE=auto" and "auto", which is for all localities.
// A name that no zone has stands for the locality with only that region.
func ParseLocalityWeight(text string) (LocalityWeight, error) {
	w := LocalityWeight{text: text}
	if text == autoWeight {
		return w, nil
	}
	locality, value, ok := canonical.CutLocality(text)
	if !ok {
		return w, errors.New("must have the form ZONE=WEIGHT, REGION/ZONE/SUB_ZONE=WEIGHT or auto")
	}
	if value != autoWeight {
		n, err := strconv.ParseUint(value, 10, 32)
		if err != nil || n == 0 {
			return w, fmt.Errorf("weight %q must be a whole number from 1 to 4294967295, or auto", value)
		}
		w.Weight = uint32(n)
	}

	var err error
	switch {
	case strings.Contains(locality, "="):
		w.Place, err = ParsePlace(locality)
	case strings.Count(locality, "/") > 2: // as in the regions of Envoy Gateway
		w.Place.Region = &locality
	case strings.Contains(locality, "/"):
		_, err = w.Place.set("locality", locality)
	default:
		w.Place.Zone = &locality
		w.region = &Place{Region: &locality, Zone: new(""), SubZone: new("")}
	}
	return w, err
}

// Create makes an assignment: a locality for each place that the endpoints name, by priority, else in the order in which
// they come. An endpoint without a place belongs to the locality without a name at priority 0.
func Create(c *Creation) (*endpointv3.ClusterLoadAssignment, error) {
	out := &endpointv3.ClusterLoadAssignment{ClusterName: c.Name}
	at := map[canonical.GroupKey]*endpointv3.LocalityLbEndpoints{}
	for _, spec := range c.Endpoints {
		where := spec.Place.from(canonical.GroupKey{})
		group := at[where]
		if group == nil {
			group = newGroup(where)
			at[where] = group
			out.Endpoints = append(out.Endpoints, group)
		}
		if err := setLocalityWeight(group, spec); err != nil {
			return nil, err
		}
		group.LbEndpoints = append(group.LbEndpoints, spec.Endpoint)
	}
	slices.SortStableFunc(out.Endpoints, func(a, b *endpointv3.LocalityLbEndpoints) int {
		return int(int64(a.GetPriority()) - int64(b.GetPriority()))
	})
	if err := weighLocalities(out, c.LocalityWeights); err != nil {
		return nil, err
	}
	return out, setPolicyOf(out, c)
}

// setLocalityWeight takes the weight that an endpoint names for its locality.
func setLocalityWeight(group *endpointv3.LocalityLbEndpoints, spec *EndpointSpec) error {
	if spec.LocalityWeight == nil {
		return nil
	}
	if old := group.GetLoadBalancingWeight(); old != nil && old.GetValue() != *spec.LocalityWeight {
		return fmt.Errorf("endpoint %s gives its locality (%s) the weight %d, but an earlier endpoint gave it %d", addressOf(spec.Endpoint), canonical.Group(group), *spec.LocalityWeight, old.GetValue())
	}
	group.LoadBalancingWeight = wrapperspb.UInt32(*spec.LocalityWeight)
	return nil
}

func weighLocalities(cla *endpointv3.ClusterLoadAssignment, weights []LocalityWeight) error {
	for _, w := range weights {
		if w.region != nil && !slices.ContainsFunc(cla.GetEndpoints(), w.Place.matches) {
			w.Place = *w.region
		}

		found := false
		for _, g := range cla.GetEndpoints() {
			if !w.Place.matches(g) {
				continue
			}
			found = true
			n := w.Weight
			if n == 0 {
				n = uint32(len(g.GetLbEndpoints())) //nolint:gosec // a file has fewer
			}
			g.LoadBalancingWeight = wrapperspb.UInt32(n)
		}
		if !found {
			var have []string
			for _, g := range cla.GetEndpoints() {
				have = append(have, canonical.Group(g))
			}
			return hint.Errorf("locality weight %q: no endpoint has that locality; available: %s", w.text, strings.Join(have, "; "))
		}
	}
	return nil
}

func setPolicyOf(cla *endpointv3.ClusterLoadAssignment, c *Creation) error {
	policy := &endpointv3.ClusterLoadAssignment_Policy{}
	for _, d := range c.Drops {
		if d.Percent == nil {
			return fmt.Errorf("drop %q: none is only valid when editing", d.Category)
		}
		policy.DropOverloads = append(policy.DropOverloads, &endpointv3.ClusterLoadAssignment_Policy_DropOverload{Category: d.Category, DropPercentage: d.Percent})
	}
	if c.Overprovision != nil {
		policy.OverprovisioningFactor = wrapperspb.UInt32(*c.Overprovision)
	}
	if len(policy.DropOverloads) > 0 || policy.OverprovisioningFactor != nil {
		cla.Policy = policy
	}
	return nil
}
