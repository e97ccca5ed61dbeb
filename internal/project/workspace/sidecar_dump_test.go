package workspace

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// sidecarDump has the listeners that istiod generates for services that share ports: cart speaks HTTP, db TCP, the
// protocol of auto is detected, and a VirtualService sends the connections for old to new.
func sidecarDump(nodeID string) string {
	const prefix = `"@type": type.googleapis.com/envoy.`
	tcp := func(cluster string) string {
		return fmt.Sprintf(`filters: [{name: tcp, typed_config: {%sextensions.filters.network.tcp_proxy.v3.TcpProxy,
			stat_prefix: a, cluster: %q}}]`, prefix, cluster)
	}
	http := func(routes string) string {
		const manager = prefix + "extensions.filters.network.http_connection_manager.v3.HttpConnectionManager"
		return fmt.Sprintf(`filters: [{name: http, typed_config: {%s, stat_prefix: a,
			rds: {route_config_name: %q, config_source: {ads: {}}}}}]`, manager, routes)
	}
	listener := func(name, address string, port int, chain string) string {
		return fmt.Sprintf(`{active_state: {listener: {%sconfig.listener.v3.Listener, name: %s,
			address: {socket_address: {address: %s, port_value: %d}}, filter_chains: [{%s}]}}}`, prefix, name, address, port, chain)
	}
	listeners := []string{
		listener("shared", "0.0.0.0", 8080, http("8080")),
		listener("db", "192.0.2.3", 8080, tcp("outbound|8080||db.shop.svc.example")),
		listener("other-db", "192.0.2.4", 8080, tcp("outbound|8080||db.other.svc.example")),
		listener("auto", "192.0.2.5", 8080, http("auto.shop.svc.example:8080")),
		listener("old", "192.0.2.6", 9000, "metadata: {filter_metadata: {istio: {config: a}}}, "+tcp("outbound|9000||new.shop.svc.example")),
		listener("new", "192.0.2.7", 9000, tcp("outbound|9000||new.shop.svc.example")),
		listener("virtualOutbound", "0.0.0.0", 15001, tcp("PassthroughCluster")),
	}
	return strings.ReplaceAll(fmt.Sprintf(`{configs: [
		{%[1]sadmin.v3.BootstrapConfigDump, bootstrap: {node: {id: %[2]q, cluster: a}}},
		{%[1]sadmin.v3.ClustersConfigDump, static_clusters: [{cluster: {%[1]sconfig.cluster.v3.Cluster, name: PassthroughCluster,
			type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED}}]},
		{%[1]sadmin.v3.ListenersConfigDump, dynamic_listeners: [%[3]s]},
		{%[1]sadmin.v3.RoutesConfigDump, dynamic_route_configs: [{route_config: {%[1]sconfig.route.v3.RouteConfiguration,
			name: "8080", ignore_port_in_host_matching: true, virtual_hosts: [
			{name: "cart.shop.svc.example:8080", domains: [cart, 192.0.2.2], routes: [{match: {prefix: /}, route: {cluster: cart}}]},
			{name: allow_any, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: PassthroughCluster}}]}]}}]}]}`,
		prefix, nodeID, strings.Join(listeners, ", ")), "\t", " ")
}

func TestListenerInSidecarDump(t *testing.T) {
	const node = "sidecar~192.0.2.1~web.shop~shop.svc.example"
	for _, tt := range []struct{ node, host, want, note string }{
		{node, "cart:8080", "shared", ""},
		{node, "db:8080", "db", ""},
		{node, "db.other:8080", "other-db", ""},
		{node, "db.other.svc.example.:8080", "other-db", ""},
		{node, "192.0.2.4:8080", "other-db", ""},
		{node, "auto.shop.svc:8080", "auto", ""},
		{node, "new:9000", "new", ""},
		{node, "192.0.2.6:9000", "old", ""},
		{node, "typo:8080", "shared", "no route for typo:8080"},
		{node, "cart", "virtualOutbound", "no route for port 80 of cart.shop.svc.example, only for 8080"},
		{node, "old:9000", "several listeners could receive the request, because the address of old is unknown: old, virtualOutbound", ""},
		{"a", "db.shop.svc.example:8080", "db", ""},
		{"a", "db:8080", "several listeners could receive the request: shared, auto", ""},
	} {
		w, args := openMesh(t, sidecarDump(tt.node), nil, nil)
		inv, err := w.Inventory(t.Context(), args)
		if err != nil {
			t.Fatal(err)
		}
		p := inv.Proxies()[0]
		request := route.Request{Host: tt.host, Path: "/"}
		flow, err := p.Find(request, "")
		got := fmt.Sprint(err)
		note := ""
		if err == nil {
			got = flow.Split(diag.Envoy, nil, p.SimulationOptions(nil)).Route.Listener
			note = strings.Join(p.ExplainCatchAll(request, flow).Format(nil), "")
		}
		if got != tt.want || !strings.Contains(note, tt.note) || (note == "") != (tt.note == "") {
			t.Errorf("%s: got %q with the note %q, want %q and %q", tt.host, got, note, tt.want, tt.note)
		}
	}
}

func TestSidecarWithoutInterception(t *testing.T) {
	text := strings.Replace(sidecarDump("sidecar~192.0.2.1~web.shop~shop.svc.example"), "virtualOutbound", "other", 1)
	w, args := openMesh(t, text, nil, nil)
	inv, err := w.Inventory(t.Context(), args)
	if err != nil {
		t.Fatal(err)
	}
	p := inv.Proxies()[0]
	for host, want := range map[string]string{"db:8080": "db", "cart:8080": "shared", "cart:15001": "other"} {
		flow, err := p.Find(route.Request{Host: host, Path: "/"}, "")
		if flow == nil {
			t.Fatalf("%s: no flow: %v", host, err)
		}
		if got := flow.Split(diag.Envoy, nil, p.SimulationOptions(nil)).Route.Listener; got != want {
			t.Errorf("%s: got %s, want %s", host, got, want)
		}
	}
}
