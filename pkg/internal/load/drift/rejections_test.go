package drift

import (
	"net"
	"slices"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/xds"
)

// oneResponse answers a request for listeners or for the route configuration main, and closes the stream.
type oneResponse struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	response *discoveryv3.DiscoveryResponse
}

func (o oneResponse) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	request, err := stream.Recv()
	if err != nil || request.GetTypeUrl() == routesURL && !slices.Equal(request.GetResourceNames(), []string{"main"}) {
		return err
	}
	return stream.Send(o.response)
}

func TestControlPlaneSettlesRejections(t *testing.T) {
	t.Parallel()
	healthy := envoyPages{healthyDump, healthyClusters, healthyStats}
	routes := healthy.stat("http.in.rds.main.update_rejected: 1")
	versioned := routes.stat(`http.in.rds.main.version_text: "2"`)
	listeners := healthy.stat("listener_manager.lds.update_rejected: 1")
	rds := func(version string) *discoveryv3.DiscoveryResponse {
		m, err := anypb.New(&routev3.RouteConfiguration{Name: "main"})
		if err != nil {
			t.Fatal(err)
		}
		return &discoveryv3.DiscoveryResponse{TypeUrl: routesURL, VersionInfo: version, Resources: []*anypb.Any{m}}
	}
	lds := func(filter string) *discoveryv3.DiscoveryResponse {
		l, err := anypb.New(&listenerv3.Listener{Name: "in", FilterChains: []*listenerv3.FilterChain{{Filters: []*listenerv3.Filter{{Name: filter}}}}})
		if err != nil {
			t.Fatal(err)
		}
		return &discoveryv3.DiscoveryResponse{TypeUrl: listenerURL, Resources: []*anypb.Any{l}}
	}
	for _, tt := range []struct {
		name     string
		pages    envoyPages
		response *discoveryv3.DiscoveryResponse
		want     string
	}{
		{"current routes", versioned, rds("2"), "in_sync"},
		{"newer routes", versioned, rds("3"), "rejected rejected:main"},
		{"no versions", routes, rds(""), "rejected rejected:main"},
		{"no answer for routes", versioned, lds("http"), "rejected rejected:main"},
		{"routes from a file", versioned.edit(`"config_source": {"ads": {}}`, `"config_source": {"path": "x"}`), rds("2"), "rejected rejected:main"},
		{"valid listeners", listeners, lds("http"), "in_sync"},
		{"invalid listener", listeners, lds(""), "rejected rejected:in"},
		{"nothing counted", healthy, lds(""), "in_sync"},
		{"listeners from a file", listeners.edit(`"lds_config": {"ads": {}}`, `"lds_config": {"path": "x"}`), lds(""), "in_sync rejected_earlier:LDS"},
		{"no answer for listeners", listeners, rds("2"), "in_sync rejected_earlier:LDS"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			lis, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			server := grpc.NewServer()
			discoveryv3.RegisterAggregatedDiscoveryServiceServer(server, oneResponse{response: tt.response})
			go func() { _ = server.Serve(lis) }()
			defer server.Stop()
			s := tt.pages.snapshot(t)
			new(ControlPlane).askForRouting(t.Context(), s, xds.Options{Dial: xds.Dial{Target: lis.Addr().String(), Plaintext: true}})
			if got := summarize(s.verdict(new(problemSet).add(s), false)); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
