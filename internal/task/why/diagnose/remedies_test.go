package diagnose_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// remedy is a piece of advice about the cluster "web", and what happens when a user follows it.
type remedy struct {
	name          string
	input         func(settings string) files
	before, after string // the cluster's settings
	advice        string // a part of a fix
	finding       string // the cause that the change ends, if there is one
	percent       int    // the share of host 2 afterwards

	hostFails bool     // host 2 answers with 503, which a file does not show
	counted   counters // if set, the advice is for a running proxy with these counters
}

// policyList returns a list with one typed policy.
func policyList(name string, fields ...string) string {
	message := ""
	for word := range strings.SplitSeq(name, "_") {
		message += strings.ToUpper(word[:1]) + word[1:]
	}
	config := typed("extensions.load_balancing_policies."+name+".v3."+message, fields...)
	return "{policies: [{typed_extension_config: {name: p, typed_config: " + config + "}}]}"
}

func typedPolicy(name string, fields ...string) string {
	return "load_balancing_policy: " + policyList(name, fields...)
}

// webWith returns an input whose cluster has some groups of endpoints.
func webWith(groups ...string) func(string) files {
	return func(settings string) files { return toWeb(cluster("web", settings, groups...)) }
}

func withRuntime(input func(string) files) func(string) files {
	return func(values string) files {
		return input("").plus("layered_runtime: {layers: [{name: static, static_layer: {" + values + "}}]}")
	}
}

func localityWeightRemedies() []remedy {
	const (
		field   = "locality_weighted_lb_config: {}"
		common  = "common_lb_config: {" + field + "}"
		nested  = "locality_lb_config: {" + field + "}"
		keys    = "subset_selectors: [{keys: [track]}]"
		aware   = "locality_weight_aware: true"
		stable  = "{filter_metadata: {envoy.lb: {track: stable}}}"
		reports = "client_side_weighted_round_robin"

		ignored, inSubsets = "locality-weight-ignored", "subset-locality-weights"
	)
	input := func(settings string) files {
		return proxy(routes(routeTo("/", "web", "metadata_match: "+stable)), cluster("web", settings,
			zone("a", "load_balancing_weight: 4", hosts(host(1, "metadata: "+stable))),
			zone("b", "load_balancing_weight: 1", hosts(host(2, "metadata: "+stable)))))
	}
	var all []remedy
	add := func(name, finding, before, advice, after string) {
		all = append(all, remedy{name: "locality weights, " + name, input: input, before: before, advice: advice, after: after, finding: finding, percent: 20})
	}
	inner := func(name string, fields ...string) string { return "subset_lb_policy: " + policyList(name, fields...) }
	picking := func(name string) string { return "endpoint_picking_policy: " + policyList(name) }

	for _, name := range []string{"ROUND_ROBIN", "LEAST_REQUEST", "RANDOM", "RING_HASH", "MAGLEV"} {
		add(name, ignored, "lb_policy: "+name, "set common_lb_config."+field, "lb_policy: "+name+", "+common)
	}
	for _, name := range []string{"round_robin", "least_request", "random"} {
		add(name, ignored, typedPolicy(name), "set locality_lb_config."+field+" in the "+name, typedPolicy(name, nested))
	}
	for _, name := range []string{"ring_hash", "maglev"} {
		add(name, ignored, typedPolicy(name), "set "+field+" in the "+name, typedPolicy(name, field))
	}
	add(reports, ignored, typedPolicy(reports), "endpoint_picking_policy of a wrr_locality", typedPolicy("wrr_locality", picking(reports)))
	add("load_aware_locality", ignored, typedPolicy("load_aware_locality", picking("round_robin")),
		"with its endpoint_picking_policy, and set locality_lb_config.", typedPolicy("round_robin", nested))
	add("zone-aware", ignored, "common_lb_config: {zone_aware_lb_config: {}}", "replace common_lb_config.zone_aware_lb_config", common)
	add("typed and zone-aware", ignored, typedPolicy("random", "locality_lb_config: {zone_aware_lb_config: {}}"),
		"replace locality_lb_config.zone_aware_lb_config", typedPolicy("random", nested))
	add("in the wrong place", "lb-policy-conflict", typedPolicy("random")+", "+common, "inside `locality_lb_config`", typedPolicy("random", nested))
	add("beside a panic threshold", "lb-policy-conflict", typedPolicy("random")+", common_lb_config: "+object(field, "healthy_panic_threshold: {value: 0}"),
		"move only the settings for localities", typedPolicy("random", nested)+", "+noPanic)
	add("the wrong child", "wrr-locality-child", typedPolicy("wrr_locality", picking("round_robin")),
		"locality_lb_config."+field, typedPolicy("round_robin", nested))

	subsets, awareSubsets := "lb_subset_config: "+object(keys), common+", lb_subset_config: "+object(keys, aware)
	add("subsets", ignored, subsets, "common_lb_config."+field+", and set lb_subset_config."+aware, awareSubsets)
	add("weighted subsets", inSubsets, common+", "+subsets, "set lb_subset_config."+aware, awareSubsets)
	add("hashed subsets", inSubsets, "lb_policy: MAGLEV, "+common+", "+subsets, "set lb_subset_config."+aware, "lb_policy: MAGLEV, "+awareSubsets)

	typedSubsets := typedPolicy("subset", keys, aware, inner("round_robin", nested))
	add("typed subsets", ignored, typedPolicy("subset", keys, inner("round_robin")), "round_robin policy, and set "+aware+" in the subset", typedSubsets)
	add("typed, weighted subsets", inSubsets, typedPolicy("subset", keys, inner("round_robin", nested)), aware+" in the subset", typedSubsets)
	add("subsets beside a typed policy", "lb-policy-conflict", typedPolicy("round_robin", nested)+", lb_subset_config: "+object(keys),
		"`subset_lb_policy`. To follow locality weights, the subset policy also needs `"+aware, typedSubsets)
	return all
}

// acrossZones returns a proxy in zone a, which has a quarter of the hosts and half of the callers.
func acrossZones(settings string) files {
	return toWeb(
		cluster("web", settings, zone("a", hosts(host(2))), zone("b", hosts(host(1), host(3), host(4)))),
		cluster("self", "", zone("a", hosts(host(5))), zone("b", hosts(host(6)))),
	).plus("node: {id: a, cluster: a, locality: {zone: a}}").plus("cluster_manager: {local_cluster_name: self}")
}

func zoneRemedies() []remedy {
	const small, off, force = "min_cluster_size: 2", "routing_enabled: {value: 0}", "force_local_zone: {}"
	const inactive, key = "zone-aware-inactive", "upstream.zone_routing.min_cluster_size"
	plain := func(fields ...string) string {
		return "common_lb_config: {zone_aware_lb_config: " + object(fields...) + "}"
	}
	nested := func(fields ...string) string {
		return typedPolicy("round_robin", "locality_lb_config: {zone_aware_lb_config: "+object(fields...)+"}")
	}

	all := []remedy{{
		name: "zones, too small by the runtime", input: withRuntime(acrossZones),
		before: key + ": 9", advice: "lower the runtime key " + key, after: key + ": 2", finding: inactive, percent: 50,
	}}
	for place, form := range map[string]func(...string) string{"common_lb_config": plain, "locality_lb_config": nested} {
		at := place + ".zone_aware_lb_config."
		all = append(all,
			remedy{name: "zones, too small, " + place, input: acrossZones, before: form(), advice: at + "min_cluster_size", after: form(small), finding: inactive, percent: 50},
			remedy{name: "zones, off, " + place, input: acrossZones, before: form(small), advice: at + off, after: form(small, off), percent: 25},
			remedy{name: "zones, forced, " + place, input: acrossZones, before: form(small), advice: force, after: nested(small, force), percent: 100})
	}
	return all
}

// policyRemedies are for a policy's own settings, each with lb_policy and with load_balancing_policy.
func policyRemedies() []remedy {
	const bias = "active_request_bias: {default_value: 0, runtime_key: bias}"
	uneven := webWith(object(hosts(host(1, "load_balancing_weight: 4"), host(2))))
	var all []remedy
	add := func(name, finding, before, advice, after string) {
		all = append(all, remedy{name: name, input: uneven, before: before, advice: advice, after: after, finding: finding, percent: 20})
	}
	both := func(name, policy, finding, before, advice, after string) {
		plain := "lb_policy: " + strings.ToUpper(policy) + ", " + policy + "_lb_config: "
		add(name, finding, plain+object(before), advice, plain+object(after))
		add(name+", typed", finding, typedPolicy(policy, before), advice, typedPolicy(policy, after))
	}

	add("endpoint weights", "endpoint-weight-ignored", "lb_policy: RANDOM", "set lb_policy to ROUND_ROBIN", "lb_policy: ROUND_ROBIN")
	add("endpoint weights, typed", "endpoint-weight-ignored", typedPolicy("random"), "replace random with round_robin", typedPolicy("round_robin"))
	both("shares under load", "least_request", "", "choice_count: 2", bias, bias)
	both("table size", "maglev", "maglev-table-size-not-prime", "table_size: 100", "65537", "table_size: 65537")
	both("ring bounds", "ring_hash", "ring-hash-size-bounds", "minimum_ring_size: 4096, maximum_ring_size: 2048",
		"no larger than the maximum", "minimum_ring_size: 2048, maximum_ring_size: 2048")
	both("small ring", "ring_hash", "ring-hash-small-ring", "minimum_ring_size: 4, maximum_ring_size: 8",
		"`maximum_ring_size` is lower, raise it too", "minimum_ring_size: 1024, maximum_ring_size: 2048")
	return all
}

func hostnameRemedies() (all []remedy) {
	const byName, finding = "consistent_hashing_lb_config: {use_hostname_for_hashing: true}", "use-hostname-for-hashing-type"
	named := func(n int) string {
		return strings.Replace(host(n), "endpoint: {", fmt.Sprintf("endpoint: {hostname: web%d, ", n), 1)
	}
	for _, policy := range []string{"ring_hash", "maglev"} {
		all = append(all, remedy{
			name: "hashing by hostname, " + policy, input: webWith(object(hosts(named(1), named(2)))), finding: finding, percent: 50,
			before: "lb_policy: " + strings.ToUpper(policy) + ", common_lb_config: " + object(byName),
			advice: "move `consistent_hashing_lb_config`", after: typedPolicy(policy, byName),
		})
	}
	return all
}

func fallbackRemedies() []remedy {
	const keys, fallback = "subset_selectors: [{keys: [track]}]", "fallback_policy: ANY_ENDPOINT"
	inner := "subset_lb_policy: " + policyList("round_robin")
	row := func(name, before, after string) remedy {
		return remedy{name: name, input: webWith(object(hosts(host(1), host(2)))), before: before, advice: "set a fallback_policy", after: after, percent: 50}
	}
	return []remedy{
		row("fallback", "lb_subset_config: "+object(keys), "lb_subset_config: "+object(keys, fallback)),
		row("fallback, typed", typedPolicy("subset", keys, inner), typedPolicy("subset", keys, inner, fallback)),
	}
}

// healthRemedies are for the settings beside the policy, each with lb_policy and with load_balancing_policy.
func healthRemedies() (all []remedy) {
	const half, key = "max_ejection_percent: 50", "upstream.healthy_panic_threshold"
	const httpCheck = "health_checks: [{timeout: 30s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, http_health_check: {path: /}}]"
	ejects := func(fields ...string) string { return "outlier_detection: " + object(fields...) }
	pair := webWith(object(hosts(host(1), host(2))))
	standby := webWith(object(hosts(host(2))), object("priority: 1", hosts(host(1))))
	panicking := webWith(object(hosts(host(1, unhealthy), host(2), host(3, unhealthy), host(4, unhealthy))))
	errors := among(30, erring)
	returning := errors.plus(count("web: outlier_detection.ejections_enforced_total=6"))

	inFile := func(name string, input func(string) files, finding, before, advice, after string) remedy {
		return remedy{name: name, input: input, before: before, advice: advice, after: after, finding: finding, hostFails: true}
	}
	running := func(name string, counted counters, before, advice, after string) remedy {
		return remedy{name: name, input: pair, before: before, advice: advice, after: after, counted: counted, hostFails: true}
	}
	const gateway, lasting = "enforcing_consecutive_5xx: 0, consecutive_gateway_failure: 2", "successful_active_health_check_uneject_host: false"
	for _, r := range []remedy{
		{name: "panic", input: panicking, advice: "lower common_lb_config.healthy_panic_threshold.value", after: noPanic, finding: "panic", percent: 100},
		inFile("failover by checks", standby, "priority-without-health-source", "", "`health_checks`", httpCheck),
		inFile("failover by ejection", standby, "priority-without-health-source", "", "max_ejection_percent: 100", ejects("max_ejection_percent: 100")),
		inFile("ejection limit", pair, "outlier-ejection-limit", ejects(), "max_ejection_percent to at least 50", ejects(half)),
		inFile("one ejection", pair, "outlier-ejection-limit", ejects(), "always_eject_one_host", ejects("always_eject_one_host: true")),
		inFile("gateway failures", pair, "outlier-not-enforced", ejects(half, gateway),
			"enforcing_consecutive_gateway_failure: 100", ejects(half, gateway, "enforcing_consecutive_gateway_failure: 100")),
		running("no detection", errors, "", "add outlier_detection, and set max_ejection_percent to at least 50", ejects(half)),
		running("not enforced", errors, ejects(half, "enforcing_consecutive_5xx: 0"), "enforcing_consecutive_5xx: 100", ejects(half, "enforcing_consecutive_5xx: 100")),
		running("checks end ejections", returning, tcpCheck+", "+ejects(half), lasting, tcpCheck+", "+ejects(half, lasting)),
	} {
		withType := r
		withType.name += ", typed"
		withType.before = strings.TrimSuffix(typedPolicy("round_robin")+", "+r.before, ", ")
		withType.after = typedPolicy("round_robin") + ", " + r.after
		all = append(all, r, withType)
	}
	return append(all, remedy{
		name: "panic by the runtime", input: withRuntime(panicking),
		before: key + ": 60", advice: "lower the runtime key " + key, after: key + ": 0", finding: "panic", percent: 100,
	})
}

func remedies() []remedy {
	return slices.Concat(localityWeightRemedies(), zoneRemedies(), policyRemedies(), hostnameRemedies(), fallbackRemedies(), healthRemedies())
}

// causesWith asks about host 2 of the cluster with some settings. It also returns the causes as text.
func (r *remedy) causesWith(t *testing.T, settings string) (causes []*diagnose.Cause, text string) {
	t.Helper()
	s := scenario{files: r.input(settings), endpoint: "192.0.2.2"}
	if r.counted != nil {
		s = rig{settings: settings}.lifetime("", r.counted)
	}
	report, err := s.ask(t)
	must(t, err)
	return report.Causes, causesText(report)
}

func TestFollowingAdvice(t *testing.T) {
	for _, r := range remedies() {
		t.Run(r.name, func(t *testing.T) {
			causes, before := r.causesWith(t, r.before)
			advises := func(c *diagnose.Cause) bool {
				return strings.Contains(c.Fix, r.advice) && (r.finding == "" || string(c.Code) == r.finding)
			}
			if !slices.ContainsFunc(causes, advises) {
				t.Errorf("want the advice %q, got:\n%s", r.advice, before)
			}

			_, after := r.causesWith(t, r.after)
			checkText(t, after, []string{"![" + r.finding + "]", "![subset-locality-weights]", "!rejects this configuration"})
			switch {
			case r.hostFails:
				checkText(t, after, []string{"!" + r.advice})
			case !strings.Contains(strings.ToLower(r.after), "ring_hash"): // a ring only comes close to the weights
				checkText(t, after, []string{fmt.Sprintf("would get %d%% of", r.percent)})
			}
		})
	}
}
