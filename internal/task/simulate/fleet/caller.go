package fleet

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func equallyBusy() diag.Note {
	return diag.Note{Code: "equal-callers", Needs: diag.NeedsCallers, Text: "each healthy endpoint of the local cluster is assumed to send the same number of requests"}
}

// Caller stands for the proxies in one locality. Weight is proportional to the requests that they send.
type Caller struct {
	Locality simulate.LocalityID
	Weight   float64
}

// maxWeight keeps sums of weights finite.
const maxWeight = 1e15

// ParseCaller parses LOCALITY=WEIGHT.
func ParseCaller(text string) (Caller, error) {
	locality, value, ok := canonical.CutLocality(text)
	if !ok {
		return Caller{}, errors.New("must have the form LOCALITY=WEIGHT")
	}
	if strings.Contains(value, "=") {
		return Caller{}, errors.New("write the locality as REGION/ZONE/SUB_ZONE or zone=ZONE")
	}

	weight, err := strconv.ParseFloat(value, 64)
	if err != nil || !(weight > 0 && weight <= maxWeight) {
		return Caller{}, fmt.Errorf("weight %q is not a positive number up to %g", value, maxWeight)
	}
	return Caller{ParseLocality(locality), weight}, nil
}

// ParseLocality parses REGION/ZONE/SUB_ZONE, whose trailing parts may be omitted, or zone=ZONE. Resolve completes the result.
func ParseLocality(text string) simulate.LocalityID {
	return simulate.LocalityOf(canonical.ParseLocalityArgument(text))
}

// Localities is the set of localities that occur in the input.
type Localities map[simulate.LocalityID]bool

// Add adds the localities of a resource's endpoints and of its node.
func (known Localities) Add(r *eds.Resource) {
	known.addAssignment(r.Assignment)
	if node, ok := NodeLocality(r); ok {
		known[node] = true
	}
}

// AddLocalCluster adds the localities of a subject's local cluster.
func (known Localities) AddLocalCluster(s scenario.Subject) { known.addAssignment(s.LocalCluster()) }

// AddRelated adds the localities of a subject's local cluster and, for an aggregate cluster, those of its members.
func (known Localities) AddRelated(s scenario.Subject) {
	known.AddLocalCluster(s)
	if s.Resource == nil || !simulate.WithoutEndpoints(s.Resource) {
		return
	}
	o := *s.Options
	o.Changes, o.Requests = nil, 0
	if r, err := s.Simulate(&o); err == nil { // the real run reports the error
		for i := range r.Endpoints {
			known[r.Endpoints[i].Locality] = true
		}
	}
}

func (known Localities) addAssignment(cla *endpointv3.ClusterLoadAssignment) {
	for _, group := range cla.GetEndpoints() {
		known[simulate.LocalityOf(group.GetLocality())] = true
	}
}

// HasRegion reports whether any of the localities is in a region.
func (known Localities) HasRegion(region string) bool {
	for l := range known {
		if l.Region == region {
			return true
		}
	}
	return false
}

// Resolve expands zone=ZONE, or the bare name of a zone, to the locality that has this zone.
func (known Localities) Resolve(l simulate.LocalityID) (simulate.LocalityID, error) {
	zone, literal := canonical.OpenZone(phrase.Place(l))
	l = simulate.LocalityID(literal)
	if known[l] || zone == "" {
		return l, nil
	}

	resolved := l
	var matches []string
	for candidate := range known {
		inSubZone := l.SubZone == "" || l.SubZone == candidate.SubZone
		if candidate.Zone == zone && inSubZone {
			resolved, matches = candidate, append(matches, phrase.Place(candidate).String())
		}
	}
	if len(matches) > 1 {
		slices.Sort(matches)
		return l, hint.Errorf("zone %q is ambiguous; use one of %s", zone, strings.Join(matches, ", "))
	}
	return resolved, nil
}

// NodeLocality returns the locality of the proxy that a resource, which may be nil, belongs to.
func NodeLocality(r *eds.Resource) (simulate.LocalityID, bool) {
	b := scenario.Subject{Resource: r}.Bootstrap()
	if b == nil {
		return simulate.LocalityID{}, false
	}
	id := simulate.LocalityOf(b.NodeLocality)
	return id, id != simulate.LocalityID{}
}

// localCallers counts the proxies per locality as zone-aware routing does: the healthy hosts in priority 0.
func localCallers(s scenario.Subject) []Caller {
	var callers []Caller
	for _, group := range s.LocalCluster().GetEndpoints() {
		hosts := 0
		for _, e := range group.GetLbEndpoints() {
			if health := e.GetHealthStatus(); health == corev3.HealthStatus_UNKNOWN || health == corev3.HealthStatus_HEALTHY {
				hosts += max(1, len(s.Options.Resolve[e.GetEndpoint().GetAddress().GetSocketAddress().GetAddress()]))
			}
		}
		if hosts == 0 || group.GetPriority() != 0 {
			continue
		}
		id := simulate.LocalityOf(group.GetLocality())
		i := slices.IndexFunc(callers, func(c Caller) bool { return c.Locality == id })
		if i < 0 {
			i, callers = len(callers), append(callers, Caller{Locality: id})
		}
		callers[i].Weight += float64(hosts)
	}
	return callers
}

// lacksLocalCluster reports whether the configuration asks for zone-aware routing but the local cluster is unknown.
func lacksLocalCluster(s scenario.Subject) bool {
	if s.Client != diag.Envoy || s.Resource == nil || s.LocalCluster() != nil {
		return false
	}
	if b := s.Bootstrap(); b != nil {
		return b.LocalClusterName != ""
	}
	if s.Resource.Cluster == nil {
		return false
	}
	balancing := policy.ForEnvoy(s.Resource.Cluster.Message, s.Options.EnvoyVersion)
	return balancing.Picker().ZoneAware.Path != nil
}

// proportionalCluster returns a local cluster whose hosts are distributed like the callers' weights.
func proportionalCluster(members []member) *endpointv3.ClusterLoadAssignment {
	const resolution = 10_000 // Envoy compares localities in units of 1/10,000
	scale, total := 1.0, totalWeight(members)
	if total > resolution || slices.ContainsFunc(members, func(m member) bool { return m.Weight != math.Trunc(m.Weight) }) {
		scale = total / resolution
	}
	cla := &endpointv3.ClusterLoadAssignment{}
	for i, m := range members {
		group := &endpointv3.LocalityLbEndpoints{Locality: m.Locality.Message()}
		for j := range int(max(1, min(math.Round(m.Weight/scale), resolution))) {
			address := &corev3.Address{Address: &corev3.Address_Pipe{Pipe: &corev3.Pipe{Path: fmt.Sprintf("caller-%d-%d", i, j)}}}
			group.LbEndpoints = append(group.LbEndpoints, &endpointv3.LbEndpoint{
				HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: address}},
			})
		}
		cla.Endpoints = append(cla.Endpoints, group)
	}
	return cla
}
