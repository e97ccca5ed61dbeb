package diagnose

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
)

// fixLocalityWeights returns all the changes after which Envoy follows the weights of localities, or "" if they ask for no split.
// Each rule of validate knows only one of the changes.
func fixLocalityWeights(r *eds.Resource) string {
	type place struct {
		priority uint32
		locality string
	}
	groups := r.Assignment.GetEndpoints()
	seen, entries := map[place]bool{}, map[uint32]int{}
	var indistinct, splits bool
	for _, g := range groups {
		own := place{g.GetPriority(), canonical.Locality(g.GetLocality())}
		indistinct = indistinct || seen[own] || g.GetLocality() == nil
		seen[own] = true
		entries[g.GetPriority()]++
		splits = splits || entries[g.GetPriority()] > 1
	}
	unweighted := func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLoadBalancingWeight() == nil }
	if !splits || every(groups, unweighted) {
		return ""
	}
	var steps []string
	if indistinct {
		steps = append(steps, "give each entry of endpoints a locality with a different zone")
	}
	if slices.ContainsFunc(groups, unweighted) {
		steps = append(steps, "give every entry a load_balancing_weight")
	}
	return joinSteps(append(steps, stepsToWeighLocalities(r)...))
}

// stepsToWeighLocalities returns the changes that the cluster needs.
func stepsToWeighLocalities(r *eds.Resource) (steps []string) {
	if r.Cluster == nil {
		return []string{"check that the cluster has common_lb_config.locality_weighted_lb_config"}
	}
	settings := r.Cluster.Message
	policy := eds.EnvoyPolicy(settings, eds.NewestEnvoy)
	switch {
	case policy.LocalityWeights():
	case settings.GetLoadBalancingPolicy() != nil:
		steps = append(steps, "set locality_weighted_lb_config: {} in the policy that load_balancing_policy names")
	case settings.GetCommonLbConfig().GetZoneAwareLbConfig() != nil:
		steps = append(steps, "replace common_lb_config.zone_aware_lb_config with locality_weighted_lb_config: {}")
	default:
		steps = append(steps, "set common_lb_config.locality_weighted_lb_config: {}")
	}
	if subsets := settings.GetLbSubsetConfig(); subsets != nil && !subsets.GetLocalityWeightAware() {
		steps = append(steps, "set lb_subset_config.locality_weight_aware: true")
	}
	return steps
}
