package lint

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

var policyWeightRules = []string{"locality-weight-ignored", "random-priority-skew", "subset-locality-weights"}

// policyWeightChecks compares the weights of localities with what the policy of the cluster makes of them.
func policyWeightChecks(c *Context, report func(diag.Problem)) {
	if c.Cluster == nil || c.Cluster.Message == nil || c.Resource.Kind() != eds.KindAssignment || !c.EndpointsUsed() {
		return
	}
	weights, first, differs := localityWeights(c)
	policy := c.Policy(diag.Envoy)
	if differs >= 0 {
		ignoredWeights(c, groupPath(differs).Field("load_balancing_weight"), report)
	}
	if policy.Has("subset") && policy.LocalityWeights() && weights && len(c.Resource.Assignment.GetEndpoints()) > 1 {
		subsetWeights(c, groupPath(first).Field("load_balancing_weight"), report)
	}
	if policy.Picker().Name == "random" && !policy.Has("subset") {
		randomSkew(c, report)
	}
}

// ignoredWeights reports locality weights that differ, for the clients whose policy ignores them.
func ignoredWeights(c *Context, at diag.Path, report func(diag.Problem)) {
	const rule = "locality-weight-ignored"
	policy, grpcPicker := c.Policy(diag.Envoy), c.Policy(diag.GRPC).Picker().Name
	switch {
	case !policy.LocalityWeights():
		report(problemf(rule, at, "the localities of a priority have different weights, but the policy is not locality-weighted: %s",
			remedy.Join(remedy.LocalityWeights(policy))))
	case grpcPicker != "": // otherwise gRPC rejects the policy
		p := problemf(rule, at, "gRPC's %s ignores locality weights outside wrr_locality", grpcPicker)
		p.Envoy.Effect = new(diag.None) // subsets that ignore them have a rule of their own
		report(p)
	}
}

// subsetWeights reports the subsets of a locality-weighted cluster that do not split their requests as the weights say.
func subsetWeights(c *Context, at diag.Path, report func(diag.Problem)) {
	const rule = "subset-locality-weights"
	policy := c.Policy(diag.Envoy)
	switch {
	case !policy.Find("subset").Subset.LocalityWeightAware:
		report(problemf(rule, at, "the subsets ignore locality weights: %s", remedy.Join(remedy.LocalityWeights(policy))))
	case slices.ContainsFunc(subsetKeyLists(policy), c.localitiesDifferIn):
		p := problemf(rule, at, "a subset may leave a locality empty: the others then share its traffic by weight")
		p.Hint = "if the split must hold for every subset, give each one endpoints in every locality"
		p.Envoy.Effect = new(diag.Rewrite)
		report(p)
	}
}

// subsetKeyLists returns the keys of the default subset, and those of each selector.
func subsetKeyLists(balancing *policy.Config) [][]string {
	config := balancing.Find("subset").Subset
	lists := [][]string{slices.Collect(maps.Keys(config.DefaultSubset))}
	for _, selector := range config.Selectors {
		lists = append(lists, selector.Keys)
	}
	return lists
}

// localitiesDifferIn reports whether a locality lacks values of some envoy.lb keys that another of its priority has.
func (c *Context) localitiesDifferIn(keys []string) bool {
	byPriority := map[uint32]map[string]bool{}
	for _, group := range c.Resource.Assignment.GetEndpoints() {
		subsets := map[string]bool{}
		for _, e := range group.GetLbEndpoints() {
			labels := e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()
			if slices.ContainsFunc(keys, func(key string) bool { return labels[key] == nil }) {
				continue // the endpoint is in none of these subsets
			}
			values := grouping.Map(keys, func(key string) any { return labels[key].AsInterface() })
			subsets[fmt.Sprintf("%#v", values)] = true
		}

		if other, seen := byPriority[group.GetPriority()]; seen && !maps.Equal(subsets, other) {
			return true
		}
		byPriority[group.GetPriority()] = subsets
	}
	return false
}

// localityWeights tells whether a locality with endpoints has a weight and which is the first, and finds the first whose
// weight differs from that of another of its priority; -1 when there is none.
func localityWeights(c *Context) (any bool, first, differs int) {
	first, differs = -1, -1
	type seen struct {
		weight uint32
		group  int
	}
	priorities := map[uint32]seen{}
	for i, group := range c.Resource.Assignment.GetEndpoints() {
		if len(group.GetLbEndpoints()) == 0 || group.GetLocality() == nil {
			continue
		}
		weight := group.GetLoadBalancingWeight().GetValue()
		if weight > 0 && first < 0 {
			first = i
		}
		other, ok := priorities[group.GetPriority()]
		if !ok {
			priorities[group.GetPriority()] = seen{weight, i}
			continue
		}
		if other.weight != weight && differs < 0 {
			differs = i
			if weight == 0 {
				differs = other.group // the one that is written
			}
		}
	}
	return first >= 0, first, differs
}

// randomSkew: RANDOM takes the number that chose the priority to choose the endpoint as well (random_lb.cc), so the
// residues that lead to a priority favour some endpoints. It speaks from a tenth of an even share on.
func randomSkew(c *Context, report func(diag.Problem)) {
	model, err := simulate.EnvoyModel(c.placed(), c.EnvoyVersion)
	if err != nil {
		return
	}
	type list struct {
		priority int
		class    lbenvoy.Class
		locality lbenvoy.Locality
	}
	result := model.Compute()
	weighted := c.Policy(diag.Envoy).LocalityWeights()
	counts, sums := map[list]int{}, map[list]float64{}
	of := func(e *lbenvoy.EndpointShare) list {
		l := list{priority: e.Priority}
		if !result.Priorities[e.Priority].Panic {
			l.class = e.Class
			if weighted {
				l.locality = e.Locality
			}
		}
		return l
	}
	for i := range result.Endpoints {
		if e := &result.Endpoints[i]; !e.Duplicate {
			counts[of(e)]++
			sums[of(e)] += e.Share
		}
	}
	for i := range result.Endpoints {
		e := &result.Endpoints[i]
		if e.Duplicate || sums[of(e)] == 0 {
			continue
		}
		even := sums[of(e)] / float64(counts[of(e)])
		if math.Abs(e.Share-even) > even/10 {
			report(diag.Problem{Rule: "random-priority-skew", Path: endpointPath(e.Group, e.Index), Message: fmt.Sprintf(
				"RANDOM gives %s of the requests to this endpoint of priority %d, where an even split gives %s: the number that chooses the priority chooses the endpoint too",
				phrase.Percent(e.Share), e.Priority, phrase.Percent(even))})
			return
		}
	}
}
