package testsite

import (
	"cmp"
	"fmt"
)

const bootstrap = `node: {id: edge-1, cluster: edge}
admin:
  address:
    socket_address: {address: 127.0.0.1, port_value: 0}
dynamic_resources:
  cds_config: {resource_api_version: V3, path_config_source: {path: ./cds.yaml}}
  lds_config: {resource_api_version: V3, path_config_source: {path: ./lds.yaml}}
`

const listenerStart = `resources:
- "@type": type.googleapis.com/envoy.config.listener.v3.Listener
  name: main
  address:
    socket_address: {address: 127.0.0.1, port_value: 0}
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
        stat_prefix: main
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        route_config:
          name: main
          virtual_hosts:
`

const virtualHostFormat = `          - name: %[1]s
            domains: [%[1]s.example.com]
            routes:
            - match: {prefix: /}
`

const plainRouteFormat = "              route: {cluster: %s}\n"

const subsetRouteFormat = `              route:
                weighted_clusters:
                  clusters:
                  - {name: %[1]s, weight: 95, metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}}
                  - {name: %[1]s, weight: 5, metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}}
`

const subsetConfig = "  lb_subset_config: {subset_selectors: [{keys: [version]}]}\n"

const clusterFormat = `- "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
  name: %s
  type: EDS
  connect_timeout: 1s
  lb_policy: %s
  eds_cluster_config:
    eds_config: {resource_api_version: V3, path_config_source: {path: ./%s}}
`

const healthChecks = `  health_checks:
  - {timeout: 5s, interval: 30s, unhealthy_threshold: 2, healthy_threshold: 1, tcp_health_check: {}}
`

const assignmentFormat = `resources:
- "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  cluster_name: %s
`

const hostFormat = `    - endpoint:
        address:
          socket_address:
            address: %s
            port_value: 8080
      %s: %s
      load_balancing_weight: %d
      metadata:
        filter_metadata:
          istio:
            workload: %s
          envoy.transport_socket_match:
            tlsMode: istio
`

// Write writes envoy.yaml, lds.yaml, cds.yaml and an EDSFile for each cluster. An Envoy that starts in dir picks free ports.
func (s Site) Write(dir string) error {
	files := map[string][]byte{"envoy.yaml": []byte(bootstrap)}
	cds := []byte("resources:\n")
	lds := []byte(listenerStart)
	for i, hosts := range s.hosts() {
		name := ClusterName(i)
		files[EDSFile(i)] = s.assignment(name, hosts)
		lds = fmt.Appendf(lds, virtualHostFormat, name)
		cds = fmt.Appendf(cds, clusterFormat, name, cmp.Or(s.Policy, "LEAST_REQUEST"), EDSFile(i))
		if s.HealthChecks {
			cds = append(cds, healthChecks...)
		}

		if s.Subsets {
			lds = fmt.Appendf(lds, subsetRouteFormat, name)
			cds = append(cds, subsetConfig...)
		} else {
			lds = fmt.Appendf(lds, plainRouteFormat, name)
		}
	}
	files["cds.yaml"] = cds
	files["lds.yaml"] = lds
	return writeFiles(dir, files)
}

func (s Site) assignment(name string, hosts []host) []byte {
	health := "health_status"
	if s.Typo {
		health = "health"
	}
	text := fmt.Appendf(nil, assignmentFormat, name)
	if len(hosts) > 0 {
		text = append(text, "  endpoints:\n"...)
	}
	for i, h := range hosts {
		if i == 0 || h.zone != hosts[i-1].zone {
			text = fmt.Appendf(text, "  - locality:\n      region: %s\n      zone: %s\n    lb_endpoints:\n", h.region(), h.zone)
		}

		status := "HEALTHY"
		if s.Canaries && i == 0 {
			status = "DRAINING"
		}
		text = fmt.Appendf(text, hostFormat, h.ip, health, status, h.weight, h.pod)
		if s.Canaries {
			text = fmt.Appendf(text, "          envoy.lb:\n            version: v%d\n", 1+i%2)
		}
	}
	return text
}

// Inventory returns the hosts of a cluster as a CSV list for edit sync.
func (s Site) Inventory(cluster int) []byte {
	text := []byte("address,port,region,zone,weight,metadata.istio.workload\n")
	for _, h := range s.hosts()[cluster] {
		text = fmt.Appendf(text, "%s,8080,%s,%s,%d,%s\n", h.ip, h.region(), h.zone, h.weight, h.pod)
	}
	return text
}
