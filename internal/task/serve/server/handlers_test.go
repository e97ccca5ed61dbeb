package server

import (
	"context"
	"testing"
	"time"

	cds "github.com/envoyproxy/go-control-plane/envoy/service/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	eds "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	lds "github.com/envoyproxy/go-control-plane/envoy/service/listener/v3"
	rds "github.com/envoyproxy/go-control-plane/envoy/service/route/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// TestServices asks each service of one type under the API's names of its methods, and leaves the type to it.
func TestServices(t *testing.T) {
	t.Parallel()
	s := start(t, Options{}, assignment("a", "127.0.0.1"))
	conn, err := grpc.NewClient(s.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ask := func(method string, req, resp any) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
		if err == nil {
			err = stream.SendMsg(req)
		}
		if err == nil {
			err = stream.RecvMsg(resp)
		}
		if err != nil {
			t.Fatalf("%s: %v", method, err)
		}
	}
	node, names := options(s.addr).Node, []string{"a"}
	for _, tt := range []struct{ sotw, delta, want string }{
		{cds.ClusterDiscoveryService_StreamClusters_FullMethodName, cds.ClusterDiscoveryService_DeltaClusters_FullMethodName, clusterURL},
		{eds.EndpointDiscoveryService_StreamEndpoints_FullMethodName, eds.EndpointDiscoveryService_DeltaEndpoints_FullMethodName, assignmentURL},
		{lds.ListenerDiscoveryService_StreamListeners_FullMethodName, lds.ListenerDiscoveryService_DeltaListeners_FullMethodName, listenerURL},
		{rds.RouteDiscoveryService_StreamRoutes_FullMethodName, rds.RouteDiscoveryService_DeltaRoutes_FullMethodName, routeURL},
	} {
		var whole discoveryv3.DiscoveryResponse
		ask(tt.sotw, &discoveryv3.DiscoveryRequest{Node: node, ResourceNames: names}, &whole)
		if got := whole.GetResources(); len(got) != 1 || got[0].GetTypeUrl() != tt.want {
			t.Errorf("%s: %v, want one %s", tt.sotw, got, tt.want)
		}
		var changes discoveryv3.DeltaDiscoveryResponse
		ask(tt.delta, &discoveryv3.DeltaDiscoveryRequest{Node: node, ResourceNamesSubscribe: names}, &changes)
		if got := changes.GetResources(); len(got) != 1 || got[0].GetResource().GetTypeUrl() != tt.want {
			t.Errorf("%s: %v, want one %s", tt.delta, got, tt.want)
		}
	}
}
