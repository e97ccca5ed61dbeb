package server

import (
	"context"
	"testing"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
	apiv3alpha "github.com/edsctl/edsctl/pkg/api/envoy/api/v3alpha"
)

func TestServesEveryVersion(t *testing.T) {
	t.Parallel()
	s := start(t, Options{}, assignment("a", "127.0.0.1"))
	versions := []xds.Version{xds.V2, xds.V3Alpha, xds.V3}
	for _, transport := range xds.Transports {
		for _, service := range versions {
			for _, resource := range versions {
				o := options(s.addr)
				o.Transport, o.TransportVersion, o.ResourceVersion = transport, service, resource
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				tr, err := xds.Fetch(ctx, o, []string{"a"}, func(*xds.Event) error { return nil })
				cancel()
				if err != nil || addressOf(tr, "a") != "127.0.0.1" || string(tr.Answer("a").Resource.Assignment.APIVersion) != string(resource) {
					t.Errorf("%s resources over %s %s: %+v, %v", resource, service, transport, tr.Answer("a"), err)
				}
			}
		}
	}
}

// TestGeneratedV3AlphaClient leaves out the type URL, which the service then implies.
func TestGeneratedV3AlphaClient(t *testing.T) {
	t.Parallel()
	s := start(t, Options{}, assignment("a", "127.0.0.1"))
	conn, err := grpc.NewClient(s.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	stream, err := apiv3alpha.NewEndpointDiscoveryServiceClient(conn).StreamEndpoints(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	ask := func(request *apiv3alpha.DiscoveryRequest) (*apiv3alpha.DiscoveryResponse, error) {
		if err := stream.Send(request); err != nil {
			return nil, err
		}
		return stream.Recv()
	}
	response, err := ask(&apiv3alpha.DiscoveryRequest{ResourceNames: []string{"a"}})
	if err != nil {
		t.Fatal(err)
	}
	var got apiv3alpha.ClusterLoadAssignment
	if err := response.GetResources()[0].UnmarshalTo(&got); err != nil || got.GetClusterName() != "a" {
		t.Errorf("got %v, %v; want the assignment a", &got, err)
	}
	if _, err := ask(&apiv3alpha.DiscoveryRequest{TypeUrl: envoyapi.ClusterURL(envoyapi.V3Alpha)}); status.Code(err) != codes.Unimplemented {
		t.Errorf("requesting v3alpha clusters: %v, want Unimplemented", err)
	}
}

func TestOmissionsAreReportedOnce(t *testing.T) {
	t.Parallel()
	source, want := &endpointv3.ClusterLoadAssignment{}, &apiv3alpha.ClusterLoadAssignment{}
	for m, text := range map[proto.Message]string{
		source: `cluster_name: "a" policy {weighted_priority_health: true} endpoints {
			lb_endpoints {endpoint {hostname: "h" address {pipe {path: "/p"}}}}
			lb_endpoints {endpoint {address {envoy_internal_address {server_listener_name: "l"}}}}}`,
		want: `cluster_name: "a" policy {} endpoints {lb_endpoints {endpoint {address {pipe {path: "/p"}}}}}`,
	} {
		if err := prototext.Unmarshal([]byte(text), m); err != nil {
			t.Fatal(err)
		}
	}
	var messages []string
	tr := &translator{log: func(ev Event) { messages = append(messages, ev.Message) }}
	for range 2 {
		e, err := newEntry(assignmentURL, source)
		if err != nil {
			t.Fatal(err)
		}
		if err := tr.rewrite(e.any, envoyapi.V3Alpha); err != nil {
			t.Fatal(err)
		}
		got, err := e.any.UnmarshalNew()
		if diff := cmp.Diff(want, got, protocmp.Transform()); err != nil || diff != "" {
			t.Errorf("error %v, assignment (-want +got):\n%s", err, diff)
		}
	}
	wantMessages := []string{"omitted what v3alpha cannot express: Endpoint.hostname, Policy.weighted_priority_health, endpoints with an envoy_internal_address"}
	if diff := cmp.Diff(wantMessages, messages); diff != "" {
		t.Errorf("messages (-want +got):\n%s", diff)
	}
}
