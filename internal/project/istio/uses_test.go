package istio

import (
	"fmt"
	"slices"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/eds"
)

func virtualServiceYAML(name, spec string) string {
	return "{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: " + name + "}, spec: {" + spec + "}}"
}

func TestSourcesOfGeneratedRoutes(t *testing.T) {
	const cart = "outbound|80||cart.shop.svc.cluster.local"
	routeTo := func(fields string) *eds.File {
		text := `{"@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration, name: "80", virtual_hosts: [
  {name: "cart:80", domains: [cart], routes: [{` + fields + ` match: {prefix: /}, route: {cluster: "` + cart + `"}}]}]}`
		return eds.NewLoader(eds.Options{}).Load("routes.yaml", []byte(text), true)
	}
	proxyTo := func(fields string) *eds.File {
		return loadProxyYAML(shopSidecarID, "", listenerYAML("0.0.0.0", 80, fields+tcpFilterYAML(cart)))
	}
	tcpRoute := func(name, backend string) string {
		return "{apiVersion: gateway.networking.k8s.io/v1, kind: TCPRoute, metadata: {name: " + name +
			"}, spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: " + backend + ", port: 80}]}]}}"
	}
	tcpRule := virtualServiceYAML("cart", "hosts: [cart], tcp: [{route: [{destination: {host: cart}}]}]")
	delegating := []string{
		virtualServiceYAML("cart", "hosts: [cart], http: [{delegate: {name: inner}}, {directResponse: {status: 404}}]"),
		virtualServiceYAML("inner", "http: [{route: [{destination: {host: cart}}]}]"),
	}
	for _, tt := range []struct {
		name    string
		options Options
		objects []string
		config  *eds.File
		want    []string
	}{
		{"a delegate", Options{}, delegating, routeTo(fromCartRule), []string{"VirtualService cart", "VirtualService inner"}},
		{"the default route", Options{}, delegating, routeTo(""), nil},
		{"a TCP route", Options{}, []string{tcpRule}, proxyTo(fromCartRule), []string{"VirtualService cart"}},
		{"the default TCP proxy", Options{}, []string{tcpRule}, proxyTo(""), nil},
		{"an HTTPRoute", edge(), []string{apiGateway, httpRoute}, routeTo("name: shop.cart.0,"), []string{"HTTPRoute cart"}},
		{
			"a TCPRoute", edge(), []string{apiGateway, httpRoute, tcpRule, tcpRoute("a", "cart"), tcpRoute("b", "till")},
			proxyTo(""), []string{"TCPRoute a"},
		},
	} {
		_, translation := translateFor(t, tt.options, manifest(t, "a.yaml", tt.objects...))
		uses := translation.cluster.usesIn(translation.Sidecars[0], tt.config)
		if len(uses) != 1 || !slices.Equal(uses[0].clusters, []string{cart}) {
			t.Fatalf("%s: got %+v, want one use of %s", tt.name, uses, cart)
		}
		var got []string
		for _, o := range uses[0].sources {
			got = append(got, fmt.Sprint(o.Kind, " ", o.Name))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got the sources %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestIncidentalPartsAreRemoved(t *testing.T) {
	f := loadProxyYAML(shopSidecarID, "{"+fromCartRule+" name: cart}")
	(&Sidecar{caller: &caller{}}).RemoveIncidental(f)
	if got := f.Bootstraps()[0].Message.GetNode(); got.GetId() != "sidecar~" || got.GetCluster() != "" {
		t.Errorf("the node is still %v", got)
	}
	if got := f.Resources[0].Cluster.Message.GetMetadata(); got != nil {
		t.Errorf("the cluster still has the metadata %v", got)
	}
	others := &corev3.Metadata{
		FilterMetadata:      map[string]*structpb.Struct{"envoy.lb": {}},
		TypedFilterMetadata: map[string]*anypb.Any{"custom": {}},
	}
	if without("config", others) == nil {
		t.Error("the metadata of other filters is removed")
	}
}
