package drift

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/eds"
)

func assignmentYAML(addresses ...string) string {
	text := "cluster_name: web\nendpoints:\n- lb_endpoints:\n"
	for _, address := range addresses {
		text += fmt.Sprintf("  - endpoint: {address: {socket_address: {address: %s, port_value: 80}}}\n", address)
	}
	return text
}

func against(t *testing.T, text string) Options {
	t.Helper()
	ws, err := workspace.Open(t.Context(), workspace.Config{Input: input.Options{Stdin: strings.NewReader(text)}})
	if err != nil {
		t.Fatal(err)
	}
	reference, err := Files(t.Context(), ws, []string{"-"})
	if err != nil {
		t.Fatal(err)
	}
	return Options{Reference: reference}
}

func TestAgainstAssignments(t *testing.T) {
	t.Parallel()
	fleet := startFleet(t, web(hosts(1, 3)...), web(hosts(1, 3)...), web(hosts(1, 2)...).with("db"), fakeEnvoy{})
	checkReport(t, run(t, fleet, against(t, assignmentYAML("192.0.2.1", "192.0.2.2", "192.0.2.1"))),
		"stale stale in_sync stale | web [a b] 50% missing .2 extra .3 | web [d] 100% missing_cluster")
}

func TestAgainstSlices(t *testing.T) {
	t.Parallel()
	o := against(t, `
kind: EndpointSlice
metadata: {namespace: prod, labels: {kubernetes.io/service-name: shop}}
ports: [{name: admin, port: 9000}, {name: http, port: 80}]
endpoints:
- {addresses: [192.0.2.1], zone: z}
- {addresses: [192.0.2.2], conditions: {ready: false}}
`)
	for _, name := range []string{"shop", "prod/shop/http", "outbound|8080||shop.prod.svc.cluster.local", "shop.prod:8080", "shop_prod_svc_8080"} {
		fleet := startFleet(t, web().with(name, fakeHost{n: 1, weight: 5}, fakeHost{n: 2, health: "DRAINING"}), web().with(name, hosts(1, 2)...))
		checkReport(t, run(t, fleet, o), "in_sync stale | "+name+" [b] 50% extra .2")
	}
	unmatched := startFleet(t, web(hosts(1)...).with("test/shop/http").with("outbound|80|v1|shop.prod.svc"))
	checkReport(t, run(t, unmatched, o), "unknown")
	anyNamespace := against(t, "{kind: EndpointSlice, metadata: {labels: {kubernetes.io/service-name: shop}}}")
	checkReport(t, run(t, unmatched, anyNamespace), "in_sync")
	o.Names = []string{"web"}
	checkReport(t, run(t, unmatched, o), "in_sync")
}

// startControlPlane also returns the node ids that have connected over delta.
func startControlPlane(t *testing.T, addresses ...string) (*ControlPlane, *sync.Map) {
	t.Helper()
	var nodes sync.Map
	srv := server.New(server.Options{Log: func(ev server.Event) { nodes.Store(ev.Client.NodeID, ev.Delta) }})
	cla := eds.NewLoader(eds.Options{}).Load("web.yaml", []byte(assignmentYAML(addresses...)), true).Resources[0].Assignment
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(err, srv.Set([]server.Assignment{{Message: cla, Cluster: parseCluster(`{"name": "web", ` + clusterMetadata + "}")}})); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() { _ = srv.Serve(t.Context(), lis) })
	t.Cleanup(wg.Wait)
	return &ControlPlane{Options: xds.Options{Service: xds.ServiceAuto, Dial: xds.Dial{Target: lis.Addr().String(), Plaintext: true}}}, &nodes
}

func TestAgainstControlPlane(t *testing.T) {
	t.Parallel()
	cp, nodes := startControlPlane(t, "192.0.2.1", "192.0.2.2")
	const rejected = "cluster.web.update_rejected: 1"
	current := web(hosts(1, 2)...).with("static")
	fleet := startFleet(t, current.withStats(rejected), web(hosts(1)...).withStats(rejected), current.with("old"), fakeEnvoy{})
	checkReport(t, run(t, fleet, Options{Reference: cp}),
		"in_sync stale stale stale | web [d] 100% missing_cluster | web [b] 50% missing .2 | old [c] extra_cluster")
	checkReport(t, run(t, fleet[1:3], Options{Reference: cp, Names: []string{"old"}}), "unknown stale | old [c] extra_cluster")
	for _, source := range fleet {
		if delta, _ := nodes.Load(source.name()); delta != true {
			t.Errorf("the control plane was not asked over delta as %s", source.name())
		}
	}
	cp, _ = startControlPlane(t, "web.example")
	if reason := run(t, fleet[:1], Options{Reference: cp}).Proxies[0].Reason; !strings.Contains(reason, "[endpoint-not-ip]") {
		t.Errorf("the reason %q does not name the rule", reason)
	}
}

func TestKumaNeedsConsent(t *testing.T) {
	t.Parallel()
	cp, nodes := startControlPlane(t, "192.0.2.1")
	proxy := web(hosts(1)...)
	proxy.metadata = "dataplane.resource"
	fleet := startFleet(t, proxy)
	err := run(t, fleet, Options{Reference: cp}).Proxies[0].Err
	if _, connected := nodes.Load("a"); connected || !errors.Is(err, source.ErrKumaLockout) {
		t.Errorf("connected = %t, error = %v; want no connection and ErrKumaLockout", connected, err)
	}
	cp.AllowLockout = true
	checkReport(t, run(t, fleet, Options{Reference: cp}), "in_sync")
}
