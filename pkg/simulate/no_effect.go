package simulate

import (
	"cmp"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/custombuild"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/lb/envoy"
)

// noteIneffective lists the settings that look as if they shaped the result, but have no effect on it.
func (s *run) noteIneffective() {
	r := s.result
	if len(r.Endpoints) == 0 {
		return
	}
	config := eds.EnvoyPolicy(s.cluster(), s.version())
	if s.client == diag.GRPC {
		config = eds.GRPCPolicy(cmp.Or(s.arrival.aggregate, s.cluster()))
	}
	if reason := s.whyLocalityWeightsIgnored(&config); reason != "" {
		r.note("weights-ignored", "the locality weights have no effect, because %s", reason)
	}
	if s.ignoresEndpointWeights(&config) {
		r.note("weights-ignored", "the endpoint weights have no effect, because %s ignores them", s.pickerName(&config))
	}
	if s.lacksHashPolicy() {
		const text = "no route to this cluster has a hash_policy, so each request gets a random hash and no key is tied to an endpoint"
		r.note("hash-ineffective", "%s", cmp.Or(s.arrival.HashNote, text))
	}
	if s.ignoresHashPolicy() {
		r.note("hash-ineffective", "a route's hash_policy has no effect on the choice of a host, because %s uses no hash", s.pickerName(&config))
	}
	if len(s.o.HashKeys) > 0 && r.pick == nil {
		r.note("no-effect", "hash keys have no effect because the policy does not use a request hash")
	}
}

// noteIneffectiveInEnvoy continues the list with what depends on the input of Envoy's model.
func (s *run) noteIneffectiveInEnvoy(in *envoy.Input, config *eds.PolicyConfig) {
	if config.Has("load_aware_locality") && hashes(in) {
		s.result.note("no-effect", "load_aware_locality has no effect here: Envoy applies %s to the whole cluster", in.Policy.Name)
	}
	if len(s.o.MetadataMatch) > 0 && in.Policy.Subset == nil && in.Policy.Inside == nil {
		s.result.note("no-effect", "metadata_match has no effect because the cluster has no subsets")
	}
	if s.o.setsAge() && in.Policy.SlowStart.WindowMillis > 0 && agedHostIsAlone(in) {
		scope := "priority"
		if in.Policy.LocalityWeighted {
			scope = "locality"
		}
		s.result.note("no-effect", "slow start has no effect on a host that is alone in its %s", scope)
	}
}

func (s *run) pickerName(config *eds.PolicyConfig) string {
	if s.client == diag.GRPC {
		return "gRPC's " + config.Picker().Name
	}
	return "the policy " + config.Picker().Name
}

// whyLocalityWeightsIgnored returns "" if the weights count, are equal, or have a note of their own.
func (s *run) whyLocalityWeightsIgnored(config *eds.PolicyConfig) string {
	weights := priorityWeights{}
	differ := false
	located := false
	for _, g := range s.assignment().GetEndpoints() {
		if len(g.GetLbEndpoints()) > 0 {
			differ = weights.differs(g.GetPriority(), g.GetLoadBalancingWeight().GetValue()) || differ
			located = located || g.GetLocality() != nil
		}
	}
	subset := config.Find("subset")
	switch {
	case !differ || s.result.Cluster == nil:
	case s.client == diag.GRPC:
		if !config.Has("wrr_locality", "ring_hash", "pick_first") {
			return s.pickerName(config) + " ignores them outside wrr_locality"
		}
	case s.o.LocalityWeighted != nil || s.o.SetsLocalityWeights():
	case s.resource.Source != eds.FromBootstrap && (custombuild.Build{}).FromIstiod(s.cluster()): // it always sends weights
	case !config.LocalityWeights():
		return "the cluster has no locality_weighted_lb_config"
	case !located:
		return "the entries of endpoints have no locality"
	case subset != nil && !subset.Subset.LocalityWeightAware:
		return "the subsets are not locality_weight_aware"
	}
	return ""
}

func (s *run) ignoresEndpointWeights(config *eds.PolicyConfig) bool {
	ignores := config.Has("random", "client_side_weighted_round_robin")
	if s.client == diag.GRPC {
		ignores = !config.Has("ring_hash", "pick_first")
	}
	weights := priorityWeights{}
	for _, g := range s.assignment().GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			if ignores && weights.differs(g.GetPriority(), max(e.GetLoadBalancingWeight().GetValue(), 1)) {
				return true
			}
		}
	}
	return false
}

// priorityWeights holds the last weight that was seen in each priority.
type priorityWeights map[uint32]uint32

func (w priorityWeights) differs(priority, weight uint32) bool {
	last, seen := w[priority]
	w[priority] = weight
	return seen && last != weight
}

// lacksHashPolicy reports whether the policy picks by a hash that no route supplies.
func (s *run) lacksHashPolicy() bool {
	routes, known := s.o.Clusters.(interface{ NeverHashed(*clusterv3.Cluster) bool })
	matters := len(s.result.Endpoints) > 1 || len(s.o.HashKeys) > 0
	return known && matters && s.result.pick != nil && s.arrival.Hash == nil && routes.NeverHashed(s.cluster())
}

// ignoresHashPolicy reports whether a route supplies a hash that the policy does not use.
func (s *run) ignoresHashPolicy() bool {
	routes, known := s.o.Clusters.(interface{ Usage(string) deployment.Usage })
	return known && len(s.result.Endpoints) > 1 && s.result.pick == nil && !s.arrival.RandomHash && routes.Usage(s.cluster().GetName()).Hashed
}

// agedHostIsAlone reports whether a host that was given an age has no other to leave requests to.
func agedHostIsAlone(in *envoy.Input) bool {
	hosts := map[int]int{}
	for _, g := range in.Groups {
		hosts[int(g.Priority)] += len(g.Endpoints)
	}
	return slices.ContainsFunc(in.Groups, func(g envoy.Group) bool {
		return len(g.Endpoints) == 1 && g.Endpoints[0].HealthyMillis != nil && (in.Policy.LocalityWeighted || hosts[int(g.Priority)] == 1)
	})
}
