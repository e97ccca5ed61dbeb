package source

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

func TestSilenceIsReportedAfterTwoSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		causes := make(chan string, 2)
		s := &Server{Options: xds.Options{Node: &corev3.Node{Id: "edge"}}, Proxy: NewProxy(nil, nil), OnSilence: func(cause string) { causes <- cause }}
		s.contact.HasSent.Store(true)
		for _, silence := range []time.Duration{1900 * time.Millisecond, 2100 * time.Millisecond} {
			heard := (&fetch{Fetched: newFetched(), server: s, requests: newRequests(), output: &fetchOutput{server: s}}).reportSilence()
			time.Sleep(silence)
			heard()
		}
		if len(causes) != 1 || !strings.Contains(<-causes, `for the node "edge"`) {
			t.Error("want one report, which names the node id")
		}
	})
}

func TestMisspeltNameGetsNoSecondNote(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for hasNoted, want := range map[bool]int{false: 1, true: 0} {
			notes := 0
			s := &Server{Proxy: NewProxy(nil, nil), OnSilence: func(string) { notes++ }}
			s.contact.HasSent.Store(true)
			f := &fetch{Fetched: newFetched(), server: s, requests: newRequests()}
			f.awaited.Store("listeners")
			f.hasNotedName.Store(hasNoted)

			heard := f.reportSilence()
			time.Sleep(2 * silenceAfter)
			heard()
			if notes != want {
				t.Errorf("name noted: %t; got %d more notes, want %d", hasNoted, notes, want)
			}
		}
	})
}

func TestReplyAppliesResponses(t *testing.T) {
	t.Parallel()
	sent := func(name string) xds.Resource { return xds.Resource{Name: name, Any: &anypb.Any{}} }
	for name, tt := range map[string]struct {
		kind served.Type
		next xds.Event
		want []string
	}{
		"listeners are replaced": {served.Listeners, xds.Event{Resources: []xds.Resource{sent("c")}}, []string{"c"}},
		"routes accumulate":      {served.Routes, xds.Event{Resources: []xds.Resource{sent("c"), sent("a")}}, []string{"a", "b", "c"}},
		"a heartbeat keeps one":  {served.Clusters, xds.Event{Resources: []xds.Resource{{Name: "a"}}}, []string{"a"}},
		"duplicates stay":        {served.Clusters, xds.Event{Resources: []xds.Resource{sent("a"), sent("a")}}, []string{"a", "a"}},
		"delta removes":          {served.Clusters, xds.Event{Message: &discoveryv3.DeltaDiscoveryResponse{}, Removed: []string{"a"}}, []string{"b"}},
	} {
		var r reply
		r.add(tt.kind, &xds.Event{Resources: []xds.Resource{sent("a"), sent("b")}})
		r.add(tt.kind, &tt.next)
		if got := served.Names(r.resources); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// stallingServer sends its assignment only once it has been asked for listeners, and never answers that request.
type stallingServer struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	askedForListeners context.Context
	noteListeners     context.CancelFunc
}

func (s *stallingServer) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return err
		}
		var resource proto.Message
		switch t := served.Type(request.GetTypeUrl()); {
		case request.GetResponseNonce() != "":
			continue
		case t == served.Listeners:
			s.noteListeners()
			continue
		case t == served.Clusters:
			resource = &clusterv3.Cluster{
				Name: "web", ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
				EdsClusterConfig: &clusterv3.Cluster_EdsClusterConfig{EdsConfig: overADS()},
			}
		default:
			<-s.askedForListeners.Done()
			resource = &endpointv3.ClusterLoadAssignment{ClusterName: "web"}
		}
		body, err := anypb.New(resource)
		if err != nil {
			return err
		}
		if err := stream.Send(&discoveryv3.DiscoveryResponse{TypeUrl: request.GetTypeUrl(), Nonce: "1", Resources: []*anypb.Any{body}}); err != nil {
			return err
		}
	}
}

func overADS() *corev3.ConfigSource {
	return &corev3.ConfigSource{ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}}
}

// The clusters are added to the list of subscriptions while the listeners are being read. This is for the race detector.
func TestListenersAreReadBesideSlowAssignments(t *testing.T) {
	t.Parallel()
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	handler := &stallingServer{}
	handler.askedForListeners, handler.noteListeners = context.WithCancel(t.Context())
	rpc := grpc.NewServer()
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, handler)
	go func() { _ = rpc.Serve(socket) }() // Stop ends it
	defer rpc.Stop()

	s := &Server{Options: xds.Options{Dial: xds.Dial{Target: socket.Addr().String(), Plaintext: true}}, Proxy: NewProxy(nil, nil)}
	s.Proxy.Subscriptions = subscription.FromBootstrap(&bootstrapv3.Bootstrap{
		DynamicResources: &bootstrapv3.Bootstrap_DynamicResources{CdsConfig: overADS(), AdsConfig: &corev3.ApiConfigSource{}},
	}, nil)
	s.Proxy.Subscriptions.Listeners = subscription.Assume("")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fetched, err := s.Fetch(ctx, func(*xds.Event) error { return nil })
	if err != nil || fetched.Resolve("web") == nil || fetched.Unread[served.Listeners] == "" {
		t.Errorf("got %v, %d assignments and the unread types %v; want web and no listeners", err, len(fetched.Assignments), fetched.Unread)
	}
}
