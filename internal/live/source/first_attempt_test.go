package source

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// assignmentServer has only the assignment "web", and ignores the requests that it has nothing for.
type assignmentServer struct {
	refusesOtherTypes bool
	delay             time.Duration
}

func (s assignmentServer) handle(_ any, stream grpc.ServerStream) error {
	web, err := anypb.New(&endpointv3.ClusterLoadAssignment{ClusterName: "web"})
	for err == nil {
		request := &discoveryv3.DiscoveryRequest{}
		if err := stream.RecvMsg(request); err != nil {
			return err
		}
		names := request.GetResourceNames()
		switch isEDS := served.Type(request.GetTypeUrl()) == served.Assignments; {
		case !isEDS && s.refusesOtherTypes:
			return status.Error(codes.Unimplemented, "only EDS")
		case isEDS && request.GetResponseNonce() == "" && (len(names) == 0 || slices.Contains(names, "web")):
			time.Sleep(s.delay)
			err = stream.SendMsg(&discoveryv3.DiscoveryResponse{TypeUrl: request.GetTypeUrl(), Nonce: "1", Resources: []*anypb.Any{web}})
		}
	}
	return err
}

// The clock is fake, so the limits apply to edsctl's own waits, however busy the machine is.
func TestFirstAttemptWaitsLittle(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		server assignmentServer
		names  []string
		limit  time.Duration
	}{
		"CDS is refused":             {assignmentServer{refusesOtherTypes: true}, nil, 0},
		"CDS and LDS are ignored":    {assignmentServer{}, nil, 3 * time.Second},
		"unknown name":               {assignmentServer{}, []string{"wbe"}, 2 * time.Second},
		"unknown name and slow list": {assignmentServer{refusesOtherTypes: true, delay: 900 * time.Millisecond}, []string{"wbe"}, 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				socket := bufconn.Listen(1 << 20)
				rpc := grpc.NewServer(grpc.UnknownServiceHandler(tt.server.handle))
				go func() { _ = rpc.Serve(socket) }() // Stop ends it
				defer rpc.Stop()
				s := &Server{Names: tt.names, Proxy: NewProxy(nil, nil), Open: OpenChoices{Transport: true, Service: true}, IsFirstAttempt: true, GivesUpOnNames: true}
				s.Options = xds.Options{Dial: xds.Dial{Target: "server", Plaintext: true, Connect: socket.DialContext}, Service: xds.ServiceAuto, ClusterWait: 500 * time.Millisecond}
				ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
				defer cancel()
				start := time.Now()
				fetched, err := s.Fetch(ctx, func(*xds.Event) error { return nil })
				if took := time.Since(start); took > tt.limit {
					t.Errorf("took %s, want at most %s", took, tt.limit)
				}
				if fetched.Resolve("web") == nil && !slices.Equal(fetched.Absent["wbe"].Others, []string{"web"}) {
					t.Errorf("web was neither fetched nor suggested: %v", err)
				}
			})
		})
	}
}
