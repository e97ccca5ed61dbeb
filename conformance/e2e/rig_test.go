//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/cors/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/router/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/network/dns_resolver/cares/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/anypb"
	"sigs.k8s.io/yaml"
)

// The parts of a working configuration. A rig expands the variables.
const (
	rigBootstrap = `
node: {id: rig, cluster: rig}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: $ADMIN}}}
dynamic_resources:
  cds_config: {ads: {}, initial_fetch_timeout: 2s}
  lds_config: {ads: {}, initial_fetch_timeout: 2s}
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds-grpc}}]}
static_resources:
  clusters:
  - name: xds-grpc
    connect_timeout: 600s
    http2_protocol_options: {}
    load_assignment:
      cluster_name: xds-grpc
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $XDS}}}}]}]
`
	rigListener = `
name: in
address: {socket_address: {address: 127.0.0.1, port_value: $LISTENER}}
filter_chains:
- filters:
  - name: http
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
      stat_prefix: in
      rds: {route_config_name: main, config_source: {ads: {}, initial_fetch_timeout: 2s}}
      http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
`
	rigRoutes     = "name: main\nvirtual_hosts: [{name: all, domains: ['*'], routes: [{match: {prefix: /}, route: {cluster: web}}]}]\n"
	rigCluster    = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}, initial_fetch_timeout: 2s}}\n"
	rigAssignment = "cluster_name: web\nendpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $BACKEND}}}}]}]\n"

	istioStatsMatcher = `
stats_config:
  stats_matcher:
    inclusion_list:
      patterns: [{prefix: cluster_manager}, {prefix: listener_manager}, {prefix: server}, {prefix: cluster.xds-grpc}, {prefix: wasm}]
`
	noStats = "stats_config: {stats_matcher: {reject_all: true}}\n"
)

// staticListener returns rigListener with its routes inline, as an item of the listeners of a bootstrap.
func staticListener(port string) string {
	indent := func(text string, depth int) string {
		return strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", depth))
	}
	routes := "route_config:" + indent("\nvalidate_clusters: false\n"+rigRoutes, 8)
	listener := replace(rigListener, "rds: {route_config_name: main, config_source: {ads: {}, initial_fetch_timeout: 2s}}", routes)
	return "\n  -" + indent(replace(listener, "$LISTENER", port), 4)
}

// The types of resources.
const (
	lds = resource.ListenerType
	rds = resource.RouteType
	cds = resource.ClusterType
	eds = resource.EndpointType
)

// rig is an Envoy, a go-control-plane server and a backend. They work together until a test changes something.
type rig struct {
	t         *testing.T
	bootstrap string
	vars      map[string]string
	server    *grpc.Server
	cache     cache.SnapshotCache
	snapshot  cache.Snapshot
	version   int
}

func newRig(t *testing.T) *rig {
	t.Helper()
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(backend.Close)
	failing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) }))
	t.Cleanup(failing.Close)
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, bootstrap: rigBootstrap, server: grpc.NewServer(), cache: cache.NewSnapshotCache(false, cache.IDHash{}, nil)}
	r.vars = map[string]string{
		"ADMIN": strconv.Itoa(freePort(t)), "LISTENER": strconv.Itoa(freePort(t)), "DIR": t.TempDir(),
		"XDS": portOf(lis.Addr()), "BACKEND": portOf(backend.Listener.Addr()), "FAILING": portOf(failing.Listener.Addr()),
	}
	// The cache answers a NACK with the same response, so the loop needs a brake.
	brake := server.CallbackFuncs{StreamRequestFunc: func(_ context.Context, _ int64, req *discoveryv3.DiscoveryRequest) error {
		if req.GetErrorDetail() != nil {
			time.Sleep(100 * time.Millisecond)
		}
		return nil
	}}
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(r.server, server.NewServer(t.Context(), r.cache, brake))
	go func() { _ = r.server.Serve(lis) }()
	t.Cleanup(r.server.Stop)
	return r.serve(lds, rigListener).serve(rds, rigRoutes).serve(cds, rigCluster).serve(eds, rigAssignment)
}

func portOf(address net.Addr) string {
	_, port, _ := net.SplitHostPort(address.String())
	return port
}

func (r *rig) expand(text string) string {
	return os.Expand(text, func(name string) string { return r.vars[name] })
}

func (r *rig) admin() string { return r.expand("127.0.0.1:$ADMIN") }

// serve replaces the resources of one type. Without any, the server does not answer requests for the type.
func (r *rig) serve(typeURL string, resources ...string) *rig {
	r.t.Helper()
	var messages []types.Resource
	for _, text := range resources {
		var wrapped anypb.Any
		data, err := yaml.YAMLToJSON([]byte(fmt.Sprintf("'@type': %s\n%s", typeURL, r.expand(text))))
		r.must(err)
		r.must(protojson.Unmarshal(data, &wrapped))
		m, err := wrapped.UnmarshalNew()
		r.must(err)
		messages = append(messages, m)
	}
	r.snapshot.Resources[cache.GetResponseType(typeURL)] = cache.Resources{}
	r.version++
	if len(resources) > 0 {
		r.snapshot.Resources[cache.GetResponseType(typeURL)] = cache.NewResources(strconv.Itoa(r.version), messages)
	}
	r.must(r.cache.SetSnapshot(context.Background(), "rig", &cache.Snapshot{Resources: r.snapshot.Resources}))
	return r
}

// configure appends to the bootstrap, after replacing pairs of texts in it.
func (r *rig) configure(more string, oldNew ...string) *rig {
	r.bootstrap = strings.NewReplacer(oldNew...).Replace(r.bootstrap) + more
	return r
}

// write replaces a file in $DIR by a move, which is what Envoy watches for.
func (r *rig) write(name, content string) *rig {
	r.t.Helper()
	r.must(os.Rename(writeFile(r.t, name, r.expand(content)), filepath.Join(r.vars["DIR"], name)))
	return r
}

// silent sets $SILENT to a port, for "tcp" or "udp", that never answers.
func (r *rig) silent(network string) *rig {
	r.t.Helper()
	if network == "udp" {
		conn, err := net.ListenPacket(network, "127.0.0.1:0")
		r.must(err)
		r.t.Cleanup(func() { _ = conn.Close() })
		r.vars["SILENT"] = portOf(conn.LocalAddr())
		return r
	}
	lis, err := net.Listen(network, "127.0.0.1:0")
	r.must(err)
	r.t.Cleanup(func() { _ = lis.Close() })
	r.vars["SILENT"] = portOf(lis.Addr())
	return r
}

// launch starts Envoy and waits for its admin interface.
func (r *rig) launch() *rig {
	r.t.Helper()
	config := writeFile(r.t, "envoy.yaml", r.expand(r.bootstrap))
	startEnvoy(r.t, config).waitFor(r.t, "starting main dispatch loop")
	return r
}

// start starts Envoy and waits until it has stopped waiting for configuration.
func (r *rig) start() *rig { return r.launch().await("/ready", "LIVE") }

func (r *rig) page(path string) string { return httpBody(r.t, http.MethodGet, r.admin()+path) }

func (r *rig) await(path, text string) *rig {
	r.t.Helper()
	eventually(r.t, text, func() bool { return strings.Contains(r.page(path), r.expand(text)) })
	return r
}

// awaitCount waits until a counter is above zero.
func (r *rig) awaitCount(name string) *rig {
	r.t.Helper()
	return r.await("/stats?usedonly", name+": ")
}

// stopServer stops the control plane and waits until Envoy has noticed.
func (r *rig) stopServer() *rig {
	r.server.Stop()
	return r.await("/clusters", "$XDS::cx_active::0")
}

// served sends requests through Envoy and counts those that the backend answered.
func (r *rig) served(requests int) (n int) {
	client := &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
	if !strings.Contains(r.page("/ready"), "LIVE") {
		client.Timeout = 100 * time.Millisecond // the port may be open, but nothing accepts connections
	}
	for range requests {
		if resp, err := client.Get(r.expand("http://127.0.0.1:$LISTENER/")); err == nil {
			_ = resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				n++
			}
		}
	}
	return n
}

// save writes admin pages, given by file name, into a new directory.
func (r *rig) save(pages map[string]string) (dir string) {
	r.t.Helper()
	dir = r.t.ArtifactDir()
	dir, err := os.MkdirTemp(dir, "pages")
	r.must(err)
	for name, path := range pages {
		r.must(os.WriteFile(filepath.Join(dir, name), []byte(r.page(path)), 0o600))
	}
	return dir
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
