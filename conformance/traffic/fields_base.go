package main

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// The places of the messages in the base bootstrap.
const (
	atListener = "static_resources listeners 0"
	atChain    = atListener + " filter_chains 0"
	atProxy    = atChain + " filters 0 typed_config"
	atHost     = atProxy + " route_config virtual_hosts 0"
	atRoute    = atHost + " routes 7"
	atWeighted = atRoute + " route weighted_clusters"
	atCluster  = "static_resources clusters 0"
	atPolicy   = atCluster + " load_balancing_policy policies 0 typed_extension_config typed_config"
)

// site is a message whose fields are set one by one.
type site struct {
	name, path string
	// prepare, if set, adds what the message needs to the base bootstrap.
	prepare func(bootstrap tree)
}

func fieldSites() []site {
	const httpOptions = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"
	tcp := func(b tree) {
		at(b, atChain+" filters 0")["typed_config"] = tree{"@type": tcpProxyType, "stat_prefix": "tcp", "cluster": "a"}
	}
	fault := func(b tree) {
		prependFilter(at(b, atProxy), "http_filters", "fault", tree{"@type": faultType, "abort": tree{"http_status": 503, "percentage": tree{"numerator": 30}}})
	}
	options := func(b tree) {
		at(b, atCluster+" typed_extension_protocol_options")[httpOptions] = tree{
			"@type": "type.googleapis.com/" + httpOptions, "explicit_http_config": tree{"http_protocol_options": tree{}},
		}
		at(b, atCluster)["lb_policy"] = "RING_HASH"
	}
	policy := func(message string) func(tree) {
		return func(b tree) { at(b, atCluster)["load_balancing_policy"] = balancer(message, tree{}) }
	}
	hashed := func(b tree) { at(b, atCluster)["lb_policy"] = "RING_HASH" }
	return []site{
		{"listener", atListener, nil}, {"chain", atChain, nil}, {"chain-match", atChain + " filter_chain_match", nil},
		{"manager", atProxy, nil}, {"manager-http", atProxy + " common_http_protocol_options", nil}, {"manager-http1", atProxy + " http_protocol_options", nil},
		{"router", atProxy + " http_filters 0 typed_config", nil}, {"fault", atProxy + " http_filters 0 typed_config", fault}, {"tcp", atProxy, tcp},
		{"config", atProxy + " route_config", nil}, {"host", atHost, nil}, {"route", atRoute, nil}, {"match", atRoute + " match", nil},
		{"action", atRoute + " route", hashed}, {"weighted", atWeighted, nil}, {"weight", atWeighted + " clusters 0", nil},
		{"cluster", atCluster, nil}, {"common-lb", atCluster + " common_lb_config", nil}, {"outlier", atCluster + " outlier_detection", nil},
		{"breaker", atCluster + " circuit_breakers thresholds 0", func(b tree) { at(b, atCluster+" circuit_breakers")["thresholds"] = []any{tree{}} }},
		{"cluster-http", atCluster + " typed_extension_protocol_options " + httpOptions, options},
		{"ring-hash", atPolicy, policy("ring_hash.v3.RingHash")},
		{"maglev-hashing", atPolicy + " consistent_hashing_lb_config", policy("maglev.v3.Maglev")},
		{"round-robin", atPolicy, policy("round_robin.v3.RoundRobin")},
		{"least-request", atPolicy, policy("least_request.v3.LeastRequest")},
	}
}

func balancer(message string, config tree) tree {
	config["@type"] = extensionTypes + "load_balancing_policies." + message
	return tree{"policies": []any{tree{"typed_extension_config": tree{"name": "policy", "typed_config": config}}}}
}

func prependFilter(owner tree, list, name string, config tree) {
	rest, _ := owner[list].([]any)
	owner[list] = append([]any{tree{"name": name, "typed_config": config}}, rest...)
}

// at returns the object at a path of keys and indices, and adds the objects that are missing.
func at(root tree, path string) tree {
	var node any = root
	for step := range strings.FieldsSeq(path) {
		if i, err := strconv.Atoi(step); err == nil {
			node = node.([]any)[i]
			continue
		}
		object := node.(tree)
		if object[step] == nil {
			object[step] = tree{}
		}
		node = object[step]
	}
	return node.(tree)
}

// fieldsBase returns a bootstrap whose main route and first cluster use weights, priorities and health. Each other route
// has a cluster of its own and shows whether the connection manager has changed the request.
func fieldsBase(backendPort, port int) (base tree, err error) {
	group := func(priority int, zone string, endpoints ...tree) tree {
		return tree{"priority": priority, "locality": tree{"zone": zone}, "load_balancing_weight": len(endpoints), "lb_endpoints": endpoints}
	}
	host := func(n, weight int, health string) tree {
		e := endpoint(fmt.Sprint("127.1.0.", n), backendPort)
		e["load_balancing_weight"], e["health_status"], e["metadata"] = weight, health, labels(tree{"x-a": strconv.Itoa(n % 2)})
		return e
	}
	clusters := []tree{staticCluster("a", tree{}, tree{"endpoints": []tree{
		group(0, "a", host(1, 3, "HEALTHY"), host(2, 1, "UNHEALTHY"), host(3, 1, "UNHEALTHY")), group(0, "b", host(4, 1, "HEALTHY")), group(1, "c", host(5, 1, "HEALTHY")),
	}})}
	single := func(name string) string {
		clusters = append(clusters, staticCluster(name, tree{}, tree{"endpoints": []tree{group(0, "a", host(10+len(clusters), 1, "HEALTHY"))}}))
		return name
	}
	header := func(path, name, value string) tree {
		return tree{"prefix": path, "headers": []tree{{"name": name, "string_match": tree{"exact": value}}}}
	}
	var routes []tree
	for i, match := range []tree{
		header("/detect", "host", "b.test."), {"path": "/detect"}, {"path": "/detect/"}, header("/x", "x_u", "1"),
		header("/x", "x-envoy-max-retries", "1"), header("/x", ":scheme", "https"), header("/x", "x-envoy-downstream-service-cluster", "caller"),
	} {
		routes = append(routes, tree{"match": match, "route": tree{"cluster": single(fmt.Sprint("detect-", i))}})
	}
	routes = append(routes,
		tree{"match": tree{"safe_regex": tree{"regex": "/|/api"}}, "route": tree{"weighted_clusters": tree{"clusters": []tree{{"name": "a", "weight": 3}, {"name": single("b"), "weight": 1}}}}},
		tree{"match": tree{"prefix": "/"}, "route": tree{"cluster": single("other")}})
	proxy := connectionManager(tree{"virtual_hosts": []tree{{"name": "all", "domains": []string{"*"}, "routes": routes}}})
	text, err := json.Marshal(routedBootstrap([]*routedScenario{{name: "in", proxy: proxy, clusters: clusters}}, port))
	if err != nil {
		return nil, err
	}
	return base, json.Unmarshal(text, &base) // so that every list is a []any
}
