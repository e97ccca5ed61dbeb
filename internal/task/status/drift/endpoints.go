package drift

import (
	"cmp"
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// endpointSet is an assignment with its defaults filled in, as a proxy would report it.
type endpointSet struct {
	detail          eds.Detail
	endpoints       []endpoint
	localityWeights map[place]uint32
	policy          *endpointv3.ClusterLoadAssignment_Policy
}

type endpoint struct {
	address  string
	host     *endpointv3.Endpoint
	place    place
	weight   uint32
	metadata *corev3.Metadata
	// health is what EDS sent; effective includes the proxy's health checks and outlier detection.
	health, effective corev3.HealthStatus
	pendingRemoval    bool
}

// isLeaving reports whether the host was drained before it was removed, so that it does no harm while Envoy keeps it.
func (e endpoint) isLeaving() bool {
	return e.pendingRemoval && e.health == corev3.HealthStatus_DRAINING
}

type place struct {
	priority uint32
	simulate.LocalityID
}

func placeOf(priority uint32, l *corev3.Locality) place {
	return place{priority, simulate.LocalityOf(l)}
}

func reportedHealth(h corev3.HealthStatus) corev3.HealthStatus {
	if h == corev3.HealthStatus_TIMEOUT {
		return corev3.HealthStatus_UNHEALTHY
	}
	return cmp.Or(h, corev3.HealthStatus_HEALTHY)
}

// newEndpointSet is for an assignment that is sent to a proxy. It keeps the first endpoint with each address, as Envoy does.
func newEndpointSet(cla *endpointv3.ClusterLoadAssignment, d eds.Detail) *endpointSet {
	set := reportedSet(cla, d)
	seen := map[string]bool{}
	unique := set.endpoints[:0]
	for _, e := range set.endpoints {
		if !seen[e.address] {
			seen[e.address] = true
			unique = append(unique, e)
		}
	}
	set.endpoints = unique
	return set
}

// reportedSet is for the hosts that a proxy reports, which may share an address.
func reportedSet(cla *endpointv3.ClusterLoadAssignment, d eds.Detail) *endpointSet {
	set := &endpointSet{detail: d, localityWeights: map[place]uint32{}, policy: cla.GetPolicy()}
	for _, group := range cla.GetEndpoints() {
		at := placeOf(group.GetPriority(), group.GetLocality())
		if weight := group.GetLoadBalancingWeight(); weight != nil && group.GetLocality() != nil {
			set.localityWeights[at] = weight.GetValue()
		}
		for _, e := range group.GetLbEndpoints() {
			address, health := simulate.EnvoyAddress(e.GetEndpoint().GetAddress()), reportedHealth(e.GetHealthStatus())
			set.endpoints = append(set.endpoints, endpoint{
				address: address, host: e.GetEndpoint(), place: at, weight: max(1, e.GetLoadBalancingWeight().GetValue()),
				metadata: e.GetMetadata(), health: health, effective: health,
			})
		}
	}
	return set
}

// byAddress returns the endpoints with each address, in their order.
func (s *endpointSet) byAddress() map[string][]endpoint {
	out := make(map[string][]endpoint, len(s.endpoints))
	for _, e := range s.endpoints {
		out[e.address] = append(out[e.address], e)
	}
	return out
}

// takeFirst removes and returns the first of the endpoints with an address.
func takeFirst(byAddress map[string][]endpoint, address string) (_ endpoint, found bool) {
	copies := byAddress[address]
	if len(copies) == 0 {
		return endpoint{}, false
	}
	byAddress[address] = copies[1:]
	return copies[0], true
}

// assignment returns the endpoints with their effective health.
func (s *endpointSet) assignment() *endpointv3.ClusterLoadAssignment {
	cla := &endpointv3.ClusterLoadAssignment{Policy: s.policy}
	groups := map[place]*endpointv3.LocalityLbEndpoints{}
	for _, e := range s.endpoints {
		group := groups[e.place]
		if group == nil {
			group = &endpointv3.LocalityLbEndpoints{
				Priority: e.place.priority, Locality: e.place.Message(),
			}
			if weight := s.localityWeights[e.place]; weight > 0 {
				group.LoadBalancingWeight = wrapperspb.UInt32(weight)
			}
			groups[e.place], cla.Endpoints = group, append(cla.Endpoints, group)
		}
		group.LbEndpoints = append(group.LbEndpoints, &endpointv3.LbEndpoint{
			HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: e.host},
			HealthStatus:   e.effective, LoadBalancingWeight: wrapperspb.UInt32(e.weight), Metadata: e.metadata,
		})
	}
	return cla
}

// canonical returns what EDS sent, sorted and reduced to the given detail. Equal content gives equal messages.
func (s *endpointSet) canonical(d eds.Detail) *endpointv3.ClusterLoadAssignment {
	listsOnlyReady := d.Has(eds.ShowsHealth) && !d.Has(eds.ShowsUnready)
	out := &endpointSet{}
	for _, e := range s.endpoints {
		ready := e.health == corev3.HealthStatus_HEALTHY || e.health == corev3.HealthStatus_DEGRADED
		isUnlisted := listsOnlyReady && !ready
		if e.pendingRemoval || isUnlisted {
			continue
		}

		reduced := endpoint{host: &endpointv3.Endpoint{Address: opaqueAddress(e.address)}, address: e.address}
		if d.Has(eds.ShowsHealth) && d.Has(eds.ShowsUnready) {
			reduced.effective = e.health
			if !ready && !d.Has(eds.ShowsDraining) {
				reduced.effective = corev3.HealthStatus_UNHEALTHY
			}
		}
		if d.Has(eds.ShowsPlacement) {
			reduced.place, reduced.weight = e.place, e.weight
		}
		if fields := e.metadata.GetFilterMetadata(); d.Has(eds.ShowsPolicy) && len(fields) > 0 {
			reduced.metadata = &corev3.Metadata{FilterMetadata: fields}
		}
		out.endpoints = append(out.endpoints, reduced)
	}

	slices.SortStableFunc(out.endpoints, func(a, b endpoint) int { return cmp.Compare(a.address, b.address) })
	if d.Has(eds.ShowsPolicy) && len(out.endpoints) > 0 {
		out.localityWeights, out.policy = s.localityWeights, canonicalPolicy(s.policy)
	}
	return out.assignment()
}

// opaqueAddress carries only the text by which Envoy identifies a host, so that spellings of an IPv6 address, and fields
// that Envoy does not report, make no difference.
func opaqueAddress(text string) *corev3.Address {
	return &corev3.Address{Address: &corev3.Address_Pipe{Pipe: &corev3.Pipe{Path: text}}}
}

// canonicalPolicy keeps the two settings that a config dump shows. Envoy stores the drop rate as a float32, so the last
// digits that it reports are unreliable.
func canonicalPolicy(p *endpointv3.ClusterLoadAssignment_Policy) *endpointv3.ClusterLoadAssignment_Policy {
	const defaultOverprovisioning = 140
	out := &endpointv3.ClusterLoadAssignment_Policy{
		OverprovisioningFactor: wrapperspb.UInt32(cmp.Or(p.GetOverprovisioningFactor().GetValue(), defaultOverprovisioning)),
	}
	for _, drop := range p.GetDropOverloads() {
		if parts := dropParts(drop); parts > 0 {
			out.DropOverloads = append(out.DropOverloads, &endpointv3.ClusterLoadAssignment_Policy_DropOverload{
				Category:       "drop",
				DropPercentage: &typev3.FractionalPercent{Numerator: parts, Denominator: typev3.FractionalPercent_TEN_THOUSAND},
			})
		}
	}
	return out
}

// dropParts returns the rate of a drop in parts per ten thousand.
func dropParts(drop *endpointv3.ClusterLoadAssignment_Policy_DropOverload) uint32 {
	rate := float64(drop.GetDropPercentage().GetNumerator()) / float64(canonical.Denominator(drop.GetDropPercentage().GetDenominator()))
	return uint32(math.Round(min(rate, 1) * 1e4))
}
