package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
)

const (
	servedRow      = "validate xds:// with 1,000 clusters and routes, against the same resources in files"
	servedClusters = 1000
)

func serverAgainstFiles(ctx context.Context, w io.Writer, o options, p programs) (int, error) {
	dir := filepath.Join(o.dir, "served")
	snapshot, err := writeServed(dir)
	if err != nil {
		return 0, err
	}
	snapshots := cache.NewSnapshotCache(true, cache.IDHash{}, nil)
	if err := snapshots.SetSnapshot(ctx, "edsctl", snapshot); err != nil {
		return 0, err
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	rpc := grpc.NewServer()
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, server.NewServer(ctx, snapshots, nil))
	go func() { _ = rpc.Serve(socket) }() // Stop ends it
	defer rpc.Stop()

	r := row{
		name: servedRow, bar: 1.5,
		edsctl: command{p.edsctl, "validate", "xds://" + socket.Addr().String(), "--plaintext"}, baseline: command{p.edsctl, "validate", dir},
	}
	a, b, err := compare(ctx, 2*o.runs, r.edsctl, r.baseline)
	if err != nil {
		return 0, err
	}
	return r.print(w, "", a.seconds, b.seconds, "%.4g s", r.bar), nil
}

// writeServed writes one response of each type, and returns the same resources as a snapshot.
func writeServed(dir string) (*cache.Snapshot, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	files := map[string]string{resource.ListenerType: "lds", resource.RouteType: "rds", resource.ClusterType: "cds", resource.EndpointType: "eds"}
	byType := map[string][]types.Resource{}
	for typeURL, objects := range servedResources() {
		for i, object := range objects {
			objects[i] = fmt.Sprintf(`{"@type": %q, %s`, typeURL, strings.TrimPrefix(object, "{"))
		}
		text := fmt.Appendf(nil, `{"type_url": %q, "resources": [%s]}`, typeURL, strings.Join(objects, ",\n"))
		if err := os.WriteFile(filepath.Join(dir, files[typeURL]+".json"), text, 0o600); err != nil {
			return nil, err
		}
		var response discoveryv3.DiscoveryResponse
		if err := protojson.Unmarshal(text, &response); err != nil {
			return nil, err
		}
		for _, packed := range response.GetResources() {
			m, err := packed.UnmarshalNew()
			if err != nil {
				return nil, err
			}
			byType[typeURL] = append(byType[typeURL], m)
		}
	}
	return cache.NewSnapshot("1", byType)
}

// servedResources returns JSON objects by type: one listener, and a route, a cluster and ten endpoints for each service.
func servedResources() map[string][]string {
	const listener = `{"name": "in", "address": {"socket_address": {"address": "0.0.0.0", "port_value": 80}}, "filter_chains": [{"filters": [{
		"name": "http", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
		"http_filters": [{"name": "router", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}],
		"stat_prefix": "in", "rds": {"route_config_name": "main", "config_source": {"ads": {}}}}}]}]}`
	var hosts, clusters, assignments []string
	for i := range servedClusters {
		name := fmt.Sprintf("service-%d", i)
		hosts = append(hosts, fmt.Sprintf(`{"name": %q, "domains": [%[1]q], "routes": [{"match": {"prefix": "/"}, "route": {"cluster": %[1]q}}]}`, name))
		clusters = append(clusters, fmt.Sprintf(`{"name": %q, "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}`, name))
		assignments = append(assignments, protojson.MarshalOptions{}.Format(endpoints(name, 1)))
	}
	return map[string][]string{
		resource.ListenerType: {listener}, resource.ClusterType: clusters, resource.EndpointType: assignments,
		resource.RouteType: {`{"name": "main", "virtual_hosts": [` + strings.Join(hosts, ",\n") + `]}`},
	}
}
