package diagnose_test

import "testing"

func TestShares(t *testing.T) {
	const first, second, all = "address=192.0.2.1", "address=192.0.2.2", "all"
	const noHealthSource = "warning priority-without-health-source web"
	pair := object(hosts(host(1), host(2)))
	twoZones := []string{zone("a", hosts(host(1))), zone("b", hosts(host(2)))}
	weight := func(n string) string { return "load_balancing_weight: " + n }
	priorities := func(endpoints ...string) files {
		return toWeb(cluster("web", "", zone("a", hosts(endpoints...)), zone("b", "priority: 1", hosts(host(2)))))
	}
	localities := func(secondZone ...string) files {
		return toWeb(cluster("web", "common_lb_config: {locality_weighted_lb_config: {}}",
			zone("a", weight("9"), hosts(host(1))), zone("b", append(secondZone, hosts(host(2)))...)))
	}
	split := func(weight string) files {
		route := "{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: a, weight: 3}, {name: web, weight: " + weight + "}]}}}"
		return proxy(routes(route), clusterOf("a", host(9)), cluster("web", "", pair))
	}
	runScenarios(t, []scenario{
		{
			name: "even", files: toWeb(cluster("web", "", pair)), endpoint: first,
			causes: []string{"share even-share web | would get 50% of the cluster's requests | policy=round_robin | 192.0.2.1:80=50%"},
		},
		{
			name: "several hosts", files: toWeb(cluster("web", "", pair)), endpoint: all,
			causes: []string{"share even-share web | together get 100%"},
		},
		{
			name: "weights, the smallest share for each host first", endpoint: all,
			files: toWeb(clusterOf("web", host(1, weight("2")), host(2, weight("1")), host(3, weight("1")), host(4, weight("1")))),
			causes: []string{
				"share host-weight web | together get 60% | weight is 1",
				"share host-weight web | 192.0.2.1:80 in | would get 40% | weight is 2",
			},
		},
		{
			name: "equal weights", files: toWeb(clusterOf("web", host(1, weight("5")), host(2, weight("5")))), endpoint: first,
			causes: []string{"share even-share web"},
		},
		{
			name: "tiny share", files: toWeb(clusterOf("web", host(1, weight("1")), host(2, weight("99999")))), endpoint: first,
			causes: []string{"share host-weight web | would get 0.001%"},
		},
		{
			name: "unhealthy", files: toWeb(clusterOf("web", host(1), host(2, unhealthy))), endpoint: second,
			causes: []string{"share health-status web | would get no requests | health_status=UNHEALTHY"},
		},
		{
			name: "panic", files: toWeb(clusterOf("web", host(1, unhealthy), host(2, unhealthy))), endpoint: second,
			causes: []string{"requests_fail panic web", "share panic web | would get 50% | !default panic threshold"},
		},
		{
			name: "standby", files: priorities(host(1)), endpoint: second,
			causes: []string{"share standby-priority web | would get no requests | priority 1 is a standby", noHealthSource},
		},
		{
			name: "ahead of a standby", files: priorities(host(1)), endpoint: first,
			causes: []string{"share even-share web | would get 100%", noHealthSource},
		},
		{
			name: "spillover", files: priorities(host(1), host(3, unhealthy)), endpoint: second,
			causes: []string{"share spillover web | would get 30% | priority 1 has 30%"},
		},
		{
			name: "locality weight", files: localities(weight("1")), endpoint: second,
			causes: []string{"share locality-weight web | would get 10% | weight 1 and 1 of 1 hosts"},
		},
		{
			name: "locality without a weight", files: localities(), endpoint: second,
			causes: []string{"share locality-weight web | would get no requests | weight 0", "warning locality-weight-missing web"},
		},
		{
			name: "the first locality", files: localities(weight("1")), endpoint: first,
			causes: []string{"share locality-weight web | would get 90% | weight 9"},
		},
		{
			name: "the weight of the only locality decides nothing", endpoint: first,
			files:  toWeb(cluster("web", "common_lb_config: {locality_weighted_lb_config: {}}", zone("a", weight("9"), hosts(host(1), host(2))))),
			causes: []string{"share even-share web | would get 50%"},
		},
		{
			name: "nor does that of an unhealthy host", endpoint: second,
			files:  toWeb(clusterOf("web", host(1, unhealthy, weight("5")), host(2), host(3))),
			causes: []string{"share even-share web | would get 50%"},
		},
		{
			name: "groups are ordered by the share of one host", endpoint: all,
			files:  toWeb(clusterOf("web", host(1, weight("1")), host(2, weight("2")), host(3, weight("1")), host(4, weight("1")))),
			causes: []string{"share host-weight web | weight is 1", "share host-weight web | weight is 2"},
		},
		{
			name: "drops are no spillover", files: toWeb(dropping("20", host(1), host(2))), endpoint: first,
			causes: []string{"requests_fail dropped web", "share even-share web | would get 40%"},
		},
		{
			name: "after a locality without hosts", endpoint: second,
			files:  toWeb(cluster("web", "", zone("a"), zone("b", hosts(host(1, weight("3")), host(2))))),
			causes: []string{"share host-weight web | would get 25%"},
		},
		{
			name: "a route that selects no subset", endpoint: first,
			files: toWeb(cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version]}]}",
				object(hosts(host(1, "metadata: {filter_metadata: {envoy.lb: {version: v1}}}"))))),
			causes: []string{"requests_fail subset web | no metadata_match", "share subset web | would get no requests | !192.0.2.1:80=0%"},
		},
		{
			name: "ring hash", files: toWeb(cluster("web", "lb_policy: RING_HASH", pair)), endpoint: first,
			causes: []string{"share hash web | policy=ring_hash"},
		},
		{
			name: "Maglev", files: toWeb(cluster("web", "lb_policy: MAGLEV", pair)), endpoint: first,
			causes: []string{"share hash web | policy=maglev"},
		},
		{name: "outside the subset", files: subsets("v1"), endpoint: second, causes: []string{"share subset web | would get none"}},
		{
			name: "in the subset", files: subsets("v1"), endpoint: first,
			causes: []string{"share even-share web | 100% of the requests with version=v1"},
		},
		{
			name: "later member of an aggregate", endpoint: second,
			files: toWeb(aggregate("web", "a", "b"), clusterOf("a", host(1)), clusterOf("b", host(2))),
			causes: []string{
				`share standby-priority b | would get none of the requests to "web" | earlier members`,
				"warning aggregate-member-without-health-source web",
			},
		},
		{
			name: "part of a route", files: split("1"), route: "shop/", endpoint: first,
			causes: []string{"share even-share web | 12.5% of the route's requests"},
		},
		{
			name: "no part of a route", files: split("0"), route: "shop/", endpoint: first,
			causes: []string{"share cluster-unused web | would get none"},
		},
		{
			name: "no route", files: toWeb(clusterOf("web", host(9)), cluster("a", "", pair)), endpoint: first,
			causes: []string{"share cluster-unused a | no route", "share even-share a"},
		},
		{
			name: "zone-aware routing", endpoint: second,
			files: toWeb(
				cluster("web", "common_lb_config: {zone_aware_lb_config: {min_cluster_size: 2}}", twoZones...),
				cluster("local", "", twoZones...),
			).plus("node: {locality: {zone: a}}").plus("cluster_manager: {local_cluster_name: local}"),
			cluster: "web", causes: []string{"share zone-aware web | would get no requests"},
		},
		{
			name: "panic with an unknown threshold", files: hostsPage("/failed_active_hc"), endpoint: first, gaps: hostsPageGaps,
			causes: []string{"requests_fail panic web", "share panic web | if the cluster has the default panic threshold"},
		},
		{
			name: "degraded", files: toWeb(clusterOf("web", host(1), host(3), host(4), host(2, "health_status: DEGRADED"))), endpoint: second,
			causes: []string{"share health-status web | would get no requests | DEGRADED"},
		},
		{
			name: "no such host", files: toWeb(cluster("web", "", pair)), endpoint: "address=192.0.2.9",
			causes: []string{"share endpoint-absent | hosts=2"},
		},
		{
			name: "host of another cluster", files: split("1"), cluster: "a", endpoint: first,
			causes: []string{"share endpoint-absent | hosts=1"},
		},
	})
}
