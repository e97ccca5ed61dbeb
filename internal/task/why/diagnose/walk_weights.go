package diagnose

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/pkg/eds"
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
	if !splits || grouping.Every(groups, unweighted) {
		return ""
	}
	var steps []string
	if indistinct {
		steps = append(steps, "give each entry of endpoints a locality with a different zone")
	}
	if slices.ContainsFunc(groups, unweighted) {
		steps = append(steps, "give every entry a load_balancing_weight")
	}
	return remedy.Join(append(steps, stepsToWeighLocalities(r)...))
}

// stepsToWeighLocalities returns the changes that the cluster needs.
func stepsToWeighLocalities(r *eds.Resource) []string {
	if r.Cluster == nil {
		return []string{"check that the cluster has " + remedy.DefaultLocalityWeights + ", or its equivalent in load_balancing_policy"}
	}
	return remedy.LocalityWeights(envoyPolicy(r))
}

// envoyPolicy returns the policy of a resource's cluster, or the default one if that is not known.
func envoyPolicy(r *eds.Resource) *policy.Config {
	if r == nil || r.Cluster == nil {
		return new(policy.ForEnvoy(nil, envoyapi.NewestEnvoy))
	}
	return new(policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy))
}
