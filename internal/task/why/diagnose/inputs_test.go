package diagnose_test

import (
	"fmt"
	"strings"
)

// The functions in this file write YAML in flow style. Their variadic arguments are further fields or the items of a list.

const (
	typePrefix = "type.googleapis.com/envoy."
	unhealthy  = "health_status: UNHEALTHY"
	noPanic    = "common_lb_config: {healthy_panic_threshold: {value: 0}}"
)

const node = "node: {id: a, cluster: a}"

// restSource returns a config source whose server is a cluster.
func restSource(cluster string) string {
	return "{api_config_source: {api_type: REST, transport_api_version: V3, cluster_names: [" + cluster + "], refresh_delay: 1s}}"
}

func object(fields ...string) string { return "{" + strings.Join(fields, ", ") + "}" }
func list(items ...string) string    { return "[" + strings.Join(items, ", ") + "]" }

func typed(name string, fields ...string) string {
	return object(append([]string{`"@type": ` + typePrefix + name}, fields...)...)
}

// host returns the endpoint 192.0.2.N:80.
func host(n int, fields ...string) string {
	return object(append(fields, fmt.Sprintf("endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}", n))...)
}

func hosts(endpoints ...string) string { return "lb_endpoints: " + list(endpoints...) }

func zone(name string, fields ...string) string {
	return object(append(fields, "locality: {zone: "+name+"}")...)
}

func assignment(name string, groups ...string) string {
	return object("cluster_name: "+name, "endpoints: "+list(groups...))
}

// cluster returns a static cluster. settings may be empty.
func cluster(name, settings string, groups ...string) string {
	fields := []string{"name: " + name, "load_assignment: " + assignment(name, groups...)}
	if settings != "" {
		fields = append(fields, settings)
	}
	return object(fields...)
}

// clusterOf returns a static cluster with one group of endpoints.
func clusterOf(name string, endpoints ...string) string {
	return cluster(name, "", object(hosts(endpoints...)))
}

func dropPolicy(percent string) string {
	return "policy: {drop_overloads: [{category: lb, drop_percentage: {numerator: " + percent + "}}]}"
}

// withPolicy adds a field to the assignment of a static cluster.
func withPolicy(cluster, policy string) string {
	return strings.Replace(cluster, "cluster_name:", policy+", cluster_name:", 1)
}

// dropping returns the cluster "web", which drops a percentage of its requests.
func dropping(percent string, endpoints ...string) string {
	return withPolicy(clusterOf("web", endpoints...), dropPolicy(percent))
}

func emptyCluster(name string) string { return cluster(name, "") }

func aggregate(name string, members ...string) string {
	config := typed("extensions.clusters.aggregate.v3.ClusterConfig", "clusters: "+list(members...))
	return object("name: "+name, "lb_policy: CLUSTER_PROVIDED", "cluster_type: {name: aggregate, typed_config: "+config+"}")
}

func routeTo(prefix, cluster string, fields ...string) string {
	return object("match: {prefix: "+prefix+"}", "route: "+object(append(fields, "cluster: "+cluster)...))
}

// splitTo returns a route that sends a percentage of all requests to a cluster, and the rest to "a".
func splitTo(cluster string, percent int) string {
	const format = "{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: a, weight: %d}, {name: %s, weight: %d}]}}}"
	return fmt.Sprintf(format, 100-percent, cluster, percent)
}

// routes returns a route configuration for the host "shop". Like one from RDS, it may name clusters that do not exist.
func routes(items ...string) string {
	return "route_config: {name: main, validate_clusters: false, virtual_hosts: [{name: shop, domains: [shop], routes: " + list(items...) + "}]}"
}

// filter returns an HTTP filter with the name "f".
func filter(kind string, fields ...string) string {
	return "{name: f, typed_config: " + typed("extensions.filters.http."+kind, fields...) + "}"
}

func listener(name string, port int, routes string, filters ...string) string {
	filters = append(filters, "{name: router, typed_config: "+typed("extensions.filters.http.router.v3.Router")+"}")
	manager := typed("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
		"stat_prefix: in", routes, "http_filters: "+list(filters...))
	address := fmt.Sprintf("address: {socket_address: {address: 127.0.0.1, port_value: %d}}", port)
	return object("name: "+name, address, "filter_chains: [{filters: [{name: http, typed_config: "+manager+"}]}]")
}

// bootstrap returns envoy.yaml, with the listeners on line 2 and each cluster on a line of its own, from line 4.
func bootstrap(listeners string, clusters ...string) files {
	text := "static_resources:\n  listeners: [" + listeners + "]\n  clusters:\n"
	for _, c := range clusters {
		text += "  - " + c + "\n"
	}
	return files{"envoy.yaml": text}
}

// proxy returns a bootstrap with the listener "in".
func proxy(routes string, clusters ...string) files {
	return bootstrap(listener("in", 80, routes), clusters...)
}

// toWeb returns a bootstrap that sends all requests to the cluster "web".
func toWeb(clusters ...string) files { return proxy(routes(routeTo("/", "web")), clusters...) }

// plus adds a top-level field to a bootstrap.
func (f files) plus(field string) files {
	return files{"envoy.yaml": f["envoy.yaml"] + field + "\n"}
}

// hostsPage returns the /clusters page of a proxy whose cluster "web" has a host for each of the health flags.
func hostsPage(flags ...string) files {
	text := "web::added_via_api::true\n"
	for i, flag := range flags {
		text += fmt.Sprintf("web::192.0.2.%d:80::health_flags::%s\n", i+1, flag)
	}
	return files{"clusters.txt": text}
}

// hostsPageGaps are what /clusters alone does not show.
var hostsPageGaps = []string{"ADMIN/stats", "ADMIN/config_dump"}
