package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3" // for tlsCluster
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

const (
	namedRow = "fetch of one name among 3,000 clusters with TLS, CPU time, against receiving them"
	churnRow = "watch of 2,000 replaced names, peak memory, against fixed names"

	tlsClusters = 3000
	churnPushes = 200
	churnNames  = 10 // are replaced in each push
	steadyNames = 90
)

const tlsCluster = `{"type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}, "connect_timeout": "1s",
	"circuit_breakers": {"thresholds": [{"max_connections": 100000, "max_requests": 100000}]},
	"transport_socket": {"name": "envoy.transport_sockets.tls", "typed_config": {
		"@type": "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext", "sni": "mesh.example",
		"common_tls_context": {"alpn_protocols": ["h2"],
			"tls_certificate_sds_secret_configs": [{"name": "own", "sds_config": {"ads": {}}}],
			"combined_validation_context": {
				"default_validation_context": {"match_typed_subject_alt_names": [{"san_type": "URI", "matcher": {"prefix": "spiffe://example/"}}]},
				"validation_context_sds_secret_config": {"name": "roots", "sds_config": {"ads": {}}}}}}}}`

const plainCluster = `{"type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}`

func namedAgainstReceiving(ctx context.Context, w io.Writer, o options, p programs) (int, error) {
	addr, stop, err := listenADS(tlsCluster, 1, func(int) []string { return numbered("service", tlsClusters) })
	if err != nil {
		return 0, err
	}
	defer stop()

	fetch := command{p.edsctl, "fetch", "xds://" + addr, "service-0", "--plaintext", "--service", "ads", "--cluster-wait", "5s"}
	a, b, err := compare(ctx, 2*o.runs, fetch, slices.Concat(fetch, command{"--validate", "off"}))
	if err != nil {
		return 0, err
	}
	return row{name: namedRow}.print(w, "", a.cpu, b.cpu, "%.4g s", 2), nil
}

func churnAgainstFixedNames(ctx context.Context, w io.Writer, p programs) (int, error) {
	a, err := watchPushes(ctx, p, func(version int) string { return fmt.Sprint("preview-", version) })
	if err != nil {
		return 0, err
	}
	b, err := watchPushes(ctx, p, func(int) string { return "preview" })
	if err != nil {
		return 0, err
	}
	return row{name: churnRow}.print(w, "", a.bytes/mebibyte, b.bytes/mebibyte, "%.0f MiB", 2), nil
}

// watchPushes runs watch until it has seen every push. prefix begins the names that may be replaced.
func watchPushes(ctx context.Context, p programs, prefix func(version int) string) (sample, error) {
	const versions = 1 + churnPushes
	addr, stop, err := listenADS(plainCluster, versions, func(version int) []string {
		return append(numbered("steady", steadyNames), numbered(prefix(version), churnNames)...)
	})
	if err != nil {
		return sample{}, err
	}
	defer stop()

	updates := strconv.Itoa(versions * (steadyNames + churnNames))
	return command{p.edsctl, "watch", "xds://" + addr, "--plaintext", "--max-updates", updates, "--timeout", "5m"}.run(ctx)
}

func numbered(prefix string, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprint(prefix, "-", i)
	}
	return names
}

// listenADS serves copies of a cluster and their assignments on loopback. It moves on to the next version when the client has
// acknowledged the assignments of the current one.
func listenADS(clusterJSON string, versions int, names func(version int) []string) (addr string, stop func(), err error) {
	s := &versionedADS{cluster: &clusterv3.Cluster{}, versions: versions, names: names}
	if err := protojson.Unmarshal([]byte(clusterJSON), s.cluster); err != nil {
		return "", nil, err
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}

	rpc := grpc.NewServer()
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, s)
	go func() { _ = rpc.Serve(socket) }() // Stop ends it
	return socket.Addr().String(), rpc.Stop, nil
}

type versionedADS struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	cluster  *clusterv3.Cluster
	versions int
	names    func(version int) []string
}

type adsStream = discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer

func (s *versionedADS) StreamAggregatedResources(stream adsStream) error {
	for version := 1; version <= s.versions; version++ {
		if err := s.push(stream, version); err != nil {
			return err
		}
	}
	_, err := awaitEDS(stream, "none") // until the client leaves
	return err
}

func (s *versionedADS) push(stream adsStream, version int) error {
	names, nonce := s.names(version), strconv.Itoa(version)
	err := respond(stream, resource.ClusterType, nonce, names, func(name string) proto.Message {
		c := proto.CloneOf(s.cluster)
		c.Name = name
		return c
	})
	if err != nil {
		return err
	}

	if version == 1 { // the client may want only some
		if names, err = awaitEDS(stream, ""); err != nil {
			return err
		}
	}
	err = respond(stream, assignmentURL, nonce, names, func(name string) proto.Message { return endpoints(name, uint32(version)) })
	if err != nil {
		return err
	}
	_, err = awaitEDS(stream, nonce)
	return err
}

func respond(stream adsStream, typeURL, nonce string, names []string, build func(name string) proto.Message) error {
	response := &discoveryv3.DiscoveryResponse{TypeUrl: typeURL, VersionInfo: nonce, Nonce: nonce}
	for _, name := range names {
		packed, err := anypb.New(build(name))
		if err != nil {
			return err
		}
		response.Resources = append(response.Resources, packed)
	}
	return stream.Send(response)
}

// awaitEDS returns the names in the next request for assignments that has the nonce.
func awaitEDS(stream adsStream, nonce string) ([]string, error) {
	for {
		request, err := stream.Recv()
		if err != nil {
			return nil, err
		}
		if request.GetTypeUrl() == assignmentURL && request.GetResponseNonce() == nonce {
			return request.GetResourceNames(), nil
		}
	}
}
