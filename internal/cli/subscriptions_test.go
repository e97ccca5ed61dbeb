package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

func edsFrom(server string) string {
	return "type: EDS, eds_cluster_config: {eds_config: {api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: " + server + "}}]}}}"
}

// editBootstrap replaces text in the file of a --bootstrap flag.
func editBootstrap(t *testing.T, flag string, oldNew ...string) string {
	t.Helper()
	text, err := os.ReadFile(strings.TrimPrefix(flag, "--bootstrap="))
	if err != nil {
		t.Fatal(err)
	}
	return "--bootstrap=" + saveIn(t, t.TempDir(), "envoy.yaml", strings.NewReplacer(oldNew...).Replace(string(text)))
}

// overHTTP2 lets the clusters of bootstrapFor reach a gRPC server.
func overHTTP2(t *testing.T, flag string) string {
	t.Helper()
	const options = " http2_protocol_options: {},"
	return editBootstrap(t, flag, "{name: xds,", "{name: xds,"+options, "{name: local,", "{name: local,"+options)
}

func TestServerIsAskedAsTheBootstrapSays(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	two := base.plus(edsCluster("next", "192.0.2.9"))
	misspelt := two.with("cluster_name: web", "cluster_name: webs")
	staticWeb := "  - {" + strings.TrimPrefix(inlineCluster("web", "STATIC", "192.0.2.7"), "cds ") + "}"
	for name, tt := range map[string]struct {
		resources       resourceSet
		kind            serverKind
		static, command string
		code            int
		want            string
	}{
		"own stream":             {two.with(edsOverADS, edsFrom("xds")), ordinaryADS, "", "validate", 0, "2 assignments"},
		"own stream in ADS mode": {two.with(edsOverADS, edsFrom("xds")), cacheInADSMode, "", "validate", 4, "separate streams.*ads=false"},
		"one stream by flag":     {two.with(edsOverADS, edsFrom("xds")), cacheInADSMode, "", "validate --service=ads", 0, "2 assignments"},
		"second server":          {base.plus("cds name: db, " + edsFrom("local")), ordinaryADS, "", "validate", 0, `not checked: some assignments.*"db" from another server`},
		"static, second server":  {base.with("cluster: web", "cluster: db"), ordinaryADS, "  - {name: db, " + edsFrom("local") + "}", "why", 0, "did not ask"},
		"similar name":           {misspelt.with("[shop]", "[shop, shop]"), ordinaryADS, "", "validate", 4, `route-invalid.*but has "webs"|but has "webs".*route-invalid`},
		"withheld":               {misspelt, cacheInADSMode, "", "fetch", 4, `"next".*withholds all assignments`},
		"requests fail":          {misspelt, ordinaryADS, "", "simulate --route=shop/", 4, "100% of requests find no endpoint"},
		"other shares stay":      {base.plus("cds name: db, " + edsOverADS), ordinaryADS, "", "simulate --route=shop/", 4, `192.0.2.1:8080 UNKNOWN 1 50`},
		"no listeners":           {base.without("lds"), ordinaryADS, "", "validate", 4, "subscribes to listeners.*not checked: listeners"},
		"shadowed":               {base, ordinaryADS, staticWeb, "validate", 0, "cluster-shadowed"},
		"static cluster is used": {base, ordinaryADS, staticWeb, "simulate --route=shop/", 0, "192.0.2.7"},
		"static and served":      {two, cacheInADSMode, "  - {name: web, " + edsOverADS + "}", "validate", 0, "2 assignments.*: 1 warning"},
		"static in a watch":      {two.with("cds name: web, "+edsOverADS+"\n", ""), cacheInADSMode, "  - {name: web, " + edsOverADS + "}", "watch --until=true", 0, "web 1 2 endpoints"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := tt.resources.asServer(t, tt.kind)
			args := append(strings.Fields(tt.command), server, overHTTP2(t, bootstrapFor(t, server, tt.static)))
			if tt.code == exit.Unanswered {
				expectAtTimeout(t, 2*time.Second, tt.code, tt.want, args...)
			} else {
				expectRun(t, tt.code, tt.want, append(args, "--timeout=30s")...)
			}
		})
	}
}

func TestBootstrapWithoutCDS(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).asServer(t, ordinaryADS)
	bootstrap := editBootstrap(t, bootstrapFor(t, server, ""), "cds_config: {ads: {}}, ", "")
	expectRun(t, 1, "^requests fail.*no cds_config", "why", server, bootstrap)
	expectRun(t, 1, "route-cluster-unknown.*no cds_config", "validate", server, bootstrap)
	expectRun(t, 0, "192.0.2.1.*no cds_config", "fetch", server, bootstrap)
}

func TestBootstrapWithoutLDS(t *testing.T) {
	t.Parallel()
	for listener, code := range map[string]int{socketListener: 1, apiListener: 0} {
		server := shopResources(listener).asServer(t, ordinaryADS)
		bootstrap := editBootstrap(t, bootstrapFor(t, server, ""), "lds_config: {ads: {}}, ", "")
		expectRun(t, code, "no lds_config|Envoy accepts", "validate", server, bootstrap)
	}
}

func TestSecondServerIsNoRemoval(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).plus(edsCluster("next", "192.0.2.9")).with(edsOverADS, edsFrom("local"))
	server := resources.asServer(t, ordinaryADS)
	expectRun(t, 0, "did not ask", "diff", resources.asFiles(t), server, bootstrapFor(t, server, ""), "--gate=harm")
}

func TestPartialAnswerReplacesNoFile(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).plus("cds name: spare, "+edsOverADS).asServer(t, withholdsSpare)
	saved := filepath.Join(t.TempDir(), "saved.yaml")
	expectRun(t, 4, "spare", "fetch", server, "--plaintext", "-o", saved)
	expectRun(t, 0, "192.0.2.1", "simulate", saved)
	expectRun(t, 4, "was not replaced", "fetch", server, "--plaintext", "-o", saved)
}

func TestServerWithOnlyEDS(t *testing.T) {
	t.Parallel()
	assignments := shopResources(socketListener).without("lds", "rds", "cds")
	refuses, silent := assignments.asServer(t, onlyEDS), assignments.asServer(t, ordinaryADS)
	recording := filepath.Join(t.TempDir(), "eds.rec")
	for _, args := range [][]string{
		{"fetch", refuses, "--record", recording}, {"fetch", refuses, "--transport=delta"}, {"fetch", silent, shortWait},
		{"watch", refuses, "--until=size(endpoints) == 2"},
	} {
		stdout, stderr, code := runMain(t, append(args, "--plaintext", "--timeout=30s")...)
		if code != 0 || !strings.Contains(stdout, "web") || strings.Count(withoutSlowAnswerNotes(stderr), "note:") != 1 {
			t.Errorf("%q: exit code %d, want the assignment and one note:\n%s%s", args, code, stdout, stderr)
		}
	}
	expectRun(t, 0, `not checked: clusters, listeners\s+Checked 1 assignment`, "validate", refuses, "--plaintext")
	expectRun(t, 0, "192.0.2.2", "simulate", refuses, "--plaintext")
	expectRun(t, 0, "web 1 2 endpoints", "replay", recording)
}

func TestSavedServerEqualsItself(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).with("cluster: web", "cluster: local").asServer(t, ordinaryADS)
	bootstrap := bootstrapFor(t, server, "")
	saved := saveIn(t, t.TempDir(), "saved.yaml", expectRun(t, 0, "", "fetch", server, bootstrap, "--with-listeners"))
	expectRun(t, 0, "PASS", "diff", saved, server, bootstrap, "--gate=harm")
	expectRun(t, 0, "PASS", "diff", saved, server, "--plaintext", "--gate=harm")
	expectRun(t, 0, "192.0.2.50", "simulate", saved, "--route=shop/")
}

// serveRequests starts a server that passes the first request of each stream to a function, which may send any responses.
func serveRequests(t *testing.T, handle func(context.Context, *discoveryv3.DiscoveryRequest, func(resourceSet))) string {
	t.Helper()
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		request := &discoveryv3.DiscoveryRequest{}
		if err := stream.RecvMsg(request); err != nil {
			return err
		}
		handle(stream.Context(), request, func(resources resourceSet) {
			var bodies []*anypb.Any
			for _, r := range resources.decoded(t) {
				bodies = append(bodies, r.Any)
			}
			_ = stream.SendMsg(&discoveryv3.DiscoveryResponse{TypeUrl: request.GetTypeUrl(), Resources: bodies})
		})
		for {
			if err := stream.RecvMsg(request); err != nil {
				return err
			}
		}
	})
	t.Cleanup(stop)
	return "xds://" + address
}

func assignmentOf(name, host string) resourceSet {
	return resourceSet(edsCluster(name, host)).without("cds")
}

func TestStreamsAreLimited(t *testing.T) {
	t.Parallel()
	var clusters []string
	for i := range 250 {
		clusters = append(clusters, fmt.Sprintf("cds name: c%d, %s", i, edsFrom("xds")))
	}

	// serve holds its answers until the client gives up a stream, so that a fetch opens as many as it ever would.
	serve := func() (server string, release context.CancelFunc) {
		held, release := context.WithCancel(t.Context())
		var streams openStreams
		return serveRequests(t, func(ctx context.Context, request *discoveryv3.DiscoveryRequest, send func(resourceSet)) {
			if request.GetTypeUrl() == string(served.Clusters) {
				send(resourceSet(strings.Join(clusters, "\n")))
				return
			}
			if open := streams.add(ctx); open > 100 {
				t.Errorf("%d streams are open at once", open)
				release()
			}

			context.AfterFunc(ctx, release)
			<-held.Done()
			for _, name := range request.GetResourceNames() {
				send(assignmentOf(name, "192.0.2.1"))
			}
		}), release
	}

	server, _ := serve()
	expectRun(t, 0, "250 assignments", "fetch", server, "--plaintext", "--timeout=60s")

	server, release := serve()
	release() // a watch keeps its streams open anyway
	expectRun(t, 0, "one more for all other", "watch", server, "--plaintext", "--max-updates=250", "--timeout=60s")
}

// openStreams has the contexts of a server's streams.
type openStreams struct {
	mu       sync.Mutex
	contexts []context.Context
}

// add records a stream, and returns how many have not ended.
func (s *openStreams) add(stream context.Context) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.contexts = slices.DeleteFunc(append(s.contexts, stream), func(ctx context.Context) bool { return ctx.Err() != nil })
	return len(s.contexts)
}

func TestSilentStreamsMakeRoom(t *testing.T) {
	t.Parallel()
	var clusters []string
	for i := range 120 {
		clusters = append(clusters, fmt.Sprintf("cds name: c%d, %s", i, edsFrom("xds")))
	}
	var streams atomic.Int32
	server := serveRequests(t, func(_ context.Context, request *discoveryv3.DiscoveryRequest, send func(resourceSet)) {
		if names := request.GetResourceNames(); request.GetTypeUrl() == string(served.Clusters) {
			send(resourceSet(strings.Join(clusters, "\n")))
		} else if len(names) > 0 && streams.Add(1) > 96 {
			send(assignmentOf(names[0], "192.0.2.1"))
		}
	})
	if stdout, stderr, _ := runMain(t, "fetch", server, "--plaintext", "--timeout=6s"); strings.Count(stdout, "192.0.2.1") < 24 {
		t.Errorf("the silent streams kept others from being opened:\n%s", stderr)
	}
}

func TestChangedClusterGetsANewStream(t *testing.T) {
	t.Parallel()
	cluster := resourceSet("cds name: web, " + edsFrom("xds"))
	first := make(chan struct{})
	var streams atomic.Int32
	server := serveRequests(t, func(_ context.Context, request *discoveryv3.DiscoveryRequest, send func(resourceSet)) {
		switch {
		case request.GetTypeUrl() == string(served.Clusters):
			send(cluster)
			<-first
			send(cluster + ", connect_timeout: 2s")
		case len(request.GetResourceNames()) == 0:
		case streams.Add(1) == 1:
			send(assignmentOf("web", "192.0.2.1"))
			close(first)
		default:
			send(shopResources(socketListener).without("lds", "rds", "cds"))
		}
	})
	expectRun(t, 0, "web", "watch", server, "--plaintext", "--until=size(endpoints) == 2", "--timeout=30s")
}

func TestCredentialsGoOnlyToTheirServer(t *testing.T) {
	t.Parallel()
	second := serveRequests(t, func(ctx context.Context, _ *discoveryv3.DiscoveryRequest, send func(resourceSet)) {
		if len(metadata.ValueFromIncomingContext(ctx, "x-token")) > 0 {
			t.Error("the second server got the token of the first")
		}
		send(assignmentOf("db", "192.0.2.8"))
	})
	first := shopResources(socketListener).asServer(t, ordinaryADS)
	bootstrap := editBootstrap(t, bootstrapFor(t, first, "  - {name: db, "+edsFrom("local")+"}"),
		"192.0.2.50, port_value: 8080", "127.0.0.1, port_value: "+second[strings.LastIndex(second, ":")+1:],
		"{cluster_name: xds}}", "{cluster_name: xds}, initial_metadata: [{key: x-token, value: s3cret}]}")
	expectRun(t, 0, "192.0.2.1.*did not ask", "fetch", bootstrap)
	expectRun(t, 0, "192.0.2.8", "fetch", second, bootstrap, "--plaintext")
}

// dumpOf returns the file of a proxy with one static cluster and listener, and further sections.
func dumpOf(t *testing.T, bootstrap, cluster, listener string, sections ...string) string {
	t.Helper()
	const admin = `"@type": type.googleapis.com/envoy.admin.v3.`
	return saveIn(t, t.TempDir(), "dump.yaml", fmt.Sprintf(`configs:
- {%[1]sBootstrapConfigDump, bootstrap: %[2]s}
- {%[1]sClustersConfigDump, static_clusters: [{cluster: {%[3]s}}]}
- {%[1]sListenersConfigDump, static_listeners: [{listener: {"@type": %[4]s, %[5]s}}]}
- {%[1]s%[6]s}
`, admin, bootstrap, cluster, served.Listeners, listener, strings.Join(sections, "}\n- {"+admin)))
}

func TestEditedBootstrapNeedsARestart(t *testing.T) {
	t.Parallel()
	cluster := strings.TrimPrefix(inlineCluster("web", "STRICT_DNS", "web.example.com"), "cds ")
	listener := strings.Replace(socketListener, rdsSource, "route_config: {"+virtualHosts+"}", 1)
	bootstrap := "{node: {cluster: edge}, static_resources: {clusters: [{" + cluster + "}], listeners: [{" + listener + "}]}}"
	dump := dumpOf(t, bootstrap, cluster, listener,
		"EndpointsConfigDump, static_endpoint_configs: [{endpoint_config: {cluster_name: web, endpoints: ["+localityOf("a", 1, "192.0.2.1")+"]}}]")
	file := func(oldNew ...string) string {
		return saveIn(t, t.TempDir(), "envoy.yaml", strings.NewReplacer(oldNew...).Replace(bootstrap))
	}
	expectRun(t, 0, "1 in sync", "status", dump, "--against", file())
	expectRun(t, 0, "", "diff", dump, file())
	expectRun(t, 0, "no cause", "why", dump, file("edge", "other", "web.example", "new.example"))
	for _, edited := range []string{file("web.example", "new.example"), file("prefix: /", "prefix: /v2")} {
		expectRun(t, 1, "needs a restart", "status", dump, "--against", edited)
		expectRun(t, 1, "needs a restart", "why", dump, edited)
		expectRun(t, 1, "", "diff", dump, edited)
	}
}

func TestStaticSubscriptionsAreCompared(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener).without("lds", "cds")
	cluster := "name: web, " + edsOverADS
	listener := strings.Replace(socketListener, "{ads: {}}", "{api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}", 1)
	dump := dumpOf(t, "{node: {id: edsctl}}", cluster, listener,
		"EndpointsConfigDump, dynamic_endpoint_configs: [{endpoint_config: {"+string(base.without("rds")[4:])+"}}]",
		`RoutesConfigDump, dynamic_route_configs: [{route_config: {"@type": `+string(served.Routes)+", name: main, "+virtualHosts+"}}]")
	status := func(code int, want string, resources resourceSet) {
		t.Helper()
		expectRun(t, code, want, "status", dump, "--plaintext", "--against", resources.asServer(t, streamPerType))
	}
	status(0, "covers endpoints, routes", base)
	status(1, "differs in route.* main", base.with("prefix: /", "prefix: /v2"))
	status(1, `stale.*the server has "new"`, base.with("rds name: main", "rds name: new"))
	status(1, `stale.*"next".*empty assignment`, base.with("cluster_name: web", "cluster_name: next"))
}
