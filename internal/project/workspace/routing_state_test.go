package workspace

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/pkg/diag"
)

// firstRoute returns the verdict on the first route of the only proxy, its unavailable share and the codes of its notes.
func firstRoute(t *testing.T, tree ...string) string {
	t.Helper()
	inv, _ := inventoryOf(t, tree...)
	proxies := inv.Proxies()
	if len(proxies) != 1 {
		t.Fatalf("got %d proxies, want 1", len(proxies))
	}
	p := proxies[0]
	r, err := p.Simulate(p.Flows("")[0], diag.Envoy, p.SimulationOptions(nil))
	if err != nil {
		t.Fatal(err)
	}
	words := []string{string(r.Verdict), fmt.Sprint(r.Unavailable)}
	for _, n := range r.Notes {
		words = append(words, n.Code)
	}
	return strings.Join(words, " ")
}

func TestWarmingListenerServesNothing(t *testing.T) {
	t.Parallel()
	entry := func(state, name string) string {
		listener := strings.Replace(listenerWith("cluster: a"), "route: {cluster: a}", "direct_response: {status: 200}", 1)
		return fmt.Sprintf("{name: %s, %s: {listener: {\"@type\": type.googleapis.com/envoy.config.listener.v3.Listener, %s}}}", name, state, strings.Replace(listener, "name: in", "name: "+name, 1))
	}
	dump := func(entries ...string) string {
		data, err := yaml.YAMLToJSON([]byte(`{configs: [{"@type": type.googleapis.com/envoy.admin.v3.BootstrapConfigDump, bootstrap: {}},
  {"@type": type.googleapis.com/envoy.admin.v3.ListenersConfigDump, dynamic_listeners: [` + strings.Join(entries, ", ") + `]}]}`))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	const serves, warming = "accept 0", "accept 1 listener-warming"
	active := entry("active_state", "in")
	for _, tt := range []struct{ name, dump, stats, want string }{
		{"active", dump(active), "", serves},
		{"warming", dump(entry("warming_state", "in")), "", warming},
		{"another one is warming", dump(active, entry("warming_state", "other")), "", serves},
		{"the workers have not started", dump(active), "listener_manager.workers_started: 0\n", warming},
		{"the dump has only listeners", strings.Replace(dump(active), `{"@type":"type.googleapis.com/envoy.admin.v3.BootstrapConfigDump","bootstrap":{}},`, "", 1), "server.state: 2\n", warming},
	} {
		if got := firstRoute(t, "a.dump.json", tt.dump, "a.stats.txt", tt.stats); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestRoutesWithoutABootstrap(t *testing.T) {
	t.Parallel()
	routes := func(cluster string) string {
		return response(`{"@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration, name: r,
  virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: ` + cluster + `}}]}]}`)
	}
	saved := response(edsCluster("web", "web")) + "\ntype_url: type.googleapis.com/envoy.config.cluster.v3.Cluster"
	for cluster, assumed := range map[string]bool{"web": false, "other": true} {
		got := firstRoute(t, "rds.yaml", routes(cluster), "cds.yaml", saved, "eds.yaml", assignmentsNamed("web"))
		if strings.Contains(got, "no-bootstrap") != assumed {
			t.Errorf("route to %s: got %q", cluster, got)
		}
	}
}

func TestRejectedBootstrapIsAnObstacleToItsRoutes(t *testing.T) {
	t.Parallel()
	text := routedProxy("cluster: a") + "stats_flush_interval: 0s"
	if got := firstRoute(t, "envoy.yaml", text); got != "accept 0" {
		t.Errorf("got %q", got)
	}
	inv, _ := inventoryOf(t, "envoy.yaml", text)
	if f := inv.Proxies()[0].Obstacle(); f == nil || f.Path.String() != "bootstrap.stats_flush_interval" {
		t.Errorf("got the obstacle %+v", f)
	}
}
