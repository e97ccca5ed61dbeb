package impact

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// toyProxy is a deployment so small that a few lines decide which requests fail, without the simulator or the route matcher.
// It has arrays instead of slices, so that a copy can be edited.
type toyProxy struct {
	routes   [3]toyRoute
	clusters [2]toyCluster // c0 and c1, which are also the members of the aggregate cluster c2; c3 does not exist
}

const toyAggregate, toyUndefined = 2, 3

type toyRoute struct {
	prefix    string // empty if the route does not exist
	condition toyCondition
	targets   [2]toyTarget
	canary    int // the percentage for the second target
}

type toyTarget struct {
	cluster int
	version string
}

type toyCluster struct {
	versions []string // one for each host
	fallback string   // empty if there are no subsets
	drop     int      // in percent
}

// toyCondition lists the values of the header x that it accepts. The empty one stands for a missing header.
type toyCondition struct {
	yaml    string
	accepts []string
}

var toyConditions = []toyCondition{
	{"", []string{"", "a", "b", "c"}},
	{"{name: x, present_match: true}", []string{"a", "b", "c"}},
	{"{name: x, present_match: false}", []string{""}},
	{"{name: x, string_match: {exact: a}}", []string{"a"}},
	{"{name: x, string_match: {exact: a}, invert_match: true}", []string{"b", "c"}},
	{"{name: x, string_match: {safe_regex: {regex: 'a|b'}}}", []string{"a", "b"}},
}

func drawFrom[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// edited returns a copy in which some settings are drawn again.
func (p toyProxy) edited(rng *rand.Rand, edits int) toyProxy {
	for range edits {
		r := &p.routes[rng.IntN(len(p.routes))]
		c := &p.clusters[rng.IntN(len(p.clusters))]
		target := &r.targets[rng.IntN(len(r.targets))]
		drawFrom(rng,
			func() { r.prefix = drawFrom(rng, "", "/", "/api", "/api/v2", "/shop") },
			func() { r.condition = drawFrom(rng, toyConditions...) },
			func() { r.canary = drawFrom(rng, 0, 0, 10, 50) },
			func() { *r, p.routes[0] = p.routes[0], *r },
			func() {
				target.cluster = drawFrom(rng, 0, 0, 1, toyAggregate, toyAggregate, toyAggregate, toyUndefined)
			},
			func() { target.version = drawFrom(rng, "", "v1", "v1", "v2") },
			func() { c.versions = drawFrom(rng, nil, []string{"v1"}, []string{"v2"}, []string{"v1", "v2"}) },
			func() { c.fallback = drawFrom(rng, "", "NO_FALLBACK", "ANY_ENDPOINT") },
			func() { c.drop = drawFrom(rng, 0, 0, 50) },
		)()
	}
	return p
}

func (c toyCluster) hasHostFor(version string) bool {
	if c.fallback == "NO_FALLBACK" {
		return slices.Contains(c.versions, version)
	}
	return len(c.versions) > 0
}

func (p toyProxy) percentServed(t toyTarget) int {
	var c toyCluster
	switch t.cluster {
	case toyUndefined:
	case toyAggregate: // it chooses a member without regard to subsets, and ignores that member's drops
		c = p.clusters[0]
		if len(c.versions) == 0 {
			c = p.clusters[1]
		}
		c.drop = 0
	default:
		c = p.clusters[t.cluster]
	}
	if !c.hasHostFor(t.version) {
		return 0
	}
	return 100 - c.drop
}

// served returns how many of 10,000 equal requests reach a host.
func (p toyProxy) served(path, header string) int {
	for _, r := range p.routes {
		matchesPath := r.prefix != "" && strings.HasPrefix(path, r.prefix)
		if matchesPath && slices.Contains(r.condition.accepts, header) {
			return (100-r.canary)*p.percentServed(r.targets[0]) + r.canary*p.percentServed(r.targets[1])
		}
	}
	return 0
}

// harmedRequest describes a request that fails more often after a change, or returns "".
func harmedRequest(before, after toyProxy) string {
	for _, path := range []string{"/", "/api", "/api/v2", "/shop"} {
		for _, header := range toyConditions[0].accepts {
			if after.served(path, header) < before.served(path, header) {
				return fmt.Sprintf("%s with x=%q", path, header)
			}
		}
	}
	return ""
}

func toyLabel(version string) string {
	if version == "" {
		return "{}"
	}
	return "{filter_metadata: {envoy.lb: {version: " + version + "}}}"
}

func (t toyTarget) yaml(weight int) string {
	return fmt.Sprintf("{name: c%d, weight: %d, metadata_match: %s}", t.cluster, weight, toyLabel(t.version))
}

func (c toyCluster) yaml(index int) string {
	var hosts []string
	for i, version := range c.versions {
		hosts = append(hosts, fmt.Sprintf("%d metadata: %s", 10*index+i+1, toyLabel(version)))
	}
	var policy, subsets string
	if c.drop > 0 {
		policy = fmt.Sprintf("policy: {drop_overloads: [{category: load, drop_percentage: {numerator: %d}}]}", c.drop)
	}
	if c.fallback != "" {
		subsets = "lb_subset_config: {subset_selectors: [{keys: [version]}], fallback_policy: " + c.fallback + "}"
	}
	return fmt.Sprintf("\n    {name: c%d, load_assignment: {cluster_name: c%[1]d, endpoints: [%s], %s}, %s}", index, group("", hosts...), policy, subsets)
}

func (p toyProxy) files() fileSet {
	const aggregate = `
    {name: c2, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config: {
      "@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [c0, c1]}}}`
	const route = `
            {match: {prefix: %s, headers: [%s]}, route: {weighted_clusters: {clusters: [%s, %s]}}}`

	var routes []string
	for _, r := range p.routes {
		if r.prefix != "" {
			routes = append(routes, fmt.Sprintf(route, r.prefix, r.condition.yaml, r.targets[0].yaml(100-r.canary), r.targets[1].yaml(r.canary)))
		}
	}
	return proxyWith(strings.Join(routes, ","), p.clusters[0].yaml(0), p.clusters[1].yaml(1), aggregate)
}

func TestRandomHarmFailsTheGate(t *testing.T) {
	t.Parallel()
	pairs := testsample.Count(60, 200)
	if testing.Short() {
		pairs = 60
	}
	var start toyProxy
	for i := range start.routes {
		start.routes[i].condition = toyConditions[0]
	}

	var harmful, passed int
	for seed := range uint64(pairs) {
		rng := rand.New(rand.NewPCG(seed, 0))
		before := start.edited(rng, 200)
		after := before.edited(rng, 2+rng.IntN(5))
		report := compareFiles(t, before.files(), after.files())
		v := gate.Judge(report, gate.Policy{Mode: gate.Harm, MaxShift: new(1.0)}) // so that no shift decides the verdict

		if request := harmedRequest(before, after); request != "" {
			harmful++
			if v.Level != result.Fail {
				t.Errorf("seed %d: %s, although %s fails more often\n%s\n%s", seed, v.Level, request, before.files(), after.files())
			}
		} else if v.Level == result.Pass && len(changesOf(report.Results)) > 0 {
			passed++
		}
	}
	if harmful < pairs/5 || passed < pairs/10 {
		t.Errorf("of %d pairs, only %d were harmful and %d passed with changes", pairs, harmful, passed)
	}
}
