package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"

	"github.com/edsctl/edsctl/internal/dev/everyday"
)

const ledgerCluster = "outbound|7000||ledger.shop.svc.cluster.local"

// healthyMesh is what istiod sends to a sidecar when portal has port 80, and ledger has port 7000 and a VirtualService.
// On port 80, ledger then gets a spare virtual host, which has no short name, and whose cluster does not exist.
func healthyMesh() resourceSet {
	listener := func(port string) string {
		return "lds name: 0.0.0.0_" + port + ", bind_to_port: false, " +
			strings.NewReplacer("port_value: 80", "port_value: "+port, "main", `"`+port+`"`).Replace(socketListener)
	}
	host := func(service, port string, shortNames ...string) string {
		name := service + ".shop.svc.cluster.local"
		return fmt.Sprintf(`{name: "%s:%s", domains: [%s], routes: [{match: {prefix: /}, route: {cluster: "outbound|%[2]s||%[1]s"}}]}`,
			name, port, strings.Join(append(shortNames, name), ", "))
	}
	tcpProxy := func(cluster string) string {
		return `filters: [{name: tcp, typed_config: {` + extensions + `filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: tcp, cluster: ` + cluster + `}}]`
	}
	const anyHost = `{name: allow_any, domains: ["*"], routes: [{name: allow_any, match: {prefix: /}, route: {cluster: PassthroughCluster}}]}`

	return resourceSet(listener("80")).plus(
		listener("7000"),
		`lds name: virtualOutbound, address: {socket_address: {address: 0.0.0.0, port_value: 15001}}, use_original_dst: true, filter_chains: [`+
			`{name: virtualOutbound-blackhole, filter_chain_match: {destination_port: 15001}, `+tcpProxy("BlackHoleCluster")+`}, `+
			`{name: virtualOutbound-catchall-tcp, `+tcpProxy("PassthroughCluster")+`}]`,
		`rds name: "80", ignore_port_in_host_matching: true, virtual_hosts: [`+host("ledger", "80")+", "+host("portal", "80", "portal")+", "+anyHost+"]",
		`rds name: "7000", ignore_port_in_host_matching: true, virtual_hosts: [`+host("ledger", "7000", "ledger")+", "+anyHost+"]",
		"cds name: BlackHoleCluster, type: STATIC",
		"cds name: PassthroughCluster, type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED",
		edsCluster("outbound|80||portal.shop.svc.cluster.local", "192.0.2.1"),
		edsCluster(ledgerCluster, "192.0.2.2"),
	)
}

// asSidecarDump returns the sections of the config dump of a sidecar that holds the resources.
func (s resourceSet) asSidecarDump(t *testing.T, node string) []map[string]any {
	t.Helper()
	// Envoy lists an assignment even for a cluster that has no hosts.
	all := s.plus("eds cluster_name: BlackHoleCluster", "eds cluster_name: PassthroughCluster").asJSON(t)
	var listeners []any
	for _, listener := range all["lds"] {
		listeners = append(listeners, map[string]any{"listener": listener})
	}
	bootstrap := map[string]any{"node": map[string]any{
		"id": node, "cluster": "portal.shop", "user_agent_name": "envoy",
		"user_agent_build_version": map[string]any{"version": map[string]any{"major_number": 1, "minor_number": 40}},
	}}

	return []map[string]any{
		{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": bootstrap},
		dumpSection("ClustersConfigDump", "dynamic_active_clusters", "cluster", all["cds"]),
		dumpSection("EndpointsConfigDump", "dynamic_endpoint_configs", "endpoint_config", all["eds"]),
		dumpSection("ListenersConfigDump", "dynamic_listeners", "active_state", listeners),
		dumpSection("RoutesConfigDump", "dynamic_route_configs", "route_config", all["rds"]),
	}
}

func TestHealthyMesh(t *testing.T) {
	t.Parallel()
	const node = "sidecar~192.0.2.1~portal-1.shop~shop.svc.cluster.local"
	mesh := healthyMesh()
	sections := mesh.asSidecarDump(t, node)
	dump, err := json.MarshalIndent(map[string]any{"configs": sections}, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	pages := http.NewServeMux()
	pages.Handle("/", adminWithDump(sections...))
	pages.HandleFunc("/stats", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "control_plane.connected_state: 1\nserver.live: 1\nserver.state: 0\n")
	})
	admin := httptest.NewServer(pages)
	t.Cleanup(admin.Close)
	snapshots := cache.NewSnapshotCache(false, cache.IDHash{}, nil)
	if err := snapshots.SetSnapshot(t.Context(), node, mesh.asSnapshot(t)); err != nil {
		t.Fatal(err)
	}

	system := everyday.System{
		Dump:    saveIn(t, t.TempDir(), "config_dump.json", string(dump)),
		Admin:   "admin://" + admin.Listener.Addr().String(),
		Server:  []string{serveCache(t, snapshots, ordinaryADS), "--plaintext"},
		Node:    []string{"--node-id", node},
		Cluster: ledgerCluster,
		Route:   "ledger:7000/",
	}
	everyday.Check(t, system, func(t *testing.T, args ...string) (string, int) {
		stdout, stderr, code := runMain(t, args...)
		return stdout + stderr, code
	})

	stdout, stderr, _ := runMain(t, "watch", system.Admin, "BlackHoleCluster", "--until", "true", "--timeout", "1m")
	if !strings.Contains(stdout, "no healthy upstream") {
		t.Errorf("watch leaves out a built-in cluster although it is named:\n%s%s", stdout, stderr)
	}
}
