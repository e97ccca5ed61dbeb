package simulate

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// subsetDraw generates clusters with subsets, and the requests to them.
type subsetDraw struct{ *rand.Rand }

func (d subsetDraw) oneOf(choices ...string) string { return choices[d.IntN(len(choices))] }

// oneIn returns a field with a chance of one in n, and otherwise "".
func (d subsetDraw) oneIn(n int, field string) string {
	if d.IntN(n) > 0 {
		return ""
	}
	return field + ", "
}

func (d subsetDraw) host(n int) string {
	if d.IntN(300) == 0 {
		n = 1 // a duplicate
	}
	tenant := d.oneOf("a", "b", "1", `"1"`)
	if d.IntN(300) == 0 {
		tenant = "[a, b]"
	}
	return fmt.Sprintf("{%s%sendpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}, metadata: {filter_metadata: {envoy.lb: {tenant: %s, v: %s}}}}",
		d.oneIn(5, "health_status: "+d.oneOf("HEALTHY", "UNHEALTHY", "DRAINING", "DEGRADED")),
		d.oneIn(5, "load_balancing_weight: "+d.oneOf("2", "5", "40")), n, tenant, d.oneOf("v1", "v2"))
}

func (d subsetDraw) assignment() string {
	var groups []string
	hosts := 0
	for priority := range 1 + d.IntN(2) {
		for zone := range 1 + d.IntN(3) {
			var endpoints []string
			for range d.IntN(10) {
				hosts++
				endpoints = append(endpoints, d.host(hosts))
			}
			groups = append(groups, fmt.Sprintf("{priority: %d, locality: {zone: z%d}, load_balancing_weight: %d, lb_endpoints: [%s]}",
				priority, zone, 1+d.IntN(9), strings.Join(endpoints, ", ")))
		}
	}
	policy := d.oneIn(6, dropHalf) + d.oneIn(6, "weighted_priority_health: true") + d.oneIn(6, "overprovisioning_factor: 100")
	return fmt.Sprintf("{cluster_name: c, policy: {%s}, endpoints: [%s]}", policy, strings.Join(groups, ", "))
}

func (d subsetDraw) cluster() string {
	selectors := "{" + d.oneIn(10, "single_host_per_subset: true") + "keys: [tenant]}, " +
		d.oneIn(2, "{keys: [tenant, v], fallback_policy: KEYS_SUBSET, fallback_keys_subset: [tenant]}")
	subsets := d.oneIn(2, "locality_weight_aware: true") + d.oneIn(6, "scale_locality_weight: true") + d.oneIn(3, "list_as_any: true") +
		d.oneIn(3, "panic_mode_any: true") + "fallback_policy: " + d.oneOf("NO_FALLBACK", "ANY_ENDPOINT", "DEFAULT_SUBSET")
	common := d.oneOf("", "locality_weighted_lb_config: {}", "zone_aware_lb_config: {min_cluster_size: 2, fail_traffic_on_panic: true}")
	policy := d.oneOf("ROUND_ROBIN", "LEAST_REQUEST", "RANDOM", "RING_HASH, ring_hash_lb_config: {minimum_ring_size: 16}", "MAGLEV, maglev_lb_config: {table_size: 101}")

	const format = "{name: c, lb_policy: %s, common_lb_config: {%s}, lb_subset_config: {%s, default_subset: {v: v1}, subset_selectors: [%s]}, load_assignment: %s}"
	return fmt.Sprintf(format, policy, common, subsets, selectors, d.assignment())
}

// resource returns a cluster that is in no bootstrap half of the time, because some notes depend on that.
func (d subsetDraw) resource(t *testing.T) *eds.Resource {
	r := firstCluster(t, d.cluster())
	if d.IntN(2) == 0 {
		r.Bootstrap = nil
	}
	return r
}

func (d subsetDraw) options(r *eds.Resource) Options {
	o := Options{Clusters: oneCluster{r}, AssumeAccepted: d.IntN(2) == 0, Outcome: d.IntN(2) == 0, RPS: float64(5000 * d.IntN(2))}
	if d.IntN(3) == 0 {
		o.NodeLocality = LocalityID{Zone: "z0"}.Message()
		o.LocalCluster = r.Assignment
	}
	return o
}

func (d subsetDraw) target() Target {
	match := map[string]any{"tenant": []any{"a", "b", 1.0, "1", "none"}[d.IntN(5)]}
	if d.IntN(3) == 0 {
		match["v"] = d.oneOf("v1", "v2")
	}
	target := Target{Cluster: "c", Share: 1, MetadataMatch: match, TCP: d.IntN(4) == 0}
	if d.IntN(4) == 0 {
		target.Hash = new(d.Uint64())
	}
	return target
}

type oneCluster struct{ *eds.Resource }

func (c oneCluster) Assignment(string) *eds.Resource { return c.Resource }
func (oneCluster) Complete() bool                    { return true }

// withoutCounts returns all that OnlySubset promises to keep.
func withoutCounts(t *testing.T, r *Result) string {
	for i := range r.Priorities {
		p := &r.Priorities[i]
		p.Hosts, p.Healthy, p.Degraded, p.Excluded = 0, 0, 0, 0
		for j := range p.Localities {
			p.Localities[j].Hosts, p.Localities[j].Healthy = 0, 0
		}
	}
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestSubsetAloneEqualsSubsetInItsCluster(t *testing.T) {
	t.Parallel()
	const routes = 6
	seeds := testsample.Count(60, 300)
	separated := 0
	for seed := range uint64(seeds) {
		d := subsetDraw{rand.New(rand.NewPCG(seed, 0))}
		r, labels := d.resource(t), &labelindex.Cache{}
		for range routes {
			o, split := d.options(r), &Split{Targets: []Target{d.target()}}
			if d.IntN(10) == 0 {
				split.Targets = append(split.Targets, d.target())
				split.Targets[0].Share, split.Targets[1].Share = 0.5, 0.5
			}
			if d.IntN(2) == 0 {
				split.SubsetsOf = r
			}

			whole, wholeErr := FromSplit(split, diag.Envoy, &o)
			o.OnlySubset = labels
			alone, err := FromSplit(split, diag.Envoy, &o)
			if wholeErr != nil || err != nil {
				t.Fatalf("seed %d: %v, %v", seed, wholeErr, err)
			}

			if len(alone.Endpoints) < len(whole.Endpoints) {
				separated++
			}
			whole.Endpoints = slices.DeleteFunc(whole.Endpoints, func(e Endpoint) bool {
				isListed := slices.ContainsFunc(alone.Endpoints, func(listed Endpoint) bool { return listed.Path == e.Path })
				return e.Share == 0 && !isListed
			})
			if got, want := withoutCounts(t, alone), withoutCounts(t, whole); got != want {
				t.Fatalf("seed %d, %+v:\nalone %s\nwhole %s", seed, split.Targets, got, want)
			}
		}
	}
	if separated < seeds*routes/5 {
		t.Errorf("only %d subsets were simulated alone", separated)
	}
}

func TestCacheJudgesAClusterOnceForAllSubsets(t *testing.T) {
	t.Parallel()
	r := firstCluster(t, memberYAML("s", "HH", "lb_subset_config: {subset_selectors: [{keys: [v]}]}", ""))
	judged := 0
	o := Options{Clusters: oneCluster{r}, Cache: &Cache{}, Judge: func(*eds.Resource, ...diag.Client) (d coverage.Decisions) {
		judged++
		d[diag.Envoy].Kind = diag.Accept
		return d
	}}

	for _, c := range []struct {
		version, want string
		labels        *labelindex.Cache
		changes       []Change
		judged        int
	}{
		{version: "v0", want: "s=100 s=0", judged: 1},
		{version: "v1", want: "s=100", labels: &labelindex.Cache{}, judged: 1},
		{version: "v1", want: "s=0 s=100", judged: 1},
		{version: "v1", want: "s=0 s=100", labels: &labelindex.Cache{}, changes: []Change{{Kind: SetWeight, Weight: 2}}, judged: 2},
	} {
		o.OnlySubset, o.Changes = c.labels, c.changes
		target := Target{Cluster: "s", Share: 1, MetadataMatch: map[string]any{"v": c.version}}
		result, err := FromSplit(&Split{Targets: []Target{target}}, diag.Envoy, &o)
		if err != nil {
			t.Fatal(err)
		}
		if got := percentages(result); got != c.want || judged != c.judged {
			t.Errorf("%+v: got %s after %d verdicts", c, got, judged)
		}
	}
}
