package xds

import (
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/eds"
)

func TestRejectionsQuoteNoUnknownPayload(t *testing.T) {
	t.Parallel()
	unknown := &anypb.Any{TypeUrl: "type.googleapis.com/acme.Settings", Value: []byte("\n\x06canary")}
	typed := map[string]*anypb.Any{"acme": unknown}
	assignment := &endpointv3.ClusterLoadAssignment{
		Endpoints: []*endpointv3.LocalityLbEndpoints{{Metadata: &corev3.Metadata{TypedFilterMetadata: typed}}},
	}
	ofCluster, _ := ClusterRefusalText(&Cluster{Message: &clusterv3.Cluster{TypedExtensionProtocolOptions: typed}}, constraintText)

	for name, text := range map[string]string{
		"another type":          unpackText(&Resource{Any: unknown}, AssignmentURL(V3)),
		"an invalid cluster":    ofCluster,
		"an invalid assignment": RefusalText(&eds.Resource{Original: assignment}, constraintText, nil),
	} {
		if strings.Contains(text, "canary") || !strings.Contains(text, "acme.Settings") {
			t.Errorf("%s: want the type without its payload, got %q", name, text)
		}
	}
}
