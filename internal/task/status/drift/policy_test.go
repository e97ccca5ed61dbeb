package drift

import (
	"fmt"
	"strings"
	"testing"
)

func TestWeightedHealthCountsOnBothSides(t *testing.T) {
	t.Parallel()
	scaled := func(policy string, factor int) string {
		weight := func(n int) string { return fmt.Sprintf(`"load_balancing_weight": %d,`, n*factor) }
		first := zoneWith("a", "", lbEndpoint(1, weight(1)), lbEndpoint(2, weight(9)+`"health_status": "UNHEALTHY",`))
		return webAssignment(policy, first, zoneWith("b", `"priority": 1,`, lbEndpoint(3, "")))
	}
	const byWeight = `"weighted_priority_health": true`

	for reference, want := range map[string]float64{
		scaled(byWeight, 2): 0,
		strings.Replace(scaled(byWeight, 1), "192.0.2.3", "192.0.2.4", 1): 0.86,
	} {
		problems := comparePages(t, dumpWith("", scaled("", 1)), reference).Problems
		if len(problems) != 1 || problems[0].Traffic == nil {
			t.Fatalf("%s: got %+v", reference, problems)
		}
		if got := problems[0].Traffic.Max; got != want {
			t.Errorf("%s: %v of the traffic is affected, want %v", reference, got, want)
		}
	}
}

func TestTypedPolicyNeedsLocalityWeights(t *testing.T) {
	t.Parallel()
	const policy = `"load_balancing_policy": {"policies": [{"typed_extension_config": {"name": "rr", "typed_config": {
		"@type": "type.googleapis.com/envoy.extensions.load_balancing_policies.round_robin.v3.RoundRobin",
		"locality_lb_config": {"locality_weighted_lb_config": {}}}}}]}`
	pages := envoyPages{dump: healthyDump, clusters: web(hosts(1)...).pages("a")["/clusters"]}
	withoutEDS := pages.edit("dynamic_endpoint_configs", "x", `"type": "EDS"`, `"type": "EDS", `+policy)

	problems := comparePages(t, withoutEDS, webAssignment("", zoneWith("", "", lbEndpoint(2, "")))).Problems
	if len(problems) != 1 || problems[0].Traffic != nil {
		t.Errorf("got %+v, want one problem without a share of traffic", problems)
	}
}
