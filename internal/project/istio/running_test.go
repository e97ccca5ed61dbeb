package istio

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	shopSidecarID    = "sidecar~192.0.2.1~web.shop~shop.svc.cluster.local"
	interceptingYAML = "{name: virtualOutbound, address: {socket_address: {address: 0.0.0.0, port_value: 15001}}}"
	// fromCartRule is the metadata that istiod gives to what it generates from the VirtualService shop/cart.
	fromCartRule = "metadata: {filter_metadata: {istio: {config: /apis/networking.istio.io/v1/namespaces/shop/virtual-service/cart}}},"
)

func listenerYAML(address string, port int, chain string) string {
	const format = "{name: %[1]s_%[2]d, address: {socket_address: {address: %[1]s, port_value: %[2]d}}, filter_chains: [{%[3]s}]}"
	return fmt.Sprintf(format, address, port, chain)
}

func tcpFilterYAML(cluster string) string {
	return `filters: [{name: tcp, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy,
  stat_prefix: tcp, cluster: "` + cluster + `"}}]`
}

func httpFilterYAML(routes string) string {
	return `filters: [{name: http, typed_config: {stat_prefix: http, route_config: ` + routes + `,
  "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager}}]`
}

func loadProxyYAML(nodeID, clusters string, listeners ...string) *eds.File {
	const format = "node: {id: %q, cluster: web.shop}\nstatic_resources: {clusters: [%s], listeners: [%s]}\n"
	text := fmt.Appendf(nil, format, nodeID, clusters, strings.Join(listeners, ",\n  "))
	return eds.NewLoader(eds.Options{}).Load("envoy.yaml", text, true)
}

func runningWith(nodeID string, listeners ...string) *Running {
	return RunningSidecar(plan.Alone(loadProxyYAML(nodeID, "", listeners...)).Deployments[0])
}

func TestWhichProxiesAreSidecars(t *testing.T) {
	plain := listenerYAML("0.0.0.0", 80, tcpFilterYAML("web"))
	for _, tt := range []struct {
		id, listener string
		want         bool
	}{
		{shopSidecarID, plain, true},
		{"envoy", interceptingYAML, true},
		{"envoy", plain, false},
		{"sidecar~web", plain, false},
		{"router~192.0.2.1~edge.shop~shop.svc.cluster.local", plain, false},
	} {
		if got := runningWith(tt.id, tt.listener) != nil; got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func shopListenersYAML() []string {
	return []string{
		listenerYAML("0.0.0.0", 80, httpFilterYAML(`{name: "80", virtual_hosts: [
  {name: "cart.shop.svc.cluster.local:80", domains: [cart, 192.0.2.10]}, {name: allow_any, domains: ["*"]}]}`)),
		listenerYAML("192.0.2.10", 9000, tcpFilterYAML("outbound|9000||cart.shop.svc.cluster.local")),
		listenerYAML("192.0.2.20", 5432, tcpFilterYAML("outbound|5432||db.shop.svc.cluster.local")),
		// A route sends the connections to some service's address to db, so the cluster does not say whose address it is.
		listenerYAML("192.0.2.30", 5432, fromCartRule+tcpFilterYAML("outbound|5432||db.shop.svc.cluster.local")),
		listenerYAML("192.0.2.40", 6379, fromCartRule+tcpFilterYAML("outbound|6379||cache.shop.svc.cluster.local")),
		listenerYAML("192.0.2.50", 7000, tcpFilterYAML("PassthroughCluster")),
	}
}

func TestListenerOfARunningSidecar(t *testing.T) {
	whole := runningWith(shopSidecarID, append(shopListenersYAML(), interceptingYAML)...)
	withoutNode := runningWith("envoy", append(shopListenersYAML(), interceptingYAML)...)
	withoutOutbound := runningWith(shopSidecarID, shopListenersYAML()...)
	for _, tt := range []struct {
		sidecar         *Running
		authority, want string
	}{
		{whole, "cart", "0.0.0.0_80"},
		{whole, "cart:9000", "192.0.2.10_9000"},
		{whole, "db:5432", "192.0.2.20_5432"},
		{whole, "192.0.2.30:5432", "192.0.2.30_5432"},
		{whole, "cart:5432", outboundListener},
		{whole, "example.com:7000", outboundListener},
		{withoutNode, "db:5432", ""},
		{withoutNode, "db.shop:5432", "192.0.2.20_5432"},
		{withoutOutbound, "db:5432", "192.0.2.20_5432"},
		{withoutOutbound, "db:1", ""},
	} {
		if got, err := tt.sidecar.Listener(tt.authority, false); got != tt.want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", tt.authority, got, err, tt.want)
		}
	}
	if got, err := whole.Listener("cache:6379", false); err == nil || !strings.Contains(err.Error(), "192.0.2.40_6379") {
		t.Errorf("for a service whose address is unknown, got %q, %v, want an error with the possible listener", got, err)
	}
}

func TestCatchAllOfARunningSidecar(t *testing.T) {
	r := runningWith(shopSidecarID, shopListenersYAML()...)
	for authority, want := range map[string]string{
		"cart:81":     "no route for port 81 of cart.shop.svc.cluster.local, only for 80, 9000",
		"example.com": "no route for example.com:80, so the request belongs to no service",
	} {
		if got := r.ExplainCatchAll(authority, false); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want %q", authority, got, want)
		}
	}
}
