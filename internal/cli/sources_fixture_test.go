package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	clusterservice "github.com/envoyproxy/go-control-plane/envoy/service/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	listenerservice "github.com/envoyproxy/go-control-plane/envoy/service/listener/v3"
	routeservice "github.com/envoyproxy/go-control-plane/envoy/service/route/v3"
	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Parts of the resources that tests replace.
const (
	extensions   = `"@type": type.googleapis.com/envoy.extensions.`
	routerFilter = `{name: router, typed_config: {` + extensions + `filters.http.router.v3.Router}}`
	faultFilter  = `{name: fault, typed_config: {` + extensions + `filters.http.fault.v3.HTTPFault}}`
	rdsSource    = `rds: {route_config_name: main, config_source: {ads: {}}}`
	httpManager  = `{` + extensions + `filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: in, ` +
		rdsSource + `, http_filters: [` + routerFilter + `]}`
	socketListener = `address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: ` + httpManager + `}]}]`
	apiListener    = `api_listener: {api_listener: ` + httpManager + `}`
	virtualHosts   = `virtual_hosts: [{name: shop, domains: [shop], routes: [{match: {prefix: /}, route: {cluster: web}}]}]`
	edsOverADS     = `type: EDS, eds_cluster_config: {eds_config: {ads: {}}}`
)

// resourceSet has one resource on each line: the name of its discovery service, a space and its fields in YAML.
type resourceSet string

var discoveryTypes = map[string]served.Type{"lds": served.Listeners, "rds": served.Routes, "cds": served.Clusters, "eds": served.Assignments}

func localityOf(zone string, weight int, host string) string {
	return fmt.Sprintf(`{locality: {zone: %s}, load_balancing_weight: %d, lb_endpoints: [{endpoint: {address: {socket_address: {address: %s, port_value: 8080}}}}]}`, zone, weight, host)
}

func inlineCluster(name, kind, host string) string {
	return fmt.Sprintf(`cds name: %s, type: %s, load_assignment: {cluster_name: %[1]s, endpoints: [%[3]s]}`, name, kind, localityOf("a", 1, host))
}

func edsCluster(name, host string) string {
	return fmt.Sprintf("cds name: %s, %s\neds cluster_name: %[1]s, endpoints: [%[3]s]", name, edsOverADS, localityOf("a", 1, host))
}

// shopResources are correct, and lead from the listener "shop" to two endpoints.
func shopResources(listener string) resourceSet {
	return resourceSet("lds name: shop, "+listener).plus("rds name: main, "+virtualHosts, "cds name: web, "+edsOverADS,
		"eds cluster_name: web, endpoints: ["+localityOf("a", 3, "192.0.2.1")+", "+localityOf("b", 1, "192.0.2.2")+"]")
}

func (s resourceSet) plus(lines ...string) resourceSet {
	return s + "\n" + resourceSet(strings.Join(lines, "\n"))
}

func (s resourceSet) with(old, replacement string) resourceSet {
	if !strings.Contains(string(s), old) {
		panic("the resources do not contain " + old)
	}
	return resourceSet(strings.Replace(string(s), old, replacement, 1))
}

func (s resourceSet) without(services ...string) resourceSet {
	lines := slices.DeleteFunc(strings.Split(string(s), "\n"), func(line string) bool { return slices.Contains(services, line[:3]) })
	return resourceSet(strings.Join(lines, "\n"))
}

// responses returns a DiscoveryResponse in YAML for each service that has resources.
func (s resourceSet) responses() map[string]string {
	texts := map[string]string{}
	for line := range strings.SplitSeq(string(s), "\n") {
		service, fields, _ := strings.Cut(line, " ")
		if texts[service] == "" {
			texts[service] = fmt.Sprintf("type_url: %s\nresources:\n", discoveryTypes[service])
		}
		texts[service] += fmt.Sprintf("- {\"@type\": %s, %s}\n", discoveryTypes[service], fields)
	}
	return texts
}

func saveIn(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func (s resourceSet) asFiles(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for service, text := range s.responses() {
		saveIn(t, dir, service+".yaml", text)
	}
	return dir
}

func (s resourceSet) decoded(t *testing.T) (resources []served.Resource) {
	t.Helper()
	for service, text := range s.responses() {
		var response discoveryv3.DiscoveryResponse
		if _, err := eds.NewLoader(eds.Options{}).Unmarshal([]byte(text), &response); err != nil {
			t.Fatal(err)
		}
		for _, body := range response.GetResources() {
			resources = append(resources, served.Decode(discoveryTypes[service], "", "1", body))
		}
	}
	return resources
}

func (s resourceSet) asSnapshot(t *testing.T) *cache.Snapshot {
	t.Helper()
	byType := map[string][]types.Resource{}
	for _, r := range s.decoded(t) {
		byType[r.Any.GetTypeUrl()] = append(byType[r.Any.GetTypeUrl()], r.Message)
	}
	snapshot, err := cache.NewSnapshot("1", byType)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// asClient returns the source of a gRPC client that holds all the resources.
func (s resourceSet) asClient(t *testing.T, absentClusters ...string) string {
	t.Helper()
	config := &statusv3.ClientConfig{}
	for _, r := range s.decoded(t) {
		config.GenericXdsConfigs = append(config.GenericXdsConfigs, &statusv3.ClientConfig_GenericXdsConfig{
			TypeUrl: r.Any.GetTypeUrl(), Name: cache.GetResourceName(r.Message), XdsConfig: r.Any, ClientStatus: adminv3.ClientResourceStatus_ACKED,
		})
	}
	for _, name := range absentClusters {
		config.GenericXdsConfigs = append(config.GenericXdsConfigs, &statusv3.ClientConfig_GenericXdsConfig{
			TypeUrl: string(served.Clusters), Name: name, ClientStatus: adminv3.ClientResourceStatus_DOES_NOT_EXIST,
		})
	}
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		return stream.SendMsg(&statusv3.ClientStatusResponse{Config: []*statusv3.ClientConfig{config}})
	})
	t.Cleanup(stop)
	return "csds://" + address
}

// serverKind is a way to set up go-control-plane.
type serverKind int

const (
	ordinaryADS serverKind = iota
	cacheInADSMode
	streamPerType
	onlyCDSAndEDS
	muxWithoutRoutes
	slowWithClusters
	slowWithListeners // slower than the shortest wait
	onlyEDS
	withholdsSpare // it says so at once, which saves the wait for a timeout
)

func (s resourceSet) asServer(t *testing.T, kind serverKind) string {
	t.Helper()
	return serveSnapshot(t, s.asSnapshot(t), kind)
}

func delayResponses(of served.Type, delay time.Duration) server.CallbackFuncs {
	return server.CallbackFuncs{StreamResponseFunc: func(_ context.Context, _ int64, request *cache.Request, _ *discoveryv3.DiscoveryResponse) {
		if request.GetTypeUrl() == string(of) {
			time.Sleep(delay)
		}
	}}
}

// serveSnapshot returns the source of a go-control-plane that has a snapshot for the node "edsctl".
func serveSnapshot(t *testing.T, snapshot *cache.Snapshot, kind serverKind, options ...grpc.ServerOption) string {
	t.Helper()
	snapshots := cache.NewSnapshotCache(kind == cacheInADSMode, cache.IDHash{}, nil)
	if err := snapshots.SetSnapshot(t.Context(), "edsctl", snapshot); err != nil {
		t.Fatal(err)
	}
	return serveCache(t, snapshots, kind, options...)
}

// serveCache is serveSnapshot for a test that changes the snapshot.
func serveCache(t *testing.T, snapshots cache.SnapshotCache, kind serverKind, options ...grpc.ServerOption) string {
	t.Helper()
	var answers cache.Cache = snapshots
	if kind == muxWithoutRoutes {
		answers = &cache.MuxCache{Classify: (*cache.Request).GetTypeUrl, Caches: map[string]cache.Cache{
			string(served.Listeners): snapshots, string(served.Clusters): snapshots, string(served.Assignments): snapshots,
		}}
	}
	var callbacks server.CallbackFuncs
	if kind == slowWithClusters {
		callbacks = delayResponses(served.Clusters, source.BriefClusterWait+200*time.Millisecond)
	}
	if kind == slowWithListeners {
		callbacks = delayResponses(served.Listeners, time.Second)
	}
	if kind == withholdsSpare {
		callbacks.StreamResponseFunc = func(_ context.Context, _ int64, request *cache.Request, response *discoveryv3.DiscoveryResponse) {
			if slices.Contains(request.GetResourceNames(), "spare") {
				response.ResourceErrors = []*discoveryv3.ResourceError{{
					ResourceName: &discoveryv3.ResourceName{Name: "spare"}, ErrorDetail: status.New(codes.PermissionDenied, "withheld").Proto(),
				}}
			}
		}
	}
	rpc, handler := grpc.NewServer(options...), server.NewServer(t.Context(), answers, callbacks)
	if kind != onlyEDS {
		clusterservice.RegisterClusterDiscoveryServiceServer(rpc, handler)
	}
	endpointservice.RegisterEndpointDiscoveryServiceServer(rpc, handler)
	switch kind {
	case ordinaryADS, cacheInADSMode, muxWithoutRoutes, slowWithClusters, slowWithListeners, withholdsSpare:
		discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, handler)
	case streamPerType:
		listenerservice.RegisterListenerDiscoveryServiceServer(rpc, handler)
		routeservice.RegisterRouteDiscoveryServiceServer(rpc, handler)
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = rpc.Serve(socket) }() // Stop ends it
	t.Cleanup(rpc.Stop)
	return "xds://" + socket.Addr().String()
}
