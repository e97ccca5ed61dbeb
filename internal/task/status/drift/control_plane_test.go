package drift

import (
	"context"
	"fmt"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// emptyADS serves the cluster web, but no assignment for it.
type emptyADS struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	cdsError, edsError codes.Code
	// giveUp ends the client's wait, in place of a timeout, once it has acknowledged the empty response.
	giveUp func()
}

func (a emptyADS) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	cluster, err := anypb.New(parseCluster(`{"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}`))
	for err == nil {
		var req *discoveryv3.DiscoveryRequest
		req, err = stream.Recv()
		if err != nil {
			break
		}
		resp, code := &discoveryv3.DiscoveryResponse{TypeUrl: req.GetTypeUrl(), VersionInfo: "c1", Nonce: "n"}, a.edsError
		isCDS := req.GetTypeUrl() == cluster.GetTypeUrl()
		if isCDS {
			resp.Resources, code = []*anypb.Any{cluster}, a.cdsError
		}
		switch {
		case code != codes.OK:
			return status.Error(code, "refused")
		case req.GetResponseNonce() == "":
			err = stream.Send(resp)
		case !isCDS:
			a.giveUp()
		}
	}
	return err
}

func TestControlPlaneWithoutTheAssignment(t *testing.T) {
	t.Parallel()
	const noAssignment = "web: not compared, because the control plane sent no assignment"
	empty := envoyPages{healthyDump, healthyClusters, healthyStats}
	withHost := empty.edit("web::added", "web::192.0.2.1:80::health_flags::healthy\nweb::added")
	rejectedCDS := empty.stat("cluster_manager.cds.update_rejected: 1")
	for _, tt := range []struct {
		name             string
		server           emptyADS
		pages            envoyPages
		state, note, err string
	}{
		{"the proxy has no endpoints either", emptyADS{}, empty, "in_sync", noAssignment, ""},
		{"the proxy has endpoints", emptyADS{}, withHost, "unknown comparison_failed", "", "the control plane sent no assignment for web"},
		{"the proxy lacks the cluster", emptyADS{}, envoyPages{healthyDump, "", healthyStats}.edit("dynamic_active_clusters", "x"), "stale differs:web", "", ""},
		{"the current CDS version is applied", emptyADS{}, rejectedCDS, "in_sync", "CDS: " + recovered, ""},
		{"the same clusters under an older version", emptyADS{}, rejectedCDS.edit(`"c1"`, `"c0"`), "in_sync", "CDS: " + recovered, ""},
		{"other clusters under an older version", emptyADS{}, rejectedCDS.edit(`"c1"`, `"c0"`, `"type": "EDS"`, `"type": "EDS", "connect_timeout": "9s"`), "rejected rejected:CDS differs:web", "", ""},
		{"no CDS", emptyADS{cdsError: codes.Unimplemented}, withHost, "unknown comparison_failed", "does not serve CDS", "sent no assignment for web"},
		{"CDS fails", emptyADS{cdsError: codes.PermissionDenied}, empty, "unknown comparison_failed", "", "control plane: "},
		{"EDS fails", emptyADS{edsError: codes.PermissionDenied}, empty, "unknown comparison_failed", "", "control plane: "},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			lis, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			server := grpc.NewServer()
			defer server.Stop()
			tt.server.giveUp = cancel
			discoveryv3.RegisterAggregatedDiscoveryServiceServer(server, tt.server)
			go func() { _ = server.Serve(lis) }()

			cp := &ControlPlane{Options: xds.Options{Service: xds.ServiceAuto, Dial: xds.Dial{Target: lis.Addr().String(), Plaintext: true}}}
			s := tt.pages.snapshot(t)
			s.err = cp.expect(ctx, s)
			state, notes := summarize(s.verdict(new(problemSet).add(s), true)), notesOf(s)
			if state != tt.state || !strings.Contains(notes, tt.note) || (s.err == nil) != (tt.err == "") || !strings.Contains(fmt.Sprint(s.err), tt.err) {
				t.Errorf("got %s with the notes %s and the error %v", state, notes, s.err)
			}
		})
	}
}

func TestHowTheControlPlaneIsAsked(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		proxy, flag xds.Transport
		service     xds.Service
		want        string
	}{
		{"", "", xds.ServiceAuto, "sotw auto"},
		{xds.SotW, "", xds.ServiceAuto, "sotw ads"},
		{xds.Delta, "", xds.ServiceAuto, "delta ads"},
		{xds.Delta, "", xds.ServiceEDS, "delta eds"},
		{xds.Delta, xds.REST, xds.ServiceAuto, "rest auto"},
	} {
		s := newSnapshot("a", nil)
		s.adsTransport, s.node = tt.proxy, &corev3.Node{Id: "own"}
		o := (&ControlPlane{Options: xds.Options{Transport: tt.flag, Service: tt.service}}).optionsFor(s)
		if got := fmt.Sprint(o.Transport, " ", o.Service); got != tt.want || o.Node.GetId() != "own" {
			t.Errorf("%+v: got %s as %v", tt, got, o.Node)
		}
	}
}

func TestSubscriptions(t *testing.T) {
	t.Parallel()
	s := newSnapshot("a", []string{"file", "xdstp", "static", "unknown", "bootstrap"})
	for _, c := range []clusterConfig{
		{name: "unselected EDS", service: "a", kind: kindEDS},
		{name: "unselected unknown", service: "b", viaCDS: true},
		{name: "unknown", service: "c", viaCDS: true},
		{name: "bootstrap", service: "d"},
		{name: "file", service: "e", kind: kindFileEDS, viaCDS: true},
		{name: "xdstp", service: "xdstp://f", kind: kindEDS},
		{name: "static", service: "g", kind: kindOther, viaCDS: true},
	} {
		s.clusters[c.name] = &cluster{clusterConfig: c}
	}
	s.warming["warming"], s.warming["DNS"] = &clusterConfig{name: "warming", service: "h", kind: kindEDS}, &clusterConfig{service: "i", kind: kindOther}
	if got, want := s.services(subscription.WithoutBootstrap()), map[string]string{"unselected EDS": "a", "unknown": "c", "warming": "h"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	checkNotes(t, &Report{Notes: groupNotes([]*snapshot{s})}, "bootstrap: "+assumedStatic, "come from a file", "xdstp names")
}

func notesOf(s *snapshot) string {
	var messages []string
	for _, n := range s.sortedNotes() {
		messages = append(messages, n.Message)
	}
	return fmt.Sprint(messages)
}

func TestResponseOverTheProxysLimit(t *testing.T) {
	t.Parallel()
	response := &discoveryv3.DiscoveryResponse{VersionInfo: "12345678"} // 10 bytes
	for limit, want := range map[int]delivery.Code{0: "", 9: delivery.CodeTooLarge, 10: "", 11: ""} {
		s := newSnapshot("a", nil)
		s.link.MessageLimit = limit
		s.noteResponse(&xds.Event{Kind: xds.Received, Message: response})
		if got := codeOf(s.offer.fault); got != want {
			t.Errorf("limit %d: got %q, want %q", limit, got, want)
		}
	}
}

func TestProxyWithOnlyFilesIsComparedByThem(t *testing.T) {
	t.Parallel()
	s := newSnapshot("a", nil)
	s.clusters["web"] = &cluster{clusterConfig: clusterConfig{name: "web", service: "a", kind: kindFileEDS}}
	if got, want := s.services(subscription.WithoutBootstrap()), map[string]string{"web": "a"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
