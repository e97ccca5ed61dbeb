package impact

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
)

func namingWeb(in *invocation) { in.Name = "web" }

func TestUnknownLoadIsEstimated(t *testing.T) {
	t.Parallel()
	split := func(weight int, canary string) fileSet {
		action := fmt.Sprintf("weighted_clusters: {clusters: [{name: web, weight: %d}, {name: canary, weight: %d}]}", 100-weight, weight)
		return proxyWith(to("/", action), cluster("web", "", group("", "1", "2", "3", "4")), canary)
	}
	lone, byName := cluster("canary", "", group("", "9")), cluster("canary", "type: STRICT_DNS", group("", "a.example"))
	for _, c := range []verdictCase{
		{"a step", split(5, lone), split(10, lone), "pass 5%"},
		{"swapped weights", split(5, lone), split(95, lone), "review load 90%"},
		{"no figure", split(5, byName), split(10, byName), "review load 5%"},
	} {
		policy := gate.Policy{Mode: gate.Strict, MaxLoad: new(2.0), MaxShift: new(1.0)}
		if got := summarized(gate.Judge(compareFiles(t, c.before, c.after), policy)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestNameKeepsTheLimitsOfSubsets(t *testing.T) {
	t.Parallel()
	a, b := version("a"), version("b")
	before := bySubsets("", "1"+a, "2"+a, "3"+a, "4"+a, "5"+a, "6"+a, "7"+b, "8"+b, "9"+b)
	cut := compareFiles(t, before, bySubsets("", "1"+a, "2"+a, "3"+a, "4"+a, "5"+a, "6"+a, "7"+b), namingWeb)
	if got := byLoad(cut); got != "fail load x3" {
		t.Errorf("cut: got %q", got)
	}

	replaced := compareFiles(t, before, before.edited("192.0.2.9,", "192.0.2.19,"), namingWeb)
	if got := byLoad(replaced); got != "pass x1" {
		t.Errorf("replaced: got %q", got)
	}
	if got := summarized(gate.Judge(replaced, limitedTo(0.2))); got != "review shift 11.11%" {
		t.Errorf("replaced, with a limit that only the subset exceeds: got %q", got)
	}
}

func TestSubsetsThatAFilterChooses(t *testing.T) {
	t.Parallel()
	const filter = `{name: labels, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config, ` +
		"request_rules: [{header: x-v, on_header_present: {metadata_namespace: envoy.lb, key: v}}]}}, "
	a, b := version("a"), version("b")
	site := func(hosts ...string) fileSet {
		route := to("/", "cluster: web, metadata_match: {filter_metadata: {envoy.lb: {v: a}}}")
		return withEDS(route, bySubset, group(zoneA, hosts...)).edited("http_filters: [", "http_filters: ["+filter)
	}
	before := site("1"+a, "2"+b, "3"+b, "4"+b)
	checkLoadVerdicts(t, []verdictCase{
		{"within the limit", before, site("1"+a, "2"+b, "3"+b), "pass x1"},
		{"overloaded", before, site("1"+a, "2"+b), "review load x1"},
		{"emptied", before, site("1" + a), "review load shift x1"},
	})
}

func TestHostsMayComeBeforeRoutes(t *testing.T) {
	t.Parallel()
	site := func(route string, hosts ...string) fileSet {
		return withEDS(route, versionSelector, group(zoneA, hosts...))
	}
	toV1, toV2 := to("/", "cluster: web, "+matching("v1")), to("/", "cluster: web, "+matching("v2"))
	v1 := []string{hostAt("1", "v1"), hostAt("2", "v1"), hostAt("3", "v1")}
	v2 := []string{hostAt("4", "v2"), hostAt("5", "v2"), hostAt("6", "v2")}
	zones := func(settings, second string) fileSet {
		return withEDS(to("/", "cluster: web"), settings, group(zoneA+", load_balancing_weight: 1", "1"), group(zoneB+second, "2", "3", "4"))
	}
	weighted := zones("common_lb_config: {locality_weighted_lb_config: {}}", ", load_balancing_weight: 3")

	checkLoadVerdicts(t, []verdictCase{
		{"relabelled with the route", site(toV1, v1...), site(toV1, v1...).edited("version: v1", "version: v2"), "review failures x1"},
		{"cut with the route", site(toV1, slices.Concat(v1, v2)...), site(toV2, append(v2, v1[0])...), "fail load shift x3"},
		{"removed after the route", site(toV2, slices.Concat(v1, v2)...), site(toV2, v2...), "pass x1"},
		{"a weight removed with its setting", weighted, zones("", ""), "fail load+locality-weight-ignored x4"},
	})
}

func TestChangeForADistantProxy(t *testing.T) {
	t.Parallel()
	site := func(hosts ...string) fileSet {
		f := webOf("", hosts...)
		f["far/e.yaml"] = webOf("lb_policy: RANDOM")["e.yaml"]
		return f
	}
	before := site("1", "2", "3"+drained)
	checkLoadVerdicts(t, []verdictCase{
		{"added", before, site("1", "2", "3"+drained, "4"), "pass x0.67"},
		{"replaced", before, site("1", "4"), "pass x1"},
		{"restored", before, site("1", "2", "3"), "pass x0.67"},
		{"removed", before, site("1"), "pass x2"},
		{"degraded", before, site("1 health_status: DEGRADED", "2 health_status: DEGRADED"), "pass x1"},
		{"replaced with other labels", before, site("1", "4"+version("b")), "pass x1"},
	})
}
