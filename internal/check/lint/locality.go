package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

var localityRules = []string{
	"locality-duplicate", "locality-weight-missing", "locality-weight-without-locality", "locality-without-endpoints", "priority-gap", "proximity-ignored",
}

func localityText(l *corev3.Locality) string {
	return fmt.Sprintf("{region=%q, zone=%q, sub_zone=%q}", l.GetRegion(), l.GetZone(), l.GetSubZone())
}

// localityChecks reports what is odd about the entries of endpoints (upstream_impl.cc, PriorityStateManager; grpc-go's
// unmarshal_eds.go, parseEDSRespProto).
func localityChecks(c *Context, report func(diag.Problem)) {
	groups := c.Resource.Assignment.GetEndpoints()
	if !c.EndpointsUsed() {
		return
	}
	first := make(map[canonical.GroupKey]int, len(groups))
	firstWeighted := make(map[canonical.GroupKey]int, len(groups)) // those that grpc-go reads
	served := map[uint32]bool{}                                    // priorities with endpoints
	entries := map[uint32]int{}                                    // by priority
	for _, g := range groups {
		entries[g.GetPriority()]++
		if len(g.GetLbEndpoints()) > 0 {
			served[g.GetPriority()] = true
		}
	}
	for i, g := range groups {
		path := groupPath(i)
		duplicateLocality(c.grpc(), g, i, first, firstWeighted, report)
		weightMatters := entries[g.GetPriority()] > 1 || c.Policy(diag.Envoy).LocalityWeights()
		if g.GetLoadBalancingWeight() != nil && g.GetLocality() == nil && weightMatters {
			report(diag.Problem{
				Rule: "locality-weight-without-locality", Path: path.Field("load_balancing_weight"),
				Message: "the weight is ignored without a locality: add one, even if it is empty",
			})
		}
		if g.GetProximity() != nil {
			report(diag.Problem{Rule: "proximity-ignored", Path: path.Field("proximity"), Message: "proximity is not used by any client"})
		}
		if len(g.GetLbEndpoints()) == 0 && g.GetLbConfig() == nil && g.GetLedsClusterLocalityConfig() == nil {
			report(diag.Problem{Rule: "locality-without-endpoints", Path: path, Message: withoutEndpoints(g.GetPriority(), served)})
		}
	}
	missingWeights(c, report)
	priorityGap(c, report)
}

func groupPath(i int) diag.Path { return diag.Path{{Name: "endpoints"}, {Index: i}} }

// duplicateLocality reports a locality that occurred before in its priority. Entries without locality are no mistake:
// Envoy merges their hosts and nothing is lost.
func duplicateLocality(grpc grpclib.Client, g *endpointv3.LocalityLbEndpoints, i int, first, firstWeighted map[canonical.GroupKey]int, report func(diag.Problem)) {
	key := canonical.KeyOf(g)
	before, found := first[key]
	if !found {
		first[key] = i
	}
	weighted := false
	if grpc.ReadsLocality(g) && (g.GetLocality() != nil || grpc.Has(grpclib.AllowsMissingLocality)) {
		if _, weighted = firstWeighted[key]; !weighted {
			firstWeighted[key] = i
		}
	}
	if !found || g.GetLocality() == nil && !weighted {
		return
	}
	p := diag.Problem{
		Rule: "locality-duplicate", Path: groupPath(i).Field("locality"),
		Message: fmt.Sprintf("locality %q already appears at endpoints[%d] in priority %d: Envoy merges them and uses the last weight", canonical.Place(g.GetLocality()), before, key.Priority),
	}
	if weighted {
		p.GRPC = GRPCSays(fmt.Sprintf("duplicate locality %s with the same priority %d", localityText(g.GetLocality()), key.Priority))
	} else {
		p.GRPC.Effect = new(diag.None)
	}
	report(p)
}

func withoutEndpoints(priority uint32, served map[uint32]bool) string {
	if served[priority] {
		return "the locality has no endpoints, so Envoy ignores it"
	}
	return fmt.Sprintf("the locality has no endpoints, nor does priority %d: its traffic goes to the next one", priority)
}

// missingWeights reports once that localities with endpoints have no weight.
func missingWeights(c *Context, report func(diag.Problem)) {
	groups := c.Resource.Assignment.GetEndpoints()
	var missing []int
	all := 0
	for i, g := range groups {
		if !canonical.HasHosts(g) {
			continue
		}
		all++
		if g.GetLoadBalancingWeight().GetValue() == 0 {
			missing = append(missing, i)
		}
	}
	if len(missing) == 0 || !c.Resource.Shows().Has(eds.ShowsPolicy) {
		return
	}

	// Whatever an unknown cluster does, Envoy either starves these localities or ignores the weights of the others.
	weighted := canonical.WeightedIn(c.Resource.Assignment)
	forgotten := slices.DeleteFunc(slices.Clone(missing), func(i int) bool {
		return groups[i].GetLoadBalancingWeight() != nil || !weighted.Outweighs(groups[i]) // a weight of 0 has its own rule
	})
	if len(forgotten) > 0 && c.Cluster == nil && !coverage.OnlyGRPC(c.Clients) {
		if slices.Contains(c.Clients, diag.GRPC) { // it discards the others too
			forgotten = slices.Concat(forgotten, missing)
		}
		report(forgottenWeights(groups, forgotten))
		return
	}

	p := diag.Problem{
		Rule: "locality-weight-missing", Path: groupPath(missing[0]),
		Message: fmt.Sprintf("%d of %d localities have no load_balancing_weight: they get no traffic when locality weights are used", len(missing), all),
	}
	policy := c.Policy(diag.Envoy)
	isOutweighed := slices.ContainsFunc(missing, func(i int) bool { return weighted.Outweighs(groups[i]) })
	first := slices.IndexFunc(missing, func(i int) bool { return !weighted.Localities[canonical.KeyOf(groups[i])] })
	switch {
	case first < 0:
		p.Envoy.Effect = new(diag.None) // each is merged with an entry that has a weight
	case !isOutweighed && policy.FollowsLocalityWeights() && policy.Find("ring_hash", "maglev") == nil:
		p.Envoy.Effect = new(diag.Ignore) // with no weight in a priority, there is no locality to choose
		p.Message = fmt.Sprintf("no locality of priority %d has a load_balancing_weight", groups[missing[first]].GetPriority())
	}
	if len(missing) == all {
		p.Message = "no locality has a load_balancing_weight, which gRPC and locality-weighted load balancing need"
	}
	report(p)
}

// forgottenWeights is the problem of the entries that lack a weight while another locality of their priority has one.
func forgottenWeights(groups []*endpointv3.LocalityLbEndpoints, entries []int) diag.Problem {
	places := grouping.Distinct(grouping.Map(entries, func(i int) string { return "(" + canonical.Group(groups[i]) + ")" }))
	return diag.Problem{
		Rule: "locality-weight-missing", Path: groupPath(entries[0]),
		Message: "only some localities have a weight, so with locality weights in use, no traffic goes to " + phrase.List(places, phrase.Few),
		Hint:    "give each locality a weight, as with 'edsctl edit FILE set-weight --locality SELECTOR WEIGHT'",
		Envoy:   diag.Override{Effect: new(diag.Drop)},
	}
}

// priorityGap reports priorities that are not 0, 1, 2 and so on. grpc-go looks at those with a weighted locality only.
func priorityGap(c *Context, report func(diag.Problem)) {
	if c.ClusterType() == TypeLogicalDNS {
		return // its priority is 0, whatever is written
	}
	below := func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() > 0 }
	if !slices.ContainsFunc(c.Resource.Assignment.GetEndpoints(), below) {
		return
	}
	used, weighted := map[uint32][]string{}, map[uint32][]string{}
	at := map[uint32]int{}
	for i, g := range c.Resource.Assignment.GetEndpoints() {
		p := g.GetPriority()
		if _, ok := used[p]; !ok {
			at[p] = i
		}
		used[p] = append(used[p], "")
		if c.grpc().ReadsLocality(g) {
			weighted[p] = append(weighted[p], localityText(g.GetLocality()))
		}
	}
	gap, envoy := firstGap(used)
	missing, grpc := firstGap(weighted)
	if !envoy && !grpc {
		return
	}
	p := diag.Problem{Rule: "priority-gap", GRPC: diag.Override{Effect: new(diag.None)}}
	if grpc {
		p.GRPC = GRPCSays(fmt.Sprintf("priority %d missing (with different priorities %s received)", missing, priorityMap(weighted)))
	}
	if envoy {
		p.Message = fmt.Sprintf("priority %d is missing: priorities should be consecutive from 0", gap)
	} else {
		gap = missing
		p.Message = fmt.Sprintf("priority %d has no locality with a weight, so there is a gap for gRPC", gap)
		p.Envoy.Effect = new(diag.None)
	}
	p.Path = groupPath(afterGap(at, gap)).Field("priority")
	report(p)
}

// firstGap is the lowest priority that is missing below the number of distinct ones (unmarshal_eds.go).
func firstGap[V any](used map[uint32]V) (uint32, bool) {
	for p := range uint32(len(used)) {
		if _, ok := used[p]; !ok {
			return p, true
		}
	}
	return 0, false
}

// afterGap is the entry with the lowest priority above the gap, else the first one.
func afterGap(at map[uint32]int, gap uint32) int {
	for _, p := range slices.Sorted(maps.Keys(at)) {
		if p > gap {
			return at[p]
		}
	}
	return 0
}

// priorityMap prints priorities and their localities as Go prints a map of maps, keys sorted.
func priorityMap(weighted map[uint32][]string) string {
	var parts []string
	for _, p := range slices.Sorted(maps.Keys(weighted)) {
		names := slices.Clone(weighted[p])
		slices.Sort(names)
		for i := range names {
			names[i] += ":true"
		}
		parts = append(parts, fmt.Sprintf("%d:map[%s]", p, strings.Join(names, " ")))
	}
	return "map[" + strings.Join(parts, " ") + "]"
}
