package simulate

import (
	"cmp"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// noteIneffective lists the settings that look as if they shaped the result, but have no effect on it.
func (s *run) noteIneffective(loaded *eds.Resource) {
	r := s.result
	if len(r.Endpoints) == 0 {
		return
	}
	config := policy.ForEnvoy(s.cluster(), s.version())
	if s.client == diag.GRPC {
		config = policy.ForGRPC(s.o.grpc(), s.grpcPolicySource())
	}
	s.noteIgnoredWeights()
	s.noteOverprovisioning(loaded)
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
func (s *run) noteIneffectiveInEnvoy(in *envoy.Input, config *policy.Config) {
	if config.Has("load_aware_locality") && hashes(in) {
		s.result.note("no-effect", "load_aware_locality has no effect here: Envoy applies %s to the whole cluster", in.Policy.Name)
	}
	if len(s.o.MetadataMatch) > 0 && in.Policy.Subset == nil && in.Policy.Inside == nil {
		s.result.note("no-effect", "metadata_match has no effect because the cluster has no subsets")
	}
	if s.o.setsAge() && in.Policy.SlowStart.WindowMillis > 0 && agedHostIsAlone(in) {
		scope := "priority"
		if followsLocalityWeights(in) {
			scope = "locality"
		}
		s.result.note("no-effect", "slow start has no effect on a host that is alone in its %s", scope)
	}
}

func (s *run) pickerName(config *policy.Config) string {
	if s.client == diag.GRPC {
		return "gRPC's " + config.Picker().Name
	}
	return "the policy " + config.Picker().Name
}

// noteIgnoredWeights repeats the findings about weights, unless the options override the settings behind them.
func (s *run) noteIgnoredWeights() {
	for _, reason := range s.reasonsToIgnoreWeights() {
		if reason.Rule != "" {
			s.result.AddNotes(diag.Notef("weights-ignored", "%s ["+reason.Rule+"]", reason.Message))
		}
	}
}

// reasonsToIgnoreWeights returns the findings about weights that still hold with the options. Some may be empty.
func (s *run) reasonsToIgnoreWeights() (reasons []coverage.Reason) {
	found := s.ignoredWeights
	if !HasLocalityWeights(s.assignment()) {
		return []coverage.Reason{found.Endpoints}
	}

	followsFromMode := found.Localities.Rule == "locality-weight-ignored"
	if !followsFromMode || s.clusterDecidesLocalityMode() {
		reasons = append(reasons, found.Localities)
	}
	if s.mayUseLocalityWeights() {
		reasons = append(reasons, found.Merged)
	}
	return append(reasons, found.Endpoints)
}

// clusterDecidesLocalityMode reports whether a cluster was given, and no option overrides its use of locality weights.
func (s *run) clusterDecidesLocalityMode() bool {
	if s.result.Cluster == nil { // not s.cluster(), which Options.Policy makes up
		return false
	}
	hasOverride := s.o.LocalityWeighted != nil || s.o.SetsLocalityWeights()
	return s.client != diag.Envoy || !hasOverride
}

func (s *run) mayUseLocalityWeights() bool {
	if s.o.LocalityWeighted != nil {
		return *s.o.LocalityWeighted
	}
	config := policy.ForEnvoy(s.cluster(), s.version())
	return s.result.Cluster == nil || config.LocalityWeights()
}

// noteOverprovisioning names disable_overprovisioning if following it would change a share. loaded is the resource without
// the what-ifs.
func (s *run) noteOverprovisioning(loaded *eds.Resource) {
	isOverridden := oldapi.IsResolved(loaded) || s.o.OverprovisioningFactor != nil
	if s.client != diag.Envoy || isOverridden || !envoyapi.DisablesOverprovisioning(loaded.Assignment.GetPolicy()) {
		return
	}

	o := *s.o
	o.OverprovisioningFactor = new(uint32(oldapi.UnlimitedFactor))
	documented, err := s.rerun(loaded, o)
	if err == nil && !documented.SameShares(s.result) {
		s.result.note("overprovisioning-kept", "Envoy ignores disable_overprovisioning, which would change these shares; set a very large overprovisioning_factor instead")
	}
}

// rerun simulates a variant of the input for its shares alone.
func (s *run) rerun(r *eds.Resource, o Options) (*Result, error) {
	o.AssumeAccepted, o.Requests, o.tables = true, 0, nil
	return (&run{o: &o, client: s.client, arrival: s.arrival, modelled: s.modelled}).simulateModelled(r)
}

// lacksHashPolicy reports whether the policy picks by a hash that no route supplies.
func (s *run) lacksHashPolicy() bool {
	needsHash := s.result.pick != nil && s.arrival.Hash == nil
	matters := len(s.result.Endpoints) > 1 || len(s.o.HashKeys) > 0
	if !needsHash || !matters {
		return false
	}

	routes, known := s.o.Clusters.(interface{ NeverHashed(*clusterv3.Cluster) bool })
	return known && routes.NeverHashed(s.cluster())
}

// ignoresHashPolicy reports whether a route supplies a hash that the policy does not use.
func (s *run) ignoresHashPolicy() bool {
	picksWithoutHash := len(s.result.Endpoints) > 1 && s.result.pick == nil
	if !picksWithoutHash || s.arrival.RandomHash {
		return false
	}

	routes, known := s.o.Clusters.(interface{ Usage(string) deployment.Usage })
	return known && routes.Usage(s.cluster().GetName()).Hashed
}

// agedHostIsAlone reports whether a host that was given an age has no other to leave requests to.
func agedHostIsAlone(in *envoy.Input) bool {
	for group := range loneHosts(in) {
		if in.Groups[group].Endpoints[0].HealthyMillis != nil {
			return true
		}
	}
	return false
}
