package drift

import (
	"slices"
	"strings"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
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
			s := tt.pages.snapshot(t)
			new(ControlPlane).askForRouting(t.Context(), s, startADS(t, oneResponse{response: tt.response}))
			if got := summarize(s.verdict(new(problemSet).add(s), false)); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}

func responseWith(t *testing.T, typeURL string, m proto.Message) oneResponse {
	t.Helper()
	packed, err := anypb.New(m)
	if err != nil {
		t.Fatal(err)
	}
	return oneResponse{response: &discoveryv3.DiscoveryResponse{TypeUrl: typeURL, VersionInfo: "2", Resources: []*anypb.Any{packed}}}
}

func TestControlPlaneIsAskedForRouting(t *testing.T) {
	t.Parallel()
	const notSent = "main: not compared, because the control plane sent no route configuration"
	routes := func(name, domain string) oneResponse {
		host := &routev3.VirtualHost{Name: "a", Domains: []string{domain}}
		return responseWith(t, routesURL, &routev3.RouteConfiguration{Name: name, VirtualHosts: []*routev3.VirtualHost{host}})
	}
	held := withRoutes(hostA)
	noRoutes := held.edit("main.update_success: 1", "main.update_success: 0")
	noListeners := held.stat("listener_manager.lds.update_success: 0")
	for _, tt := range []struct {
		name   string
		pages  envoyPages
		names  []string
		server oneResponse
		want   string
		noted  bool
	}{
		{"equal routes", held, nil, routes("main", "a"), "in_sync", false},
		{"other routes", held, nil, routes("main", "b"), "stale differs:main=no_push", false},
		{"only a cluster is asked about", held, []string{"web"}, routes("main", "b"), "in_sync", false},
		{"the server lacks the routes", noRoutes, nil, routes("other", "a"), "stale not_received:main=not_served", true},
		{"a new stream gets the listeners", noListeners, nil, responseWith(t, listenerURL, &listenerv3.Listener{}), "stale not_received:LDS=request_ignored", true},
		{"it does not", noListeners, nil, routes("main", "a"), "stale not_received:LDS", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := tt.pages.snapshot(t)
			s.names = tt.names
			s.offer.isServer = true
			s.expected["web"] = s.clusters["web"].endpointSet
			new(ControlPlane).askForRouting(t.Context(), s, startADS(t, tt.server))
			if got, _ := explanations(reportOf(s)); got != tt.want || strings.Contains(notesOf(s), notSent) != tt.noted {
				t.Errorf("got %q with the notes %s, want %q", got, notesOf(s), tt.want)
			}
		})
	}
}
