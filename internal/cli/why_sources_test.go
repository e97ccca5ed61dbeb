package cli

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// causesOf returns "EFFECT CODE" for each cause that why reports.
func causesOf(t *testing.T, args ...string) []string {
	t.Helper()
	stdout, stderr, _ := runMain(t, slices.Concat([]string{"why", "--plaintext", "-o", "json"}, args)...)
	var report struct {
		Causes []struct{ Effect, Code string }
	}
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	var causes []string
	for _, c := range report.Causes {
		causes = append(causes, c.Effect+" "+c.Code)
	}
	return causes
}

// dumpOfNewEnvoy is that of a proxy that subscribes to everything.
const dumpOfNewEnvoy = `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {
	"node": {"id": "edsctl", "cluster": "edsctl"}, "dynamic_resources": {"cds_config": {"ads": {}}, "lds_config": {"ads": {}},
		"ads_config": {"api_type": "GRPC", "grpc_services": [{"google_grpc": {"target_uri": "xds", "stat_prefix": "xds"}}]}}}},
	{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "version_info": "0"}]}`

func TestAProxyHidesNoCauseOfItsServer(t *testing.T) {
	t.Parallel()
	for client, cases := range map[string][]agreementCase{"envoy": envoyCases(), "grpc": grpcCases()} {
		for _, c := range cases {
			t.Run(client+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				server := c.resources.asServer(t, ordinaryADS)
				proxy := saveIn(t, t.TempDir(), "config_dump.json", dumpOfNewEnvoy)
				if client == "grpc" {
					proxy = c.resources.asClient(t)
				}
				both := strings.Join(causesOf(t, proxy, server), ", ")
				for _, cause := range causesOf(t, server, "--as", client) {
					if _, code, _ := strings.Cut(cause, " "); !strings.Contains(both, code) {
						t.Errorf("the server alone has %q, but with the proxy there is only %q", cause, both)
					}
				}
			})
		}
	}
}

func TestClusterWaitCoversTheListenersOfANewProxy(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).with(routerFilter, "{name: envoy.filters.http.router}").asServer(t, slowWithListeners)
	proxy := saveIn(t, t.TempDir(), "config_dump.json", dumpOfNewEnvoy)
	if got := causesOf(t, proxy, server); !slices.Contains(got, "warning typed-config-missing") {
		t.Errorf("got %q", got)
	}
}

func TestWhyOnAGRPCClientAndItsServer(t *testing.T) {
	t.Parallel()
	base := shopResources(apiListener)
	otherDomain := base.with("[shop]", "[www]")
	socket := shopResources(socketListener)
	for name, tt := range map[string]struct {
		held, sent resourceSet
		kind       serverKind
		want       string
	}{
		"correct":           {held: base, sent: base},
		"no virtual host":   {held: otherDomain.without("cds", "eds"), sent: otherDomain, want: "requests_fail no-route"},
		"another authority": {held: otherDomain, sent: otherDomain, want: "requests_fail no-route"},
		"socket listener":   {held: socket.without("rds", "cds", "eds"), sent: socket, want: "requests_fail no-listener"},
		"old routes":        {held: base, sent: base.with("prefix: /", "prefix: /a"), want: "not_applied differs"},
		"old cluster":       {held: base, sent: base.with("type: EDS", "lb_policy: RING_HASH, type: EDS"), want: "not_applied differs"},
		"second service in ADS mode": {
			held: base, sent: base.plus("lds name: cart, " + apiListener), kind: cacheInADSMode, want: "possible resource-not-received",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := strings.Join(causesOf(t, tt.held.asClient(t), tt.sent.asServer(t, tt.kind)), ", "); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestServerIsExaminedBesideAProxyThatCannotBeCompared(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).with("192.0.2.2", "192.0.2.1").asServer(t, ordinaryADS)
	withoutEndpoints := strings.Replace(dumpOfNewEnvoy, `"version_info": "0"`,
		`"dynamic_active_clusters": [{"cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]`, 1)
	for _, proxy := range []string{saveIn(t, t.TempDir(), "config_dump.json", withoutEndpoints), "admin://" + serveHandler(t, http.NotFound)} {
		if got := causesOf(t, proxy, server); !slices.Contains(got, "warning duplicate-endpoint") {
			t.Errorf("beside %s: got %q", proxy, got)
		}
	}
}

func TestRouteToAClusterOfTheBootstrap(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).with("cluster: web", "cluster: local")
	dump := strings.NewReplacer(`"node"`, `"static_resources": {"clusters": [{"name": "local"}]}, "node"`,
		`"version_info"`, `"static_clusters": [{"cluster": {"name": "local"}}], "version_info"`).Replace(dumpOfNewEnvoy)
	proxy := saveIn(t, t.TempDir(), "config_dump.json", dump)
	for _, source := range []string{resources.asFiles(t), resources.asServer(t, ordinaryADS)} {
		if got := causesOf(t, source); !slices.Contains(got, "possible cluster-missing") {
			t.Errorf("%s alone: got %q", source, got)
		}
		if got := strings.Join(causesOf(t, proxy, source), ", "); strings.Contains(got, "cluster-missing") {
			t.Errorf("%s with the proxy: got %q", source, got)
		}
	}
}

func TestGRPCClientNeedsOnlyTheAssignmentsThatItReaches(t *testing.T) {
	t.Parallel()
	held := shopResources(apiListener)
	files := held.plus(edsCluster("other", "192.0.2.9")).asFiles(t)
	if stdout, stderr, code := runMain(t, "status", held.asClient(t), "--against", files); code != exit.OK {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
}

func TestServerOfAStaticEDSClusterIsRecognized(t *testing.T) {
	t.Parallel()
	address := shopResources(socketListener).atAddress(t, ordinaryADS)
	host, port, _ := strings.Cut(address, ":")
	bootstrap := saveIn(t, t.TempDir(), "envoy.yaml", `{node: {id: a, cluster: a}, static_resources: {clusters: [
  {name: cart, type: EDS, eds_cluster_config: {eds_config: {api_config_source: {api_type: REST, cluster_names: [other]}}}},
  {name: web, type: EDS, eds_cluster_config: {eds_config: {api_config_source: {api_type: REST, cluster_names: [plane]}}}},
  {name: plane, load_assignment: {cluster_name: plane, endpoints: [{lb_endpoints: [
    {endpoint: {address: {socket_address: {address: `+host+`, port_value: `+port+`}}}}]}]}}]}}`)
	expectRun(t, exit.Usage, "write xds://"+address, "why", bootstrap, address)
}
