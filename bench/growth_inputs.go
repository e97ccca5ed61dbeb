package main

import (
	"fmt"
	"slices"
	"strings"
)

// usualHosts is the size of a cluster in the inputs of the growth rows.
const usualHosts = 4

// In these templates, # stands for the number of an item.
const (
	configType = `"@type": type.googleapis.com/envoy.config.`
	edgeNode   = "node: {id: edge, cluster: edge}\n"
	httpFields = `"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager,
    http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]`
	edgeListener = `name: edge, address: {socket_address: {address: 0.0.0.0, port_value: 8443}},
    listener_filters: [{name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector}}]`
)

const localityWeighted = "common_lb_config: {locality_weighted_lb_config: {}}"

// numberedList returns a YAML list of n copies of a template.
func numberedList(n int, template string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(template, "#", fmt.Sprint(i))
	}
	return "[\n    " + strings.Join(items, ",\n    ") + "]"
}

// edsFiles returns a response for each of n clusters. Every host has its own zone.
func edsFiles(n, firstHosts int) map[string]string {
	const locality = `{locality: {zone: zone-#}, load_balancing_weight: 1,
    lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1#, port_value: 80}}}}]}`
	const response = "resources: [{" + configType + "endpoint.v3.ClusterLoadAssignment, cluster_name: service-%d, endpoints: %s}]\n"

	files := map[string]string{}
	for i := range n {
		hosts := usualHosts
		if i == 0 {
			hosts = firstHosts
		}
		files[fmt.Sprintf("eds/service-%d.yaml", i)] = fmt.Sprintf(response, i, numberedList(hosts, locality))
	}
	return files
}

// clustersWithEDSFiles returns a bootstrap that ends within static_resources, and the EDS files of its n clusters.
func clustersWithEDSFiles(n, hosts int) map[string]string {
	const cluster = `{name: service-#, type: EDS, ` + localityWeighted + `,
    eds_cluster_config: {eds_config: {path_config_source: {path: eds/service-#.yaml}}}}`

	files := edsFiles(n, hosts)
	files["envoy.yaml"] = edgeNode + "static_resources:\n  clusters: " + numberedList(n, cluster) + "\n"
	return files
}

// overlays returns a Kustomize base, n overlays that replace its hosts, and a kustomization that collects them.
func overlays(n, hosts int) map[string]string {
	const overlay = "resources: [../../base]\nnamespace: site-%d\nconfigMapGenerator: [{name: envoy, behavior: merge, files: [service-0.yaml]}]\n"

	files := map[string]string{
		"fleet/kustomization.yaml": "resources: " + numberedList(n, "../sites/site-#") + "\n",
		"base/kustomization.yaml":  "configMapGenerator: [{name: envoy, files: [envoy.yaml, eds/service-0.yaml, eds/service-1.yaml]}]\n",
	}
	for name, text := range clustersWithEDSFiles(2, usualHosts) {
		files["base/"+name] = text
	}
	for i := range n {
		files[fmt.Sprintf("sites/site-%d/kustomization.yaml", i)] = fmt.Sprintf(overlay, i)
		files[fmt.Sprintf("sites/site-%d/service-0.yaml", i)] = edsFiles(1, hosts)["eds/service-0.yaml"]
	}
	return files
}

// environments returns n directories, whose clusters, routes and hosts are served and have the same names.
func environments(n, hosts int) map[string]string {
	const cluster = "{" + configType + "cluster.v3.Cluster, name: service-#, type: EDS, " + localityWeighted + ", eds_cluster_config: {eds_config: {ads: {}}}}"
	const route = "{match: {prefix: /service-#/}, route: {cluster: service-#}}"
	const clusters = 3

	files := map[string]string{}
	for i := range n {
		dir := fmt.Sprintf("sites/site-%d/", i)
		files[dir+"cds.yaml"] = "resources: " + numberedList(clusters, cluster) + "\n"
		files[dir+"rds.yaml"] = "{name: main, virtual_hosts: [{name: all, domains: ['*'], routes: " + numberedList(clusters, route) + "}]}\n"
		for name, text := range edsFiles(clusters, hosts) {
			files[dir+name] = text
		}
	}
	return files
}

// proxyWithChains returns a proxy with one listener and one cluster.
func proxyWithChains(chains string, hosts int) map[string]string {
	files := clustersWithEDSFiles(1, hosts)
	files["envoy.yaml"] += "  listeners: [{" + edgeListener + ", filter_chains: " + chains + "}]\n"
	return files
}

func proxyWithRoutes(routes string, hosts int) map[string]string {
	const chains = `[{filters: [{name: http, typed_config: {` + httpFields + `, stat_prefix: edge,
    route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: %s}]}}}]}]`

	return proxyWithChains(fmt.Sprintf(chains, routes), hosts)
}

func staticRoutes(n, hosts int) map[string]string {
	return proxyWithRoutes(numberedList(n, "{match: {prefix: /page-#/}, route: {cluster: service-0}}"), hosts)
}

// reorderedRoutes returns routes by path and routes by header, so that each overlaps half of the others. A cluster that does not
// have its usual size reverses their order.
func reorderedRoutes(n, hosts int) map[string]string {
	const byPath = `{match: {safe_regex: {regex: "/page-%d/[0-9]+"}}, route: {cluster: service-0}}`
	const byHeader = "{match: {prefix: /, headers: [{name: x-tenant, string_match: {exact: tenant-%d}}]}, route: {cluster: service-0}}"

	var routes []string
	for i := range n / 2 {
		routes = append(routes, fmt.Sprintf(byPath, i), fmt.Sprintf(byHeader, i))
	}
	if hosts != usualHosts {
		slices.Reverse(routes)
	}
	return proxyWithRoutes("[\n    "+strings.Join(routes, ",\n    ")+"]", hosts)
}

// sharedRoutes returns a route configuration with a virtual host for each of n sites.
func sharedRoutes(n int) string {
	const host = "{name: site-#, domains: [site-#.example], routes: [{match: {prefix: /}, route: {cluster: service-0}}]}"
	return "resources: [{" + configType + "route.v3.RouteConfiguration, name: all, virtual_hosts: " + numberedList(n, host) + "}]\n"
}

func chainsWithSharedRoutes(n, hosts int) map[string]string {
	const chain = `{filter_chain_match: {server_names: [site-#.example]}, filters: [{name: http, typed_config: {` + httpFields + `,
    stat_prefix: site-#, rds: {route_config_name: all, config_source: {path_config_source: {path: ./rds.yaml}}}}}]}`

	files := proxyWithChains(numberedList(n, chain), hosts)
	files["rds.yaml"] = sharedRoutes(n)
	return files
}

func targetsWithSharedRoutes(n, hosts int) map[string]string {
	const listener = `{` + configType + `listener.v3.Listener, name: site-#.example, api_listener: {api_listener: {` + httpFields + `,
    stat_prefix: site-#, rds: {route_config_name: all, config_source: {ads: {}}}}}}`
	const cluster = `{` + configType + `cluster.v3.Cluster, name: service-0, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}`

	files := edsFiles(1, hosts)
	files["lds.yaml"] = "resources: " + numberedList(n, listener) + "\n"
	files["rds.yaml"] = sharedRoutes(n)
	files["cds.yaml"] = "resources: [" + cluster + "]\n"
	return files
}

// routedSubsets returns a cluster in which each of n tenants has a subset and a route. The first subset has firstHosts hosts.
func routedSubsets(n, firstHosts int) map[string]string {
	const host = `{endpoint: {address: {socket_address: {address: 10.%d.%d.%d, port_value: 80}}},
    metadata: {filter_metadata: {envoy.lb: {tenant: tenant-%d}}}}`
	const response = "resources: [{" + configType + "endpoint.v3.ClusterLoadAssignment, cluster_name: service-0, endpoints: [{lb_endpoints: [\n    %s]}]}]\n"
	const route = "{match: {prefix: /tenant-#/}, route: {cluster: service-0, metadata_match: {filter_metadata: {envoy.lb: {tenant: tenant-#}}}}}"

	var endpoints []string
	for tenant := range n {
		hosts := usualHosts
		if tenant == 0 {
			hosts = firstHosts
		}
		for i := range hosts {
			endpoints = append(endpoints, fmt.Sprintf(host, tenant/256, tenant%256, i+1, tenant))
		}
	}

	files := proxyWithRoutes(numberedList(n, route), firstHosts)
	files["envoy.yaml"] = strings.Replace(files["envoy.yaml"], localityWeighted, "lb_subset_config: {subset_selectors: [{keys: [tenant]}]}", 1)
	files["eds/service-0.yaml"] = fmt.Sprintf(response, strings.Join(endpoints, ",\n    "))
	return files
}
