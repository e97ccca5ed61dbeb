package diagnose_test

import "testing"

func TestStandbyWithTraffic(t *testing.T) {
	const second, heavy = "address=192.0.2.2", "load_balancing_weight: 3"
	const gap, unchecked = "warning priority-gap web", "warning aggregate-member-without-health-source a"
	const label = "{filter_metadata: {envoy.lb: {v: a}}}"
	down := zone("a", hosts(host(1, unhealthy)))
	standby := func(endpoints ...string) string { return zone("b", "priority: 1", hosts(endpoints...)) }
	members := []string{aggregate("a", "main", "web"), clusterOf("main", host(1), host(3, unhealthy)), clusterOf("web", host(2))}
	runScenarios(t, []scenario{
		{
			name: "takes all", endpoint: second, files: toWeb(cluster("web", "", down, standby(host(2)))),
			causes: []string{"share spillover web | 100% | priority 1 is a standby | 0 of 1 healthy"},
		},
		{
			name: "then by weight", endpoint: second, files: toWeb(cluster("web", "", down, standby(host(2, heavy), host(3)))),
			causes: []string{"share spillover web | 75% | weight is 3"},
		},
		{
			name: "in panic", endpoint: second, files: toWeb(cluster("web", "", down, standby(host(2), host(3, unhealthy), host(4, unhealthy)))),
			causes: []string{"requests_fail panic web", "share panic web | !is a standby"},
		},
		{
			name: "only priority", endpoint: second, files: toWeb(cluster("web", "", standby(host(2)))),
			causes: []string{"share spillover web | no higher priority", gap},
		},
		{
			name: "only priority, with weights", endpoint: second, files: toWeb(cluster("web", "", standby(host(2, heavy), host(3)))),
			causes: []string{"share host-weight web | 75%", gap},
		},
		{
			name: "only priority of the subset", endpoint: second,
			files: proxy(routes(routeTo("/", "web", "metadata_match: "+label)),
				cluster("web", "lb_subset_config: {subset_selectors: [{keys: [v]}]}", down, standby(host(2, "metadata: "+label)))),
			causes: []string{"share spillover web | no higher priority | subset"},
		},
		{
			name: "degraded", endpoint: second, files: toWeb(clusterOf("web", host(1), host(2, "health_status: DEGRADED"))),
			causes: []string{"share spillover web | 30% | degraded"},
		},
		{
			name: "later member", endpoint: second, files: proxy(routes(routeTo("/", "a")), members...),
			causes: []string{"share spillover web | 30% | earlier members | after main | !1 of 1 healthy", unchecked},
		},
		{
			name: "later member that the route names", endpoint: second, route: "/", files: proxy(routes(splitTo("web", 50)), members...),
			causes: []string{"share even-share web | 65%", unchecked},
		},
	})
}

func TestFailuresBehindOtherProxies(t *testing.T) {
	behind := func(proxy, routes string) rig {
		filter := "{name: proxy, typed_config: " + typed("extensions.filters.network."+proxy, "stat_prefix: in", routes) + "}"
		in := "{name: in, address: {socket_address: {address: 127.0.0.1, port_value: 80}}, filter_chains: [{filters: [" + filter + "]}]}"
		return rig{listeners: []string{lds("active", in)}, clusters: []string{clusterOf("other", host(9))}}
	}
	const redisProxy = "redis_proxy.v3.RedisProxy"
	redis := behind(redisProxy, "prefix_routes: {catch_all_route: {cluster: web}}")
	mirror := behind(redisProxy, "prefix_routes: {catch_all_route: {cluster: other, request_mirror_policy: [{cluster: web}]}}")
	thrift := behind("thrift_proxy.v3.ThriftProxy",
		"route_config: {routes: [{match: {method_name: ''}, route: {weighted_clusters: {clusters: [{name: web, weight: 1}]}}}]}")
	drained := redis
	drained.flags = map[int]string{2: "/failed_active_hc"}

	half := count("web: u_cx_http1_total=-1 u_rq_total=30; 1: rq_total=30 cx_active=1; 2: cx_total=30 cx_connect_fail=30")
	commands := half.plus(count("web: u_rq_total=30; 2: rq_total=30"))
	const cause = "requests_fail host-failing web | 30 of 60 requests | 192.0.2.2:80"
	const gap = "these filters"
	runScenarios(t, []scenario{
		redis.lifetime("Redis", commands, cause),
		thrift.lifetime("Thrift", half.plus(count("web: u_rq_pending_failure_eject=30")), cause),
		mirror.lifetime("a mirror", commands).withGaps(gap),
		redis.lifetime("connected again", commands.plus(count("2: cx_active=1"))).withGaps(gap),
		redis.lifetime("only health checks", commands.plus(count("web: health_check.network_failure=30"))).withGaps(gap),
		drained.lifetime("in panic", commands.plus(count("web: lb_healthy_panic=60 membership_healthy=-1")), cause, "warning health-check-failed web"),
		drained.lifetime("out of service", commands, "warning health-check-failed web").withGaps(gap),
	})
}

func TestHandshakeOfHealthCheck(t *testing.T) {
	r := rig{
		settings: "health_checks: [{timeout: 1s, interval: 5s, healthy_threshold: 1, unhealthy_threshold: 1, http_health_check: {path: /}}]",
		flags:    map[int]string{2: "/failed_active_hc"},
	}
	failed := count("web: health_check.failure=4 health_check.network_failure=4 ssl.connection_error=4; 1: cx_total=0; 2: cx_total=0")
	const cause = "warning health-check-failed web | "
	runScenarios(t, []scenario{
		r.lifetime("every check", failed, cause+"TLS handshake | transport_socket_match_criteria | lower no_traffic_interval | !http_health_check.host"),
		r.lifetime("earlier checks", failed.plus(count("web: health_check.failure=1 health_check.network_failure=1")), cause+"!TLS"),
		r.lifetime("those of requests", failed.plus(count("web: u_cx_connect_fail=4")), cause+"!TLS"),
	})
}

func TestPanicRefusesUsableHost(t *testing.T) {
	const closed = "common_lb_config: {healthy_panic_threshold: {value: 60}, zone_aware_lb_config: {fail_traffic_on_panic: true}}"
	const subsets = closed + ", lb_subset_config: {subset_selectors: [{keys: [v]}]}"
	const label = "{filter_metadata: {envoy.lb: {v: a}}}"
	const cause = "requests_fail no-usable-host web | "
	const noZones = "warning zone-aware-inactive web"
	runScenarios(t, []scenario{
		{
			name: "one healthy", files: toWeb(cluster("web", closed, object(hosts(host(1), host(2, unhealthy), host(3, unhealthy))))),
			causes: []string{cause + "fail_traffic_on_panic refuses | 60% | healthy_panic_threshold", noZones},
		},
		{
			name: "none healthy", files: toWeb(cluster("web", closed, object(hosts(host(1, unhealthy))))),
			causes: []string{cause + "!healthy_panic_threshold", noZones},
		},
		{
			name: "healthy outside the subset",
			files: proxy(routes(routeTo("/", "web", "metadata_match: "+label)),
				cluster("web", subsets, object(hosts(host(1), host(2, unhealthy, "metadata: "+label))))),
			causes: []string{cause + "!healthy_panic_threshold", noZones},
		},
	})
}
