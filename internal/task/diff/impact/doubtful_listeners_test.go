package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestEditOfListenerThatEnvoyMayReject(t *testing.T) {
	t.Parallel()
	listener := func(name string, port int, routes string) string {
		const format = `{name: %s, address: {socket_address: {address: 0.0.0.0, port_value: %d}}, filter_chains: [{filters: [{name: http, typed_config: {` +
			`"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: %[1]s, ` +
			`http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}], ` +
			`route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [%[3]s]}]}}}]}]}`
		return fmt.Sprintf(format, name, port, routes)
	}
	const allClusters = "type_url: type.googleapis.com/envoy.config.cluster.v3.Cluster\n"
	site := func(front, back string) fileSet {
		return fileSet{
			"cds.yaml": allClusters + response("cluster.v3.Cluster", cluster("web", "", group("", "1"))),
			"lds.yaml": response("listener.v3.Listener", listener("front", 80, front), listener("back", 81, back)),
		}
	}
	shop, retired, added := to("/shop", "cluster: web"), to("/old", "cluster: retired"), to("/new", "cluster: web")
	before := site(retired+shop, shop)

	checkVerdicts(t, []verdictCase{
		{"new route", before, site(retired+shop+added, shop), "review unknown-cluster"},
		{"two new routes", before, site(retired+shop+added+to("/more", "cluster: web"), shop), "review unknown-cluster"},
		{"another listener", before, site(retired+shop, shop+added), "pass"},
		{"no effect on requests", before, before.edited("stat_prefix: front", "stat_prefix: edge"), "pass"},
		{"only the hosts", before, before.edited("192.0.2.1", "192.0.2.2"), "fail shift 100%"},
		{"repaired", before, site(shop, shop), "pass"},
	})

	reason := reasonOf(t, compareFiles(t, before, site(retired+shop+added, shop)), result.ReasonUnknownCluster)
	if !strings.Contains(reason.Message, `"retired"`) {
		t.Errorf("the reason does not name the missing cluster: %s", reason.Message)
	}
}

func TestEditOfListenerThatEnvoyRejects(t *testing.T) {
	t.Parallel()
	site := func(routes string) fileSet {
		return proxyWith(to("/old", "cluster: gone")+routes, cluster("web", "", group("", "1"))).edited("validate_clusters: false, ", "")
	}
	shop := to("/shop", "cluster: web")
	checkVerdicts(t, []verdictCase{{"new route", site(shop), site(shop + to("/cart", "cluster: web")), "review unknown-cluster"}})
}
