package xds

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	"google.golang.org/protobuf/types/known/anypb"
)

func TestResponsesBehindABusyCallbackAreRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		names := []string{"a", "b", "c"}
		sendEach := func(stream endpointservice.EndpointDiscoveryService_StreamEndpointsServer) error {
			for _, name := range names {
				resources := []*anypb.Any{anyOf(t, cla(name, "192.0.2.1"))}
				if err := stream.Send(&discoveryv3.DiscoveryResponse{TypeUrl: AssignmentURL(V3), Resources: resources}); err != nil {
					return err
				}
			}
			<-stream.Context().Done()
			return nil
		}

		o := serveInMemory(t, scripted{stream: sendEach}.register)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		tracker, err := Fetch(ctx, o, names, func(ev *Event) error {
			if ev.Kind == Received {
				<-ctx.Done()
			}
			return nil
		})
		if missing := tracker.Unanswered(); err != nil || len(missing) > 0 {
			t.Errorf("error %v, and %q are missing", err, missing)
		}
	})
}
