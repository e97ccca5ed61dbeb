//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clusterservice "github.com/envoyproxy/go-control-plane/envoy/service/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	listenerservice "github.com/envoyproxy/go-control-plane/envoy/service/listener/v3"
	routeservice "github.com/envoyproxy/go-control-plane/envoy/service/route/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/anypb"
	"sigs.k8s.io/yaml"
)

// requestLog has the names that each stream has asked for, by type.
type requestLog struct {
	mu    sync.Mutex
	names map[loggedType][]string
}

type loggedType struct {
	stream  *loggedStream
	typeURL string
}

type loggedStream struct {
	grpc.ServerStream
	method string
	log    *requestLog
}

func (s *loggedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	switch request := m.(type) {
	case *discoveryv3.DiscoveryRequest:
		s.log.names[loggedType{s, request.GetTypeUrl()}] = slices.Clone(request.GetResourceNames())
	case *discoveryv3.DeltaDiscoveryRequest:
		key := loggedType{s, request.GetTypeUrl()}
		s.log.names[key] = append(s.log.names[key], request.GetResourceNamesSubscribe()...)
	}
	return nil
}

// take empties the log, and returns a line for each stream and type. The lines hide only these intended differences:
//   - edsctl requests listeners and routes on a second ADS stream, so that a failure there does not lose the endpoints.
//   - Envoy may add names in several requests, and in another order.
//   - If routes or assignments are slow, edsctl also requests them without names, to learn which ones the server has.
func (l *requestLog) take() (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, names := range l.names {
		if len(names) > 0 || key.typeURL == cds || key.typeURL == lds {
			lines = append(lines, fmt.Sprint(key.stream.method, path.Ext(key.typeURL), slices.Compact(slices.Sorted(slices.Values(names)))))
		}
	}
	clear(l.names)
	slices.Sort(lines)
	return lines
}

// streamLayout has the config source of each type, or "" if its resources are static.
type streamLayout struct {
	cds, eds, lds, rds string
	alsoStatic         bool // the bootstrap has one served cluster too, and one that is not served
}

const (
	overADS        = "{ads: {}}"
	layoutServer   = "{api_type: $API, transport_api_version: V3, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}"
	overOwnStream  = "{api_config_source: " + layoutServer + "}"
	layoutEndpoint = "endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $PORT}}}}]}]"
)

var streamLayouts = map[string]streamLayout{
	"ADS":                            {cds: overADS, eds: overADS, lds: overADS, rds: overADS},
	"ADS with static clusters":       {eds: overADS, lds: overADS, rds: overADS},
	"ADS with static listeners":      {cds: overADS, eds: overADS, rds: overADS},
	"ADS with both kinds of cluster": {cds: overADS, eds: overADS, lds: overADS, rds: overADS, alsoStatic: true},
	"ADS except for EDS and RDS":     {cds: overADS, eds: overOwnStream, lds: overADS, rds: overOwnStream},
	"ADS except for CDS and LDS":     {cds: overOwnStream, eds: overADS, lds: overOwnStream, rds: overADS},
	"no ADS":                         {cds: overOwnStream, eds: overOwnStream, lds: overOwnStream, rds: overOwnStream},
	"no ADS, both kinds of cluster":  {cds: overOwnStream, eds: overOwnStream, rds: overOwnStream, alsoStatic: true},
	"only EDS and RDS":               {eds: overOwnStream, rds: overOwnStream},
	"only EDS":                       {eds: overOwnStream},
}

func (l streamLayout) cluster(name string) string {
	return fmt.Sprintf("name: %s, type: EDS, eds_cluster_config: {service_name: %[1]s-pods, eds_config: %s}", name, l.eds)
}

// resources returns the fields of each resource in YAML, by type.
func (l streamLayout) resources(t *testing.T) map[string][]string {
	all := map[string][]string{eds: {"cluster_name: local-pods, " + layoutEndpoint}}
	for _, name := range []string{"web", "api"} {
		routes := fmt.Sprintf("name: %s, virtual_hosts: [{name: all, domains: ['*'], routes: [{match: {prefix: /}, route: {cluster: %[1]s}}]}]", name)
		source := "route_config: {" + routes + "}"
		if l.rds != "" {
			source = fmt.Sprintf("rds: {route_config_name: %s, config_source: %s}", name, l.rds)
		}
		all[cds] = append(all[cds], l.cluster(name))
		all[eds] = append(all[eds], "cluster_name: "+name+"-pods, "+layoutEndpoint)
		all[rds] = append(all[rds], routes)
		all[lds] = append(all[lds], fmt.Sprintf(`name: %s, address: {socket_address: {address: 127.0.0.1, port_value: %d}},
    filter_chains: [{filters: [{name: http, typed_config: {stat_prefix: %[1]s, %[3]s,
    "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager,
    http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]}}]}]`,
			name, freePort(t), source))
	}
	return all
}

func (l streamLayout) bootstrap(resources map[string][]string, adminPort int) string {
	clusters := []string{"name: xds, http2_protocol_options: {}, load_assignment: {cluster_name: xds, " + layoutEndpoint + "}"}
	var dynamic []string
	if slices.Contains([]string{l.cds, l.eds, l.lds, l.rds}, overADS) {
		dynamic = append(dynamic, "ads_config: "+layoutServer)
	}
	if l.cds == "" {
		clusters = append(clusters, resources[cds]...)
	} else {
		dynamic = append(dynamic, "cds_config: "+l.cds)
	}
	if l.alsoStatic {
		clusters = append(clusters, l.cluster("web"), l.cluster("local"))
	}
	listeners := ""
	if l.lds == "" {
		listeners = "{" + strings.Join(resources[lds], "}, {") + "}"
	} else {
		dynamic = append(dynamic, "lds_config: "+l.lds)
	}
	return fmt.Sprintf(`admin: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}
dynamic_resources: {%s}
static_resources: {clusters: [{%s}], listeners: [%s]}
`, adminPort, strings.Join(dynamic, ", "), strings.Join(clusters, "}, {"), listeners)
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serveLogged serves resources to the node "edge" through every service.
func serveLogged(t *testing.T, socket net.Listener, resources map[string][]string, expand func(string) string) *requestLog {
	messages := map[string][]types.Resource{}
	for typeURL, texts := range resources {
		for _, text := range texts {
			data, err := yaml.YAMLToJSON(fmt.Appendf(nil, `{"@type": %s, %s}`, typeURL, expand(text)))
			mustSucceed(t, err)
			packed := &anypb.Any{}
			mustSucceed(t, protojson.Unmarshal(data, packed))
			m, err := packed.UnmarshalNew()
			mustSucceed(t, err)
			messages[typeURL] = append(messages[typeURL], m)
		}
	}
	snapshot, err := cache.NewSnapshot("1", messages)
	mustSucceed(t, err)
	snapshots := cache.NewSnapshotCache(false, cache.IDHash{}, nil)
	mustSucceed(t, snapshots.SetSnapshot(t.Context(), "edge", snapshot))
	log := &requestLog{names: map[loggedType][]string{}}
	rpc := grpc.NewServer(grpc.StreamInterceptor(func(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		return handle(service, &loggedStream{stream, path.Base(info.FullMethod), log})
	}))
	services := server.NewServer(t.Context(), snapshots, nil)
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, services)
	clusterservice.RegisterClusterDiscoveryServiceServer(rpc, services)
	endpointservice.RegisterEndpointDiscoveryServiceServer(rpc, services)
	listenerservice.RegisterListenerDiscoveryServiceServer(rpc, services)
	routeservice.RegisterRouteDiscoveryServiceServer(rpc, services)
	go func() { _ = rpc.Serve(socket) }()
	t.Cleanup(rpc.Stop)
	return log
}

func TestEdsctlAsksAsEnvoyDoes(t *testing.T) {
	for name, layout := range streamLayouts {
		for _, api := range []string{"GRPC", "DELTA_GRPC"} {
			t.Run(name+"/"+api, func(t *testing.T) {
				t.Parallel()
				socket, err := net.Listen("tcp", "127.0.0.1:0")
				mustSucceed(t, err)
				expand := strings.NewReplacer("$API", api, "$PORT", portOf(socket.Addr())).Replace
				resources, admin := layout.resources(t), freePort(t)
				log := serveLogged(t, socket, resources, expand)
				bootstrap := writeFile(t, "envoy.yaml", expand(layout.bootstrap(resources, admin)))
				envoy := startEnvoy(t, bootstrap, "--service-node", "edge", "--service-cluster", "shop") // the config dump lacks these
				waitForPort(t, admin)
				eventually(t, "Envoy is ready", func() bool { return strings.Contains(httpBody(t, http.MethodGet, loopback(admin)+"/ready"), "LIVE") })
				time.Sleep(100 * time.Millisecond) // for the last ACK
				want := log.take()
				if len(want) < 2 {
					t.Fatalf("Envoy asked only for %q:\n%s", want, envoy.output())
				}
				for _, args := range [][]string{
					{"validate", "xds://", "--bootstrap", bootstrap, "--node-id", "edge", "--fail-on", "warning"},
					{"status", loopback(admin), "--against", "xds://" + socket.Addr().String(), "--plaintext"},
				} {
					edsctl(t, args...).want(t, 0)
					if got := log.take(); !slices.Equal(got, want) {
						t.Errorf("%s asks for\n%q\nand Envoy for\n%q", args[0], got, want)
					}
				}
				edsctl(t, "status", loopback(admin), "--against", bootstrap).want(t, 0, "1 in sync")
			})
		}
	}
}
