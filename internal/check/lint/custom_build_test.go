package lint_test

import (
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/custombuild"
)

func nodeWith(key, value string) *corev3.Node {
	return &corev3.Node{Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{key: structpb.NewStringValue(value)}}}
}

func TestCustomBuildHas(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		build custombuild.Build
		name  string
		want  bool
	}{
		{custombuild.Build{}, "stats.PluginConfig", false},
		{custombuild.Build{Running: true}, "example.Stamp", true},
		{custombuild.Build{Node: &corev3.Node{Id: "router~192.0.2.1~gw.edge~edge.svc"}}, "stats.PluginConfig", true},
		{custombuild.Build{Node: nodeWith("ISTIO_VERSION", "1.31")}, "io.istio.http.peer_metadata.Config", true},
		{custombuild.Build{Node: nodeWith("ISTIO_VERSION", "1.31")}, "cilium.L7Policy", false},
		{custombuild.Build{Node: nodeWith("ISTIO_VERSION", "1.31")}, "example.Stamp", false},
		{custombuild.Build{Node: &corev3.Node{Id: "host~127.0.0.1~no-id~localdomain"}}, "cilium.L7Policy", true},
		{custombuild.Build{Node: nodeWith("role", "gloo-system~gateway-proxy")}, "envoy.api.v2.filter.http.RouteTransformations", true},
		{custombuild.Build{Node: &corev3.Node{Id: "ESPv2"}}, "espv2.api.envoy.v12.http.service_control.FilterConfig", true},
		{custombuild.Build{Node: &corev3.Node{Extensions: []*corev3.Extension{{TypeUrls: []string{"example.Stamp"}}}}}, "example.Stamp", true},
		{custombuild.Build{Listed: []string{"type.googleapis.com/example.Stamp"}}, "example.Stamp", true},
		{custombuild.Build{Listed: []string{"example.Stamp"}}, "example.Stamps", false},
		{custombuild.Build{Listed: []string{"example.*"}}, "example.v1.Stamp", true},
	} {
		if got := tt.build.Has(tt.name); got != tt.want {
			t.Errorf("%+v has %s: got %t", tt.build, tt.name, got)
		}
	}
}

func TestFromIstiod(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{"outbound|80||cart.shop.svc.cluster.local": true, "InboundPassthroughCluster": true, "outbound": false} {
		if got := (custombuild.Build{}).FromIstiod(&endpointv3.ClusterLoadAssignment{ClusterName: name}); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestMistakesAreNotThirdPartyTypes(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"example.Stamp": true,
		"envoy.extensions.filters.http.stamping.v3.Stamping": true,
		"envoy.api.v2.filter.http.FilterTransformations":     true,
		"envoy.extensions.filters.http.router.v3.Router":     false,
		"envoy.extensions.filters.http.router.v3.Config":     false,
		"evnoy.extensions.filters.http.router.v3.Router":     false,
		"envoy.config.filter.http.router.v2.Router":          false,
	} {
		if got := envoyapi.IsThirdParty(name, envoyapi.NewestEnvoy); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
