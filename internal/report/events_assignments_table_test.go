package report_test

import (
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestAssignmentsTableFitsTheWidth(t *testing.T) {
	t.Parallel()
	group := func(zone, ip string) *endpointv3.LocalityLbEndpoints {
		socket := &corev3.SocketAddress{Address: ip, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: 80}}
		endpoint := &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}}
		return &endpointv3.LocalityLbEndpoints{
			Locality: &corev3.Locality{Region: "us-east-1", Zone: zone}, LoadBalancingWeight: wrapperspb.UInt32(3),
			LbEndpoints: []*endpointv3.LbEndpoint{{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: endpoint}}},
		}
	}
	cla := &endpointv3.ClusterLoadAssignment{Endpoints: []*endpointv3.LocalityLbEndpoints{group("us-east-1a", "192.0.2.1"), group("us-east-1b", "192.0.2.2")}}
	list := []eventview.Assignment{{Name: "outbound|80||web", Version: "7", Resource: &eds.Resource{Assignment: cla}}}
	for width, want := range map[int]string{
		0: `NAME              VERSION  PRIORITY  LOCALITY              ADDRESS       HEALTH   WEIGHT  LOCALITY-WEIGHT
outbound|80||web  7        0         us-east-1/us-east-1a  192.0.2.1:80  UNKNOWN  -       3
outbound|80||web  7        0         us-east-1/us-east-1b  192.0.2.2:80  UNKNOWN  -       3
`,
		80: `  PRIORITY  LOCALITY              ADDRESS       HEALTH   WEIGHT  LOCALITY-WEIGHT
outbound|80||web, version 7
  0         us-east-1/us-east-1a  192.0.2.1:80  UNKNOWN  -       3
  0         us-east-1/us-east-1b  192.0.2.2:80  UNKNOWN  -       3
`,
		60: `  ADDRESS       HEALTH   WEIGHT  LOCALITY-WEIGHT
outbound|80||web, version 7
 priority 0, locality us-east-1/us-east-1a
  192.0.2.1:80  UNKNOWN  -       3
 priority 0, locality us-east-1/us-east-1b
  192.0.2.2:80  UNKNOWN  -       3
`,
	} {
		var got strings.Builder
		if err := eventview.Assignments(&got, "table", list, layout.Options{Width: width}); err != nil || got.String() != want {
			t.Errorf("width %d: %v, got\n%swant\n%s", width, err, got.String(), want)
		}
	}
}
