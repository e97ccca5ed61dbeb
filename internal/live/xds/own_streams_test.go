package xds

import (
	"context"
	"errors"
	"testing"
	"time"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

func TestWatchEndsWhenEveryStreamIsRefused(t *testing.T) {
	const text = `{"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {
		"api_config_source": {"api_type": "GRPC", "grpc_services": [{"envoy_grpc": {"cluster_name": "xds"}}]}}}}`
	cluster := &clusterv3.Cluster{}
	if err := protojson.Unmarshal([]byte(text), cluster); err != nil {
		t.Fatal(err)
	}
	address := serveScript(t, func(endpointservice.EndpointDiscoveryService_StreamEndpointsServer) error {
		return status.Error(codes.PermissionDenied, "unknown node")
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	o := testOptions(address)
	o.Subscriptions = subs.FromBootstrap(&bootstrapv3.Bootstrap{}, []*clusterv3.Cluster{cluster})
	err := Watch(ctx, o, nil, func(*Event) error { return nil })
	if refused, ok := errors.AsType[*StreamError](err); !ok || refused.Code != codes.PermissionDenied {
		t.Errorf("got %v, want the server's status", err)
	}
}
