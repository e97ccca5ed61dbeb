package workspace

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// listenerWith returns the fields of a listener that has one route.
func listenerWith(action string) string {
	return `name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: {
    "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: a,
    http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}],
    route_config: {virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, route: {` + action + `}}]}]}}}]}]`
}

// routedProxy returns a bootstrap with one listener and the cluster a.
func routedProxy(action string) string {
	return proxyWith("name: a", "192.0.2.1", "80") + "  listeners: [{" + listenerWith(action) + "}]\n"
}

func inventoryOf(t *testing.T, tree ...string) (inv *Inventory, notes string) {
	t.Helper()
	dir := writeTree(t, tree...)
	inv, err := openWith(t, Config{}).Inventory(t.Context(), []string{dir})
	if err != nil {
		t.Fatal(err)
	}
	return inv, strings.ReplaceAll(strings.Join(inv.Notes.Format(nil), "\n"), dir+"/", "")
}

func TestSimulateRouteOfAnInvalidListener(t *testing.T) {
	t.Parallel()
	const listenerType = `"@type": type.googleapis.com/envoy.config.listener.v3.Listener, `
	const badAction = `cluster: a, host_rewrite_literal: "\n"`
	valid, invalid := routedProxy("cluster: a"), routedProxy(badAction)
	undecodable := routedProxy("cluster: a, timeout: 5")
	dynamic := []string{
		"envoy.yaml", proxyWith("name: a", "192.0.2.1", "80") + "node: {id: a, cluster: a}\ndynamic_resources: {lds_config: {path_config_source: {path: lds.yaml}}}",
		"lds.yaml", response("{" + listenerType + listenerWith(badAction) + "}"),
	}
	for _, tt := range []struct {
		name  string
		tree  []string
		force bool
		want  string // the verdict and the number of endpoints
	}{
		{"valid", []string{"envoy.yaml", valid}, false, "accept 1"},
		{"invalid", []string{"envoy.yaml", invalid}, false, "reject 0"},
		{"forced", []string{"envoy.yaml", invalid}, true, "reject 1"},
		{"undecodable", []string{"envoy.yaml", undecodable}, true, "reject 0"},
		{"from LDS", dynamic, false, "reject 0"},
	} {
		inv, notes := inventoryOf(t, tt.tree...)
		p := inv.Proxies()[0]
		r, err := p.Simulate(p.Flows("")[0], diag.Envoy, p.SimulationOptions(&simulate.Options{Force: tt.force}))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(r.Verdict, " ", len(r.Endpoints)); got != tt.want || !p.HasRoutes() {
			t.Errorf("%s: got %s (%s), want %s", tt.name, got, r.Message, tt.want)
		}
		if strings.Contains(notes, ": Envoy rejects this configuration: ") == r.Accepted() {
			t.Errorf("%s: got the notes %q", tt.name, notes)
		}
	}
}

func TestNotesOnWhatIsLeftOut(t *testing.T) {
	t.Parallel()
	const lacks = `a.yaml: the input has no endpoints for cluster "a"`
	custom := func(name string) string {
		return proxyWith(`name: a, transport_socket: {name: s, typed_config: {"@type": type.googleapis.com/`+name+`}}`, "192.0.2.1", "80")
	}
	for text, want := range map[string]string{
		routedProxy("cluster: a"):      "",
		response(edsCluster("a", "a")): lacks,
		response(edsCluster("a", "a"), edsCluster("b", "b"), edsCluster("c", "c")): lacks + " and 2 more",
		custom("acme.Socket"):  "a.yaml: a custom build is assumed, because the stock Envoy rejects the file for acme.Socket; the effect of such types is not modelled",
		custom("istio.Socket"): "",
	} {
		if _, got := inventoryOf(t, "a.yaml", text); got != want {
			t.Errorf("%s\ngot the notes %q, want %q", text, got, want)
		}
	}
	// The bootstrap, the CDS file and the EDS file, of which the last ones are missing.
	for present, missing := range map[int]string{1: "xds/cds.yaml", 2: "xds/web.yaml"} {
		if _, got := inventoryOf(t, fileBased()[:2*present]...); strings.Contains(got, "\n") || !strings.Contains(got, missing) {
			t.Errorf("got the notes %q, want one about %s", got, missing)
		}
	}
}

func TestSavedPagesOfOneProxyAreCombined(t *testing.T) {
	t.Parallel()
	const (
		dump = `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster":
			{"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]}]}`
		hosts = "web::192.0.2.1:80::health_flags::healthy\n"
		stats = "cluster.web.update_success: 1\n"
	)
	for _, tt := range []struct {
		tree        []string
		withCluster bool
		skipped     int
	}{
		{[]string{"a.dump.json", dump, "a.clusters.txt", hosts, "a.stats.txt", stats}, true, 0},
		{[]string{"a.dump.json", dump, "a.clusters.txt", hosts, "a.stats.txt", ""}, true, 0},
		{[]string{"a.clusters.txt", hosts, "a.stats.txt", stats}, false, 0},
		{[]string{"a.clusters.txt", hosts, "b.stats.txt", stats}, false, 1},
	} {
		inv, _ := inventoryOf(t, tt.tree...)
		if a := inv.Assignments; len(a) != 1 || len(a[0].Assignment.GetEndpoints()) != 1 || (a[0].Cluster != nil) != tt.withCluster || len(inv.Skipped) != tt.skipped {
			t.Errorf("%q: got %+v, with %d files skipped", tt.tree, a, len(inv.Skipped))
		}
	}
	alone := writeTree(t, "a.stats.txt", stats) + "/a.stats.txt"
	if _, err := openWith(t, Config{}).Inventory(t.Context(), []string{alone}); err == nil || !strings.Contains(err.Error(), "belongs to these statistics") {
		t.Errorf("statistics alone: got the error %v", err)
	}
}
