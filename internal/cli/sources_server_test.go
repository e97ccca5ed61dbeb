package cli

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// expectRun checks the exit code, and that the output matches a regular expression. It returns standard output.
func expectRun(t *testing.T, code int, pattern string, args ...string) string {
	t.Helper()
	stdout, stderr, got := runMain(t, args...)
	if got != code || !matchesUnwrapped(pattern, stdout+stderr) {
		t.Errorf("%q: exit code %d, want %d and %q in:\n%s%s", args, got, code, pattern, stdout, stderr)
	}
	return stdout
}

func matchesUnwrapped(pattern, output string) bool {
	return regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(output), " "))
}

func TestValidateAsksAsTheClient(t *testing.T) {
	t.Parallel()
	envoy, proxyless := shopResources(socketListener), shopResources(apiListener)
	twoTargets := proxyless.plus("lds name: cart, "+apiListener, inlineCluster("db", "STRICT_DNS", "db.example.com")).
		with("virtual_hosts: [", "virtual_hosts: [{name: cart, domains: [cart], routes: [{match: {prefix: /}, route: {cluster: db}}]}, ")
	misordered := envoy.with(routerFilter, routerFilter+", "+faultFilter)
	for _, tt := range []struct {
		name      string
		resources resourceSet
		kind      serverKind
		args      string // after the server's address
		code      int
		want      string
	}{
		{"a stream for each type", envoy.with("[shop]", "[shop, shop]"), streamPerType, "", 1, "route-invalid"},
		{"a delta stream for each type", misordered, streamPerType, " --transport=delta", 1, "filter-order"},
		{"no LDS", misordered, onlyCDSAndEDS, " -o json", 0, "listeners were not read: the server does not have that service"},
		{"silent LDS", envoy.without("lds", "rds"), ordinaryADS, " --cluster-wait=0", 0, "listeners were not read: none came in time"},
		{"silent RDS", envoy.without("rds"), ordinaryADS, " --timeout=3s", 1, `does not answer the request for route configuration "main"`},
		{"named assignment", misordered, ordinaryADS, "/web", 0, "1 assignment"},
		{"ADS mode", envoy, cacheInADSMode, "", 0, "1 assignment"},
		{"ADS mode and other routes", envoy.with("rds name: main", "rds name: new"), cacheInADSMode, "", 1, `named "main" is served; the server has "new"`},
		{"ADS mode and unused routes", envoy.plus("rds name: old"), cacheInADSMode, "", 1, `withholds route configuration "main"`},
		{"target", twoTargets, ordinaryADS, "/shop --as=grpc", 0, "1 assignment"},
		{"broken target", twoTargets, ordinaryADS, "/cart --as=grpc", 1, "grpc-cluster-type-unsupported"},
		{"assignment in place of a target", twoTargets, ordinaryADS, "/web --as=grpc", 0, "1 assignment"},
		{"unknown target", proxyless, ordinaryADS, "/shop:50051 --as=grpc --timeout=3s", 4, `no listener named "shop:50051" is served; the server has "shop"`},
		{"socket listener as a target", envoy, ordinaryADS, "/shop --as=grpc", 1, "has no api_listener"},
		{"no API listener", envoy, ordinaryADS, " --as=grpc", 1, "has no api_listener"},
		{"Envoy's clusters judged for gRPC", envoy, ordinaryADS, " --client=grpc", 0, "lists no API listener"},
		{"no cache for routes", envoy, muxWithoutRoutes, "", 1, `does not answer the request for route configuration "main"`},
		{"no listeners", envoy.without("lds", "rds"), ordinaryADS, " --transport=delta -v", 0, "the server has no listeners for this node"},
		{"ADS mode and one target", proxyless, cacheInADSMode, "/shop --as=grpc", 0, "1 assignment"},
		{"ADS mode and one of two targets", twoTargets, cacheInADSMode, "/shop --as=grpc", 1, `withholds listener "shop" .* "cart"`},
		{"ADS mode and any of two targets", twoTargets, cacheInADSMode, " --client=grpc", 1, "ads=false"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			expectRun(t, tt.code, tt.want, strings.Fields("validate --plaintext "+tt.resources.asServer(t, tt.kind)+tt.args)...)
		})
	}
}

// bootstrapFor returns the flag for an Envoy bootstrap with the static clusters "xds", which is the server, and "local".
func bootstrapFor(t *testing.T, server, more string) string {
	t.Helper()
	cluster := strings.NewReplacer("cds ", "", "8080", server[strings.LastIndex(server, ":")+1:]).Replace(inlineCluster("xds", "STATIC", "127.0.0.1"))
	return "--bootstrap=" + saveIn(t, t.TempDir(), "envoy.yaml", `node: {id: edsctl, cluster: edge}
dynamic_resources: {cds_config: {ads: {}}, lds_config: {ads: {}}, ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}
static_resources:
  clusters:
  - {`+cluster+`}
  - {`+strings.TrimPrefix(inlineCluster("local", "STATIC", "192.0.2.50"), "cds ")+"}\n"+more)
}

func TestServerIsLinkedWithItsBootstrap(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	from := func(cluster string) resourceSet {
		return base.with("eds_config: {ads: {}}", "eds_config: {api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: "+cluster+"}}]}}")
	}
	for _, tt := range []struct {
		resources       resourceSet
		static, command string
		code            int
		want            string
	}{
		{from("xds"), "", "validate", 0, "1 assignment"},
		{from("xds_cluster"), "", "validate", 1, "eds-source-cluster-unknown"},
		{base.with("cluster: web", "cluster: local"), "", "simulate --route=shop/", 0, "192.0.2.50"},
		{base.with("cluster: web", "cluster: local"), "", "fetch --with-listeners", 0, "192.0.2.50"},
		{base.without("cds").plus(edsCluster("next", "192.0.2.9")), "  - {name: web, " + edsOverADS + "}", "simulate --route=shop/", 0, "192.0.2.2"},
		{base.with("80}}", "81}}").with(rdsSource, "route_config: {}"), "  listeners: [{" + socketListener + "}]", "simulate --route=shop/", 0, "192.0.2.2"},
	} {
		server := tt.resources.asServer(t, cacheInADSMode)
		bootstrap := overHTTP2(t, bootstrapFor(t, server, tt.static))
		expectRun(t, tt.code, tt.want, append(strings.Fields(tt.command), server, bootstrap)...)
	}
}

func TestBootstrapAllowsPlaintextOnlyToItsOwnServer(t *testing.T) {
	t.Parallel()
	resources := shopResources(apiListener)
	own, other := resources.asServer(t, ordinaryADS), resources.asServer(t, ordinaryADS)
	text := fmt.Sprintf(`{"xds_servers": [{"server_uri": %q, "channel_creds": [{"type": "insecure"}]}], "node": {"locality": {"zone": "a"}}}`, strings.TrimPrefix(own, "xds://"))
	bootstrap := "--bootstrap=" + saveIn(t, t.TempDir(), "grpc.json", text)
	expectRun(t, 0, "75", "simulate", "xds:///shop", "--route=shop/", bootstrap)
	expectRun(t, 0, "1 assignment", "validate", own, bootstrap)
	expectRun(t, 0, "1 assignment", "validate", own, bootstrap, "--header=x-api-key:s3cret")
	expectRun(t, exit.Failure, "TLS", "validate", other, bootstrap, "--header=x-api-key:s3cret") // a header rules out the fallback
}

func TestDiffOfServers(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener).plus(inlineCluster("db", "STRICT_DNS", "db.example.com")).
		with("domains", "request_headers_to_add: [{header: {key: authorization, value: s3cret}}], domains")
	server := base.asServer(t, ordinaryADS)
	bootstrap := bootstrapFor(t, server, "")
	diff := func(code int, want, other string, flags ...string) {
		t.Helper()
		expectRun(t, code, want, append([]string{"diff", other, server, "--plaintext"}, flags...)...)
	}
	for _, flags := range [][]string{{}, {"--with-clusters"}, {"--with-listeners"}, {"--with-listeners", bootstrap}} {
		dump := expectRun(t, 0, "192.0.2.1", append([]string{"fetch", server, "--plaintext"}, flags...)...)
		if hasInline := strings.Contains(dump, "db.example.com"); strings.Contains(dump, "s3cret") || hasInline != (len(flags) > 0) {
			t.Errorf("fetch %q prints:\n%s", flags, dump)
		}
		saved := saveIn(t, t.TempDir(), "saved.yaml", dump)
		diff(0, "", saved)
		diff(0, "", saved, bootstrap)
		expectRun(t, 0, "", "why", saved)
	}
	diff(0, "", base.asFiles(t))
	diff(1, "db 1 change", shopResources(socketListener).asFiles(t))
	diff(0, "not compared.*shop", base.without("lds", "rds").asFiles(t))
	diff(0, "not compared", base.with(socketListener, apiListener).asFiles(t))
	diff(1, "db", base.with("cluster: web", "cluster: db").asServer(t, ordinaryADS))
	diff(1, "second.*removed", base.plus("lds name: second, "+strings.Replace(socketListener, "80", "81", 1)).asFiles(t))
}

func TestSameRejectionInFilesAndServerIsNoChange(t *testing.T) {
	t.Parallel()
	correct := shopResources(socketListener)
	for _, rejected := range []resourceSet{correct.with("[shop]", "[shop, shop]"), correct.with("stat_prefix: in, ", "")} {
		files, server := rejected.asFiles(t), rejected.asServer(t, ordinaryADS)
		expectRun(t, 0, "rejects", "diff", files, server, "--plaintext")
		expectRun(t, 0, "rejects", "diff", server, files, "--plaintext")
		expectRun(t, 1, "rejects the new version", "diff", correct.asFiles(t), server, "--gate=harm", "--plaintext")
	}
}

func TestServedTypesThatEnvoyLacks(t *testing.T) {
	t.Parallel()
	serve := func(socketType string) string {
		snapshot := shopResources(socketListener).asSnapshot(t)
		settings := &anypb.Any{TypeUrl: "type.googleapis.com/" + socketType, Value: []byte("\x12\x06s3cret")}
		snapshot.GetResources(string(served.Clusters))["web"].(*clusterv3.Cluster).TransportSocket = &corev3.TransportSocket{
			Name: "tls", ConfigType: &corev3.TransportSocket_TypedConfig{TypedConfig: settings},
		}
		return serveSnapshot(t, snapshot, ordinaryADS)
	}
	expectRun(t, 1, "v2-type", "validate", "--plaintext", serve("envoy.api.v2.auth.UpstreamTlsContext"))
	custom := serve("example.Socket")
	expectRun(t, 0, "1 assignment", "validate", "--plaintext", custom)
	dump := expectRun(t, 0, "left out: example.Socket", "fetch", "--with-listeners", "--plaintext", custom)
	saved := saveIn(t, t.TempDir(), "saved.yaml", dump)
	expectRun(t, 0, "1 assignment", "validate", saved)
	expectRun(t, 0, "", "diff", saved, custom, "--plaintext")
}

// gRPC accepts a virtual host without a name, and a saved CSDS response must not be held to Envoy's constraints.
func TestOlderClientStatusIsNoDumpOfAServer(t *testing.T) {
	t.Parallel()
	saved := saveIn(t, t.TempDir(), "csds.json", `{"config": [{"xds_config": [
		{"route_config": {"dynamic_route_configs": [{"client_status": "ACKED",
			"route_config": {"@type": "`+string(served.Routes)+`", "name": "main", "virtual_hosts": [{"domains": ["shop"]}]}}]}},
		{"endpoint_config": {"dynamic_endpoint_configs": [{"client_status": "ACKED", "endpoint_config": `+liveAssignment+`}]}}]}]}`)
	expectRun(t, 0, "1 assignment", "validate", saved)
}

func TestGateOnServers(t *testing.T) {
	t.Parallel()
	gate := func(code int, want, before string, after resourceSet, flags ...string) {
		t.Helper()
		expectRun(t, code, want, append([]string{"diff", before, after.asServer(t, ordinaryADS), "--gate=harm", "--plaintext"}, flags...)...)
	}
	base := shopResources(socketListener).plus(edsCluster("next", "192.0.2.9"))
	gate(1, `FAIL.*no route configuration named "main"`, base.asFiles(t), base.with("rds name: main", "rds name: new"))
	gate(0, "REVIEW", base.asFiles(t), base.with("eds_config", "service_name: pods, eds_config").with("cluster_name: web", "cluster_name: pods"))
	shared := shopResources(apiListener).plus(inlineCluster("db", "STATIC", "192.0.2.7"))
	gate(0, "PASS.*no API listener of the server reaches them: db", shared.asFiles(t), shared, "--client=grpc")

	db := inlineCluster("db", "STATIC", "192.0.2.7")
	toStatic := strings.Replace(virtualHosts, "cluster: web", "cluster: local", 1)
	proxy := saveIn(t, t.TempDir(), "dump.yaml", fmt.Sprintf(`configs:
- {"@type": type.googleapis.com/envoy.admin.v3.BootstrapConfigDump, bootstrap: {static_resources: {clusters: [{%s}]}}}
- dynamic_active_clusters: [{cluster: {%s}}]
- dynamic_listeners: [{name: shop, active_state: {listener: {"@type": %s, name: shop, %s}}}]
- dynamic_route_configs: [{route_config: {"@type": %s, name: main, %s}}]
`, strings.TrimPrefix(inlineCluster("local", "STATIC", "192.0.2.50"), "cds "), strings.TrimPrefix(db, "cds "),
		served.Listeners, socketListener, served.Routes, toStatic))
	gate(0, "PASS", proxy, base.with(virtualHosts, toStatic).without("cds", "eds").plus(db))
}

func TestUnusableListenersOfGRPC(t *testing.T) {
	t.Parallel()
	base := shopResources(apiListener)
	expectRun(t, 1, "gRPC rejects", "simulate", base.with(routerFilter, "").asFiles(t), "--client=grpc", "--route=shop/")
	withholds := base.plus("lds name: cart, "+apiListener).asServer(t, cacheInADSMode)
	expectRun(t, 0, "100% of requests find no endpoint", "simulate", withholds, "--client=grpc", "--route=shop/", "--plaintext")
	expectRun(t, 1, "api_listener.*withholds", "fetch", withholds, "--client=grpc", "--with-listeners", "--plaintext")
	expectRun(t, 1, "has no api_listener", "validate", shopResources(socketListener).asClient(t), "--plaintext")
	expectRun(t, 1, `: 1 error\.`, "validate", base.with("[shop]", "[cart]").without("cds", "eds").asClient(t), "--plaintext")
}

func TestMissingClusterWithoutWeightIsHarmless(t *testing.T) {
	t.Parallel()
	retired := strings.Replace(splitRoute, "weight: 1", "weight: 0", 1)
	for client, listener := range map[string]string{"envoy": socketListener, "grpc": apiListener} {
		server := shopResources(listener).with("cluster: web", retired).asServer(t, ordinaryADS)
		if out := expectRun(t, 0, "1 route configuration", "validate", server, "--client", client, "--plaintext"); strings.Contains(out, `"next"`) {
			t.Errorf("%s: validate reports the cluster:\n%s", client, out)
		}
	}
}

func TestEmptyRoutingResponseIsNoError(t *testing.T) {
	t.Parallel()
	dir := shopResources(socketListener).without("lds", "rds").asFiles(t)
	saveIn(t, dir, "lds.yaml", "{version_info: '1', resources: [], type_url: "+string(served.Listeners)+"}")
	expectRun(t, 0, "1 assignment", "validate", dir)
}

func TestEmptyCDSResponseHasNoCluster(t *testing.T) {
	t.Parallel()
	dir := shopResources(socketListener).without("cds", "eds").asFiles(t)
	saveIn(t, dir, "cds.yaml", "{version_info: '1', resources: [], type_url: "+string(served.Clusters)+"}")
	expectRun(t, 0, `route-cluster-unknown.*: 1 warning\.`, "validate", dir)
}

func TestSlowServerLacksOneOfSeveralClusters(t *testing.T) {
	t.Parallel()
	server := shopResources(apiListener).with("cluster: web", splitRoute).asServer(t, slowWithClusters)
	expectRun(t, 1, `"next"`, "validate", server, "--plaintext", "--client=grpc")
}

func TestGatePrintsNoPlaceholder(t *testing.T) {
	t.Parallel()
	base := shopResources(apiListener)
	maglev := base.with("type: EDS", "type: EDS, lb_policy: MAGLEV")
	out := expectRun(t, 1, "unexpected lbPolicy MAGLEV", "diff", "-v", "--gate=harm", "--client=grpc", base.asFiles(t), maglev.asFiles(t))
	if strings.Contains(out, "<dump>") {
		t.Errorf("the report has a placeholder:\n%s", out)
	}
}

func TestGateAdviceForGRPCOmitsEnvoy(t *testing.T) {
	t.Parallel()
	base := shopResources(apiListener)
	rbac := base.with("domains", "typed_per_filter_config: {f: {"+extensions+"filters.http.rbac.v3.RBACPerRoute, rbac: {}}}, domains")
	out := expectRun(t, 0, "gRPC may still reject", "diff", "--gate=harm", "--client=grpc", base.asFiles(t), rbac.asFiles(t))
	if strings.Contains(out, "envoy --mode") {
		t.Errorf("the report has advice for Envoy:\n%s", out)
	}
}
