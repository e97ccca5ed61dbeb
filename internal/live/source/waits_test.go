package source

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/dev/testhttp"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Delays with a special meaning.
const (
	ignores = 24 * time.Hour
	refuses = -time.Second
)

type delays struct{ cds, eds, lds time.Duration }

// slowServer has the listener "web", and the cluster "shop" with its assignment "web".
type slowServer struct {
	delays
	clusterRequests atomic.Int32
}

func (s *slowServer) delayOf(request *discoveryv3.DiscoveryRequest) time.Duration {
	return map[served.Type]time.Duration{served.Clusters: s.cds, served.Assignments: s.eds, served.Listeners: s.lds}[served.Type(request.GetTypeUrl())]
}

func (s *slowServer) respond(ctx context.Context, request *discoveryv3.DiscoveryRequest) (*discoveryv3.DiscoveryResponse, error) {
	var resource proto.Message = &endpointv3.ClusterLoadAssignment{ClusterName: "web"}
	switch served.Type(request.GetTypeUrl()) {
	case served.Clusters:
		s.clusterRequests.Add(1)
		resource = &clusterv3.Cluster{
			Name: "shop", ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
			EdsClusterConfig: &clusterv3.Cluster_EdsClusterConfig{EdsConfig: overADS(), ServiceName: "web"},
		}
	case served.Listeners:
		resource = &listenerv3.Listener{Name: "web", ApiListener: &listenerv3.ApiListener{}}
	}

	select {
	case <-time.After(s.delayOf(request)):
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	response := &discoveryv3.DiscoveryResponse{TypeUrl: request.GetTypeUrl(), VersionInfo: "1", Nonce: "1"}
	body, err := anypb.New(resource)
	if names := request.GetResourceNames(); len(names) == 0 || slices.Contains(names, "web") {
		response.Resources = []*anypb.Any{body}
	}
	return response, err
}

func (s *slowServer) serveStream(_ any, stream grpc.ServerStream) error {
	var sending sync.Mutex
	for {
		request := &discoveryv3.DiscoveryRequest{}
		switch err := stream.RecvMsg(request); {
		case err != nil:
			return err
		case s.delayOf(request) == refuses:
			return status.Error(codes.Unimplemented, "unknown type")
		case request.GetResponseNonce() != "":
			continue
		}

		go func() {
			if response, err := s.respond(stream.Context(), request); err == nil {
				sending.Lock()
				defer sending.Unlock()
				_ = stream.SendMsg(response) // the client may have left
			}
		}()
	}
}

func (s *slowServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request := &discoveryv3.DiscoveryRequest{}
	text, err := io.ReadAll(r.Body)
	if err != nil || protojson.Unmarshal(text, request) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if response, err := s.respond(r.Context(), request); err == nil {
		_, _ = io.WriteString(w, protojson.Format(response)) // the client may have left
	}
}

// start returns the server as validate sees it without flags.
func (s *slowServer) start(t *testing.T, transport xds.Transport, names ...string) *Server {
	dial := xds.Dial{Target: "server", Plaintext: true}
	if transport == xds.REST {
		dial.Connect = testhttp.Serve(t, s)
	} else {
		socket := bufconn.Listen(1 << 20)
		rpc := grpc.NewServer(grpc.UnknownServiceHandler(s.serveStream))
		go func() { _ = rpc.Serve(socket) }() // Stop ends it
		t.Cleanup(rpc.Stop)
		dial.Connect = socket.DialContext
	}

	return &Server{
		Options: xds.Options{Dial: dial, Transport: cmp.Or(transport, xds.SotW), Service: xds.ServiceAuto, ClusterWait: BriefClusterWait},
		Names:   names, Proxy: NewProxy(nil, nil), Open: OpenChoices{Service: true},
		IsFirstAttempt: true, GivesUpOnNames: true, HasDefaultWait: true, ClusterNeed: ClustersNeeded,
	}
}

func fetchWithin(t *testing.T, s *Server, timeout time.Duration) (*Fetched, time.Duration, error) {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	start := time.Now()
	fetched, err := s.Fetch(ctx, func(*xds.Event) error { return nil })
	return fetched, time.Since(start), s.Outcome("fetch", fetched, timeout, err)
}

func TestWaits(t *testing.T) {
	t.Parallel()
	const second = time.Second
	onlyEDS := delays{cds: ignores, lds: ignores}
	asGRPC := func(s *Server) { s.Client, s.IsGRPCNode = diag.GRPC, true }
	plain := func(s *Server) { s.ClusterNeed = ClustersOptional }
	withFile := func(s *Server) { s.ClusterNeed = ClustersSupplied }
	explicit := func(s *Server) { s.ClusterWait, s.HasDefaultWait = 100*time.Millisecond, false }

	for name, tt := range map[string]struct {
		delays    delays
		transport xds.Transport
		name      string
		timeout   time.Duration
		setUp     func(*Server)

		took, unread string
	}{
		"prompt":                     {took: "0s"},
		"refusing":                   {delays: delays{cds: refuses, lds: refuses}, took: "0s", unread: "clusters listeners"},
		"refusing, with a name":      {delays: delays{cds: refuses}, name: "web", took: "0s"},
		"late clusters":              {delays: delays{cds: 3 * second}, took: "3s"},
		"late listeners":             {delays: delays{lds: 2 * second}, took: "2s"},
		"late cluster of a name":     {delays: delays{cds: 2 * second}, name: "web", took: "2s"},
		"late cluster over REST":     {delays: delays{cds: 2 * second}, transport: xds.REST, name: "web", took: "2s"},
		"name of a late cluster":     {delays: delays{cds: 2 * second, eds: second / 10}, name: "shop", setUp: plain, took: "4.1s"},
		"plain fetch":                {delays: delays{cds: 2 * second}, name: "web", setUp: plain, took: "500ms", unread: "clusters"},
		"cluster from a file":        {delays: onlyEDS, name: "web", setUp: withFile, took: "500ms"},
		"explicit wait":              {delays: delays{cds: second}, name: "web", setUp: explicit, took: "100ms", unread: "clusters"},
		"only EDS":                   {delays: onlyEDS, took: "4.7s", unread: "clusters listeners"},
		"only EDS, with a name":      {delays: onlyEDS, name: "web", took: "3s", unread: "clusters"},
		"only EDS, with a target":    {delays: onlyEDS, name: "web", setUp: asGRPC, took: "3.7s", unread: "clusters listeners"},
		"only EDS, for gRPC":         {delays: onlyEDS, setUp: asGRPC, took: "4.7s", unread: "clusters listeners"},
		"short timeout":              {delays: onlyEDS, timeout: 3 * second, took: "2.4s", unread: "clusters listeners"},
		"short timeout, with a name": {delays: onlyEDS, name: "web", timeout: 2 * second, took: "1s", unread: "clusters"},
		"only slow EDS":              {delays: delays{cds: ignores, eds: 5 * second}, took: "9s", unread: "clusters"},
		"slow poll":                  {delays: delays{eds: 8 * second}, transport: xds.REST, name: "web", took: "8s"},
		"slow poll after a silent one": {
			delays: delays{cds: ignores, eds: 4 * second}, transport: xds.REST, name: "web", timeout: 5 * second, took: "4.5s", unread: "clusters",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := (&slowServer{delays: tt.delays}).start(t, tt.transport, strings.Fields(tt.name)...)
				if tt.setUp != nil {
					tt.setUp(s)
				}

				fetched, took, err := fetchWithin(t, s, cmp.Or(tt.timeout, 15*second))
				if err != nil || fetched.Resolve("web") == nil {
					t.Fatalf("got %d assignments and the error %v, want web", len(fetched.Assignments), err)
				}
				if unread := strings.Join(fetched.UnreadTypes(), " "); took.String() != tt.took || unread != tt.unread {
					t.Errorf("took %s and left %q unread, want %s and %q", took, unread, tt.took, tt.unread)
				}
				if notes := fetched.Notes(""); len(notes) > 1 {
					t.Errorf("got the notes %v, want one at most", notes)
				}
			})
		})
	}
}

func TestIgnoredListenersDoNotBlameTheNode(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{nil, {"web"}} {
		synctest.Test(t, func(t *testing.T) {
			s := (&slowServer{delays: delays{lds: ignores}}).start(t, xds.SotW, names...)
			s.Client, s.IsGRPCNode = diag.GRPC, true
			s.OnWait = func(text string) { t.Errorf("%q: unexpected note: %s", names, text) }

			if _, took, err := fetchWithin(t, s, 15*time.Second); err != nil || took < silenceAfter {
				t.Errorf("%q: got the error %v after %s, want none after a long wait", names, err, took)
			}
		})
	}
}

func TestHeldAssignmentIsAnAnswer(t *testing.T) {
	t.Parallel()
	for _, transport := range []xds.Transport{xds.SotW, xds.REST} {
		synctest.Test(t, func(t *testing.T) {
			server := &slowServer{delays: delays{cds: 2500 * time.Millisecond}}
			s := server.start(t, transport, "web")
			s.OnWait = func(text string) { t.Errorf("%s: unexpected note: %s", transport, text) }

			fetched, _, err := fetchWithin(t, s, time.Minute)
			if err != nil || fetched.Resolve("shop") == nil {
				t.Errorf("%s: the assignment lacks its cluster: %v", transport, err)
			}
			if n := server.clusterRequests.Load(); n != 1 {
				t.Errorf("%s: the clusters were requested %d times, want once", transport, n)
			}
		})
	}
}

func TestLateListenerIsATarget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := (&slowServer{delays: delays{lds: 2 * time.Second}}).start(t, xds.SotW, "web")
		s.Client, s.IsGRPCNode = diag.GRPC, true
		if fetched, took, err := fetchWithin(t, s, time.Minute); err != nil || !fetched.HasTargets || took != 2*time.Second {
			t.Errorf("got HasTargets %t and the error %v after %s, want a target after 2s", fetched.HasTargets, err, took)
		}
	})
}

func TestMissingNameMayBeALateCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fetched, took, err := fetchWithin(t, (&slowServer{delays: delays{cds: ignores}}).start(t, xds.SotW, "shop"), time.Minute)
		if !errors.As(err, new(outcome.UnansweredError)) || !fetched.IsLate(served.Clusters) || took >= 2*DefaultWait {
			t.Errorf("got the error %v and the unread types %v after %s, want late clusters after one wait", err, fetched.Unread, took)
		}
	})
}

func TestHungPollTimesOut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, took, err := fetchWithin(t, (&slowServer{delays: delays{eds: ignores}}).start(t, xds.REST, "web"), time.Minute)
		if !errors.As(err, new(outcome.UnansweredError)) || took != time.Minute {
			t.Errorf("got the error %v after %s, want no answer after the whole timeout", err, took)
		}
	})
}

// Each stream has its own random backoff, so one trial could pass by chance.
func TestWatchHasTheClusterAfterAnOutage(t *testing.T) {
	t.Parallel()
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			s := (&slowServer{}).start(t, xds.SotW, "web")
			s.Reconnect = true
			connect, upAt := s.Dial.Connect, time.Now().Add(time.Minute)
			s.Dial.Connect = func(ctx context.Context) (net.Conn, error) {
				if time.Now().Before(upAt) {
					return nil, errors.New("connection refused")
				}
				return connect(ctx)
			}

			hasCluster := false
			err := s.Watch(t.Context(), func(ev *xds.Event) error {
				if ev.Kind != xds.Received || ev.IsCDS() {
					return nil
				}
				hasCluster = ev.Resources[0].Assignment.Cluster != nil
				return xds.Stop(nil)
			})
			if err != nil || !hasCluster {
				t.Errorf("the first assignment lacks its cluster: %v", err)
			}
		})
	}
}

func TestSilentServerMayBeAnAdminPort(t *testing.T) {
	t.Parallel()
	for clusters, isSuggested := range map[time.Duration]bool{ignores: true, 0: false} {
		synctest.Test(t, func(t *testing.T) {
			s := (&slowServer{delays: delays{cds: clusters, eds: ignores}}).start(t, xds.SotW, "web")
			s.MayBeAdmin = true
			_, _, err := fetchWithin(t, s, time.Minute)
			if hints := strings.Join(hint.Of(err), "\n"); err == nil || strings.Contains(hints, "admin://server") != isSuggested {
				t.Errorf("clusters after %s: got %v with the hints:\n%s", clusters, err, hints)
			}
		})
	}
}
