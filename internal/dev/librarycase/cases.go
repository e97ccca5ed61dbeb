package librarycase

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	golang diag.Libraries = 1 << diag.GRPCGo
	java   diag.Libraries = 1 << diag.GRPCJava
	core   diag.Libraries = 1 << diag.GRPCCore
	every                 = diag.AllLibraries
)

const router = "{name: router, typed_config: {'@type': " + types + "extensions.filters.http.router.v3.Router}}"

// All returns the cases.
func All() []Case {
	return slices.Concat(addressCases(), assignmentCases(), policyCases(), clusterCases(), routeCases())
}

func addressCases() []Case {
	beside := func(other string) string { return zone("a", 1, "{$A}, {"+other+"}") }
	also := func(first, second string) string {
		return "{endpoint: {address: " + first + ", additional_addresses: [{address: " + second + "}]}}"
	}
	proxy := func(address string) string {
		return zone("a", 1, "{$A, metadata: {typed_filter_metadata: {envoy.http11_proxy_transport_socket.proxy_address: "+
			"{'@type': "+types+"config.core.v3.Address, socket_address: {"+address+"}}}}}")
	}
	a, name := socket("127.0.0.1", "$PORT"), endpoint("localhost", "$PORT")
	return []Case{
		{Name: "plain", Endpoints: zone("a", 1, "{$A}") + ", " + zone("b", 3, "{$B}"), ShareOfA: []float64{0.25, 0.25, 0.25}},
		{Name: "host-name", Endpoints: beside(name), Stops: java | core, Rule: "endpoint-not-ip"},
		{Name: "host-name-unhealthy", Endpoints: beside(name + ", health_status: UNHEALTHY"), Stops: java, Rule: "endpoint-not-ip"},
		{Name: "host-name-unweighted", Endpoints: zone("a", 1, "{$A}") + ", {locality: {zone: b}, lb_endpoints: [{" + name + "}]}"},
		{Name: "host-name-with-resolver", Endpoints: beside("endpoint: {address: {socket_address: {address: localhost, port_value: $PORT, resolver_name: r}}}"),
			Stops: java | core, Rule: "endpoint-not-ip"},
		{Name: "pipe", Endpoints: beside("endpoint: {address: {pipe: {path: absent.sock}}}"), Stops: java | core, Rule: "address-not-socket"},
		{Name: "endpoint-name", Endpoints: beside("endpoint_name: other"), Stops: java | core, Rule: "endpoint-name-not-implemented"},
		{Name: "brackets", Endpoints: zone("a", 1, "{"+endpoint("[::1]", "$PORT6")+"}"), Stops: golang | java, Rule: "endpoint-not-ip"},
		{Name: "port-too-large", Endpoints: zone("a", 1, "{"+endpoint("127.0.0.1", "65536")+"}"), Stops: every, Rule: "socket-address-port-range"},
		{Name: "only-port-zero", Endpoints: zone("a", 1, "{"+endpoint("127.0.0.1", "0")+"}"), Stops: every, Rule: "no-usable-endpoint"},
		{Name: "additional-name", Endpoints: zone("a", 1, also(a, socket("localhost", "$PORT"))), Stops: core, Rule: "endpoint-not-ip"},
		{Name: "additional-duplicate", Endpoints: zone("a", 1, also(a, a)), Stops: golang | core, Rule: "duplicate-endpoint"},
		{Name: "additional-alone-works", Endpoints: zone("a", 1, also(socket("127.0.0.1", "0"), a)), Stops: java, Rule: "no-usable-endpoint"},
		{Name: "duplicate-unhealthy", Endpoints: beside("$A, health_status: UNHEALTHY"), Stops: golang | java, Rule: "duplicate-endpoint"},
		{Name: "duplicate-respelt", Endpoints: zone("a", 1, "{$V6}, {"+endpoint("0::1", "$PORT6")+"}"), Stops: java | core, Rule: "duplicate-endpoint"},
		{Name: "duplicate-mapped", Endpoints: beside(endpoint("::ffff:127.0.0.1", "$PORT")), Stops: java, Rule: "duplicate-endpoint"},
		{Name: "proxy-name", Endpoints: proxy("address: localhost, port_value: $PORT"), Stops: java, Rule: "grpc-typed-metadata-invalid"},
		{Name: "proxy-without-port", Endpoints: proxy("address: 127.0.0.1")},
	}
}

func assignmentCases() []Case {
	const standby, large = "priority: 1", 2_000_000_000
	a := zone("a", 1, "{$A}")
	return []Case{
		{Name: "no-locality", Endpoints: "{load_balancing_weight: 1, lb_endpoints: [{$A}]}", Stops: golang | core, Rule: "locality-missing"},
		{Name: "no-locality-unweighted", Endpoints: a + ", {lb_endpoints: [{$B}]}", Stops: golang, Rule: "locality-missing"},
		{Name: "no-locality-twice", Endpoints: "{load_balancing_weight: 1, lb_endpoints: [{$A}]}, {load_balancing_weight: 1, lb_endpoints: [{$B}]}",
			Stops: every, Rule: "locality-missing|locality-duplicate"},
		{Name: "zone-in-two-priorities", Endpoints: join(a, zone("a", 1, "{$B}", standby)), ShareOfA: []float64{1, 0, 1}},
		{Name: "zone-hidden-by-standby", Endpoints: join(a, zone("a", 1, "{$B, health_status: UNHEALTHY}", standby)), Stops: java, Rule: "no-usable-endpoint"},
		{Name: "zone-weight-31-bits", Endpoints: join(zone("a", 1<<31, "{$A}"), zone("b", 1, "{$B}")), ShareOfA: []float64{1, 0, 1}},
		{Name: "zone-weight-makes-gap", Endpoints: join(zone("a", 1<<31, "{$A}"), zone("b", 1, "{$B}", standby)), Stops: java, Rule: "priority-gap"},
		{Name: "zone-weights-overflow", Endpoints: join(zone("a", large, "{$A}"), zone("b", large, "{$B}"), zone("c", large, "{$C}")),
			Stops: every, Rule: "locality-weight-sum-overflow"},
		{Name: "standby-weights-overflow", Endpoints: join(a, zone("b", large, "{$B}", standby), zone("c", large, "{$C}", standby), zone("d", large, "{$V6}", standby)),
			Stops: golang | core, Rule: "locality-weight-sum-overflow"},
		{Name: "weight-zero", Endpoints: zone("a", 1, "{$A, load_balancing_weight: 0}"), Stops: golang | core, Rule: "endpoint-weight-zero"},
		{Name: "weight-zero-unhealthy", Endpoints: zone("a", 1, "{$A}, {$B, load_balancing_weight: 0, health_status: UNHEALTHY}"), Stops: golang, Rule: "endpoint-weight-zero"},
		{Name: "weights-overflow", Endpoints: zone("a", 1, "{$A, load_balancing_weight: 4294967295}, {$B}"), Stops: golang, Rule: "host-weight-sum-overflow"},
		{Name: "drop-without-category", Policy: "drop_overloads: [{drop_percentage: {numerator: 0}}]", Stops: core, Rule: "grpc-drop-incomplete"},
		{Name: "drop-rate-wraps", Policy: "drop_overloads: [{category: c, drop_percentage: {numerator: 268435456}}]", ShareOfA: []float64{0, 1, 1}},
		{Name: "drop-without-percentage", Policy: "drop_overloads: [{category: c}]", Stops: core, Rule: "grpc-drop-incomplete"},
	}
}

// policies returns a list of load balancing policies. Each item is the name of a message, followed by its fields.
func policies(items ...string) string {
	var list string
	for _, item := range items {
		list = join(list, "{typed_extension_config: {name: p, typed_config: "+extension("load_balancing_policies."+item, "")+"}}")
	}
	return "{policies: [" + list + "]}"
}

func policyCases() []Case {
	const (
		leastRequest = "least_request.v3.LeastRequest"
		roundRobin   = "round_robin.v3.RoundRobin"
		ring         = "ring_hash.v3.RingHash, hash_function: XX_HASH"
		unsupported  = "grpc-lb-policy-unsupported"
		bounds       = "ring-hash-size-bounds"
	)
	use := func(items ...string) string { return "load_balancing_policy: " + policies(items...) }
	sizes := func(fields string) string { return "lb_policy: RING_HASH, ring_hash_lb_config: {" + fields + "}" }
	return []Case{
		{Name: "least-request", Cluster: "lb_policy: LEAST_REQUEST", Endpoints: join(zone("a", 9, "{$A}"), zone("b", 1, "{$B}")),
			Stops: core, Rule: unsupported, ShareOfA: []float64{0.5, 0.9, 0}},
		{Name: "least-request-extension", Cluster: use(leastRequest), Stops: core, Rule: unsupported},
		{Name: "least-request-with-fallback", Cluster: use(leastRequest, roundRobin)},
		{Name: "least-request-one-choice", Cluster: use(leastRequest+", choice_count: 1", roundRobin), Stops: golang | java, Rule: "cluster-constraint"},
		{Name: "one-choice-beside-extension", Cluster: "lb_policy: LEAST_REQUEST, least_request_lb_config: {choice_count: 1}, " + use(roundRobin),
			Stops: golang, Rule: "cluster-constraint"},
		{Name: "maglev-beside-extension", Cluster: "lb_policy: MAGLEV, " + use(roundRobin), Stops: golang, Rule: unsupported},
		{Name: "negative-penalty", Cluster: use("client_side_weighted_round_robin.v3.ClientSideWeightedRoundRobin, error_utilization_penalty: -1"),
			Stops: golang | core, Rule: "cluster-constraint"},
		{Name: "pick-first", Cluster: use("pick_first.v3.PickFirst"), Endpoints: join(zone("b", 1, "{$B}"), zone("a", 1, "{$A}")), ShareOfA: []float64{0, 0, 1}},
		{Name: "ring-default-hash", Cluster: use("ring_hash.v3.RingHash"), Stops: golang | java, Rule: "grpc-ring-hash-function"},
		{Name: "ring-minimum-zero", Cluster: sizes("minimum_ring_size: 0"), Stops: java | core, Rule: bounds},
		{Name: "ring-maximum-zero", Cluster: sizes("maximum_ring_size: 0"), Stops: java | core, Rule: bounds},
		{Name: "ring-maximum-alone", Cluster: sizes("maximum_ring_size: 512"), Stops: every, Rule: bounds},
		{Name: "ring-maximum-too-large", Cluster: sizes("maximum_ring_size: 9000000"), Stops: golang | core, Rule: bounds},
		{Name: "ring-extension-minimum-zero", Cluster: use(ring + ", minimum_ring_size: 0"), Stops: java | core, Rule: bounds},
		{Name: "ring-extension-maximum-alone", Cluster: use(ring + ", maximum_ring_size: 512"), Stops: every, Rule: bounds},
		{Name: "ring-extension-too-large", Cluster: use(ring + ", maximum_ring_size: 9000000"), Stops: golang | core, Rule: bounds},
		{Name: "ring-unequal-zones", Cluster: "lb_policy: RING_HASH", Endpoints: join(zone("a", 1, "{$A}"), zone("b", 1, "{$B}, {$C}, {$V6}")),
			ShareOfA: []float64{0.5, 0.5, 0.25}},
		{Name: "ring-unhealthy-neighbours", Cluster: "lb_policy: RING_HASH", ShareOfA: []float64{0.25, 0.5, 0.5},
			Endpoints: join(zone("a", 1, "{$A}, {$C, health_status: UNHEALTHY}, {$V6, health_status: UNHEALTHY}"), zone("b", 1, "{$B}"))},
	}
}

func clusterCases() []Case {
	const (
		constraint = "cluster-constraint"
		provider   = "{instance_name: default}"
		trusted    = "validation_context: {ca_certificate_provider_instance: " + provider + "}"
		tlsName    = "envoy.transport_sockets.tls"
	)
	tls := func(name, common string) string {
		return "transport_socket: {name: " + name + ", typed_config: " + extension("transport_sockets.tls.v3.UpstreamTlsContext", "common_tls_context: {"+common+"}") + "}"
	}
	aggregate := func(name string) string {
		return "cluster_type: {name: " + name + ", typed_config: " + extension("clusters.aggregate.v3.ClusterConfig", "clusters: [$NAME-member]") + "}"
	}
	usual := aggregate("envoy.clusters.aggregate")
	dns := func(endpoint string) string {
		return "type: LOGICAL_DNS, load_assignment: {cluster_name: $NAME-dns, endpoints: [{lb_endpoints: [{" + endpoint + "}]}]}"
	}
	return []Case{
		{Name: "aggregate-policy", Type: usual, Member: "load_balancing_policy: " + policies("round_robin.v3.RoundRobin"),
			Endpoints: join(zone("a", 9, "{$A}"), zone("b", 1, "{$B}")), ShareOfA: []float64{0.9, 0.5, 0.5}},
		{Name: "aggregate-provided", Type: usual, Cluster: "lb_policy: CLUSTER_PROVIDED", Stops: golang | java, Rule: "grpc-lb-policy-unsupported"},
		{Name: "aggregate-least-request", Type: usual, Cluster: "lb_policy: LEAST_REQUEST"},
		{Name: "aggregate-maglev", Type: usual, Cluster: "lb_policy: MAGLEV", Stops: golang | java, Rule: "lb-policy-cluster-provided"},
		{Name: "aggregate-misnamed", Type: aggregate("aggregate"), Stops: golang | java, Rule: "grpc-cluster-type-unsupported"},
		{Name: "dns", Type: dns("$A")},
		{Name: "dns-ipv6", Type: dns("$V6"), Stops: java, Rule: "grpc-cluster-unusable"},
		{Name: "dns-without-interval", Type: dns("$A"), Cluster: "outlier_detection: {interval: 0s}"},
		{Name: "outlier-without-interval", Cluster: "outlier_detection: {interval: 0s}", Stops: java, Rule: "grpc-cluster-unusable"},
		{Name: "outlier-unenforced", Cluster: "outlier_detection: {failure_percentage_threshold: 150}", Stops: golang | java, Rule: constraint},
		{Name: "outlier-enforced", Cluster: "outlier_detection: {failure_percentage_threshold: 150, enforcing_failure_percentage: 1}", Stops: every, Rule: constraint},
		{Name: "socket-matches", Cluster: "transport_socket_matches: [{name: m, " + tls(tlsName, trusted) + "}]", Stops: golang | java, Rule: constraint},
		{Name: "tls", Cluster: tls(tlsName, trusted)},
		{Name: "tls-misnamed", Cluster: tls("tls", trusted), Stops: golang | java, Rule: constraint},
		{Name: "tls-misnamed-without-roots", Cluster: tls("tls", ""), Stops: every, Rule: constraint},
		{Name: "tls-system-roots", Cluster: tls(tlsName, "validation_context: {system_root_certs: {}}"), Stops: golang, Rule: constraint},
		{Name: "tls-oldest-provider", Cluster: tls(tlsName, "validation_context_certificate_provider_instance: "+provider), Stops: java | core, Rule: constraint},
		{Name: "tls-pin-beside-old-provider", Stops: java | core, Rule: constraint, Cluster: tls(tlsName, "combined_validation_context: {"+
			"default_validation_context: {verify_certificate_hash: ['"+strings.Repeat("ab", 32)+"']}, validation_context_certificate_provider_instance: "+provider+"}")},
		{Name: "tls-old-identity", Cluster: tls(tlsName, trusted+", tls_certificate_certificate_provider_instance: "+provider)},
	}
}

func routeCases() []Case {
	const invalid, filters = "grpc-routing-invalid", "grpc-listener-filters"
	forward := func(domains, cluster string) string {
		return "{name: " + cluster + ", domains: [" + domains + "], routes: [{match: {prefix: /}, route: {cluster: " + cluster + "}}]}"
	}
	retry := func(fields string) string { return "cluster: $NAME, retry_policy: {" + fields + "}" }
	hostRetry := func(fields string) string {
		return "{name: h, domains: ['*'], retry_policy: {" + fields + "}, routes: [{match: {prefix: /}, route: {cluster: $NAME}}]}"
	}
	const backOff = "retry_on: unavailable, retry_back_off: {base_interval: 2s, max_interval: 1s}"
	session := "{name: session, typed_config: " + extension("filters.http.stateful_session.v3.StatefulSession", "") + "}"
	optional := "{name: cors, is_optional: true, typed_config: " + extension("filters.http.cors.v3.Cors", "") + "}"

	// The cluster $NAME prefers $A, and $NAME-member does not.
	twoHosts := func(name, first, second string, shares ...float64) Case {
		return Case{Name: name, Hosts: join(forward(first, "$NAME"), forward(second, "$NAME-member")), ShareOfA: shares,
			Member: "load_balancing_policy: " + policies("round_robin.v3.RoundRobin"), Endpoints: join(zone("a", 9, "{$A}"), zone("b", 1, "{$B}"))}
	}
	return []Case{
		{Name: "redirect", Routes: "{match: {path: /old}, redirect: {path_redirect: /new}}", Stops: java, Rule: invalid},
		{Name: "direct-response", Routes: "{match: {path: /healthz}, direct_response: {status: 200}}", Stops: java, Rule: invalid},
		{Name: "redirect-by-query", Routes: "{match: {path: /old, query_parameters: [{name: q, present_match: true}]}, redirect: {path_redirect: /new}}"},
		{Name: "non-forwarding", Routes: "{match: {path: /other}, non_forwarding_action: {}}"},
		{Name: "split-without-weight", Action: "weighted_clusters: {clusters: [{name: $NAME, weight: 1}, {name: $NAME-member}]}", Stops: core, Rule: invalid},
		{Name: "split-weight-zero", Action: "weighted_clusters: {clusters: [{name: $NAME, weight: 1}, {name: $NAME-member, weight: 0}]}"},
		{Name: "no-retries", Action: retry("retry_on: unavailable, num_retries: 0"), Stops: every, Rule: invalid},
		{Name: "no-retries-for-http", Action: retry("retry_on: 5xx, num_retries: 0"), Stops: golang | core, Rule: invalid},
		{Name: "no-retries-if-cancelled", Action: retry("retry_on: cancelled, num_retries: 0"), Stops: every, Rule: invalid},
		{Name: "no-retries-in-host", Hosts: hostRetry("retry_on: unavailable, num_retries: 0"), Stops: golang | core, Rule: invalid},
		{Name: "back-off-inverted", Action: retry(backOff), Stops: java, Rule: invalid},
		{Name: "back-off-inverted-in-host", Hosts: hostRetry(backOff)},
		{Name: "domain-inner-star", Hosts: forward("'*', 'a*b'", "$NAME"), Stops: golang | core, Rule: "grpc-target-unmatched"},
		{Name: "domain-empty", Hosts: forward("'', '*'", "$NAME"), Stops: every, Rule: "grpc-target-unmatched"},
		{Name: "domain-empty-after-match", Hosts: forward("$NAME, ''", "$NAME"), Stops: golang | core, Rule: "grpc-target-unmatched"},
		{Name: "domain-leading-dot", Hosts: forward(".example, '*'", "$NAME"), Stops: java, Rule: "grpc-target-unmatched"},
		{Name: "domain-trailing-dot", Hosts: forward("example., '*'", "$NAME"), Stops: java, Rule: "grpc-target-unmatched"},
		{Name: "domain-dot-after-match", Hosts: forward("$NAME, $NAME.", "$NAME")},
		{Name: "host-without-domains", Hosts: join(forward("'*'", "$NAME"), forward("", "$NAME-member")), Stops: core, Rule: invalid},
		{Name: "host-without-routes", Hosts: join(forward("'*'", "$NAME"), "{name: other, domains: [other]}")},
		twoHosts("wildcard-twice", "'*'", "'*'", 0.9, 0.5, 0.9),
		twoHosts("suffix-and-longer-prefix", "'*x'", "'suffix-*'", 0.9, 0.5, 0.9),
		{Name: "session-filter", Filters: join(session, router), Stops: golang | java, Rule: filters},
		{Name: "optional-filter-last", Filters: join(router, optional), Stops: java, Rule: filters},
	}
}
