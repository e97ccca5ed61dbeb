package outagecases

import (
	"fmt"
	"strings"
)

// use is a way in which a proxy depends on the hosts that web has in the region east, or seems to. It also has the cluster other.
type use struct {
	name                string
	isNeeded            bool
	mayHaveOtherCallers bool // nothing shows that web is meant to get no requests

	routes          string
	filter          string // before the router
	tcpProxy        string // the settings of one, in place of routes
	members         string // of the aggregate cluster any
	hasSubsets      bool   // web has one for each region, and a host in the west
	hasNoFallback   bool   // for requests that select no subset
	hasEmptyCluster bool   // which is named empty
	hasNoPanic      bool   // in web
}

func uses() []use {
	to := func(cluster string) string { return "{match: {prefix: /}, route: {cluster: " + cluster + "}}" }
	split := func(weight int) string {
		return fmt.Sprintf("{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: web, weight: %d}, {name: other, weight: 1}]}}}", weight)
	}
	fraction := func(percent int) string {
		return fmt.Sprintf("{match: {prefix: /, runtime_fraction: {default_value: {numerator: %d}}}, route: {cluster: web}}, %s", percent, to("other"))
	}
	subset := func(cluster, side string) string {
		return to(cluster + ", metadata_match: {filter_metadata: {envoy.lb: {side: " + side + "}}}")
	}
	authorization := func(failsOpen bool) string {
		return fmt.Sprintf(`{name: authz, typed_config: {"@type": %sfilters.http.ext_authz.v3.ExtAuthz, failure_mode_allow: %t, `+
			`http_service: {server_uri: {uri: "http://web", cluster: web, timeout: 60s}}}}, `, extensions, failsOpen)
	}

	return []use{
		{name: "route", routes: to("web"), isNeeded: true},
		{name: "no route", routes: to("other"), mayHaveOtherCallers: true},
		{name: "first route", routes: to("web") + ", " + to("other"), isNeeded: true},
		{name: "shadowed route", routes: to("other") + ", " + to("web"), mayHaveOtherCallers: true},
		{name: "weight 9", routes: split(9), isNeeded: true},
		{name: "weight 0", routes: split(0)},
		{name: "fraction 90", routes: fraction(90), isNeeded: true},
		{name: "fraction 0", routes: fraction(0), mayHaveOtherCallers: true},
		{name: "mirrored route", routes: to("web, request_mirror_policies: [{cluster: other}]"), isNeeded: true},
		{name: "mirror", routes: to("other, request_mirror_policies: [{cluster: web}]"), mayHaveOtherCallers: true},
		{name: "TCP proxy", tcpProxy: "cluster: web", isNeeded: true},
		{name: "TCP proxy to another", tcpProxy: "cluster: other", mayHaveOtherCallers: true},
		{name: "filter that fails closed", routes: to("other"), filter: authorization(false), isNeeded: true},
		{name: "filter that fails open", routes: to("other"), filter: authorization(true), mayHaveOtherCallers: true},
		{name: "selected subset", routes: subset("web", "east"), hasSubsets: true, isNeeded: true},
		{name: "another subset", routes: subset("web", "west"), hasSubsets: true},
		{name: "only member", routes: to("any"), members: "web", isNeeded: true},
		{name: "first member", routes: to("any"), members: "web, other"},
		{name: "last member in service", routes: to("any"), members: "empty, web", hasEmptyCluster: true, isNeeded: true},
		{name: "standby member", routes: to("any"), members: "other, web"},
		{name: "subset of the first member", routes: subset("any", "east"), members: "web, other", hasSubsets: true, isNeeded: true},
		{name: "subset of a standby member", routes: subset("any", "east"), members: "other, web", hasSubsets: true},
		{name: "subset of a member without fallback", routes: subset("any", "east"), members: "web, other", hasSubsets: true, hasNoFallback: true, isNeeded: true},
		{name: "another subset of a member without fallback", routes: subset("any", "west"), members: "web, other", hasSubsets: true, hasNoFallback: true},
	}
}

func (u use) bootstrap() string {
	cluster := func(name, settings string) string {
		return fmt.Sprintf("  - {name: %[1]s, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./%[1]s.yaml}}}%[2]s}\n", name, settings)
	}
	settings := ""
	switch {
	case u.hasNoFallback:
		settings += ", lb_subset_config: {subset_selectors: [{keys: [side]}]}"
	case u.hasSubsets:
		settings += ", lb_subset_config: {fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [side], fallback_policy: NO_FALLBACK}]}"
	}
	if u.hasNoPanic {
		settings += ", common_lb_config: {healthy_panic_threshold: {value: 0}}"
	}

	clusters := []string{cluster("web", settings), cluster("other", "")}
	if u.hasEmptyCluster {
		clusters = append(clusters, cluster("empty", ""))
	}
	if u.members != "" {
		clusters = append(clusters, fmt.Sprintf(aggregate, u.members))
	}

	filter := fmt.Sprintf(manager, u.routes, u.filter)
	if u.tcpProxy != "" {
		filter = fmt.Sprintf(tcpProxy, u.tcpProxy)
	}
	return fmt.Sprintf(bootstrap, filter, strings.Join(clusters, ""))
}

const extensions = "type.googleapis.com/envoy.extensions."

const bootstrap = `node: {id: edge, cluster: edge}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}
static_resources:
  listeners:
  - name: in
    address: {pipe: {path: in.sock}}
    filter_chains:
    - filters:
      - name: proxy
        typed_config:
          stat_prefix: in
%s
  clusters:
%s`

const manager = `          "@type": ` + extensions + `filters.network.http_connection_manager.v3.HttpConnectionManager
          route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [%s]}]}
          http_filters: [%s{name: router, typed_config: {"@type": ` + extensions + `filters.http.router.v3.Router}}]`

const tcpProxy = `          "@type": ` + extensions + `filters.network.tcp_proxy.v3.TcpProxy
          %s`

const aggregate = `  - name: any
    lb_policy: CLUSTER_PROVIDED
    cluster_type: {name: envoy.clusters.aggregate, typed_config: {"@type": ` + extensions + `clusters.aggregate.v3.ClusterConfig, clusters: [%s]}}
`
