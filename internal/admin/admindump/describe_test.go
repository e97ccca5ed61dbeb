package admindump

import (
	"strings"
	"testing"
)

// onlyMessage returns the message of the one fact that the pages show.
func onlyMessage(t *testing.T, pages savedPages) string {
	t.Helper()
	state := pages.inspect(t)
	if len(state.Facts) != 1 {
		t.Fatalf("%+v: got %v, want one fact", pages, shownFacts(state))
	}
	return state.Facts[0].Message
}

func TestSubjectString(t *testing.T) {
	t.Parallel()
	for subject, want := range map[Subject]string{
		webCluster:          `cluster "web"`,
		mainRoutes:          `route configuration "main"`,
		allCDS:              "its clusters (CDS)",
		{OfType, "Runtime"}: "Runtime",
		{OfType, ""}:        "its configuration",
	} {
		if got := subject.String(); got != want {
			t.Errorf("%#v: got %q, want %q", subject, got, want)
		}
	}
}

func TestMessagesFromStatistics(t *testing.T) {
	t.Parallel()
	const filterScope = "extension_config_discovery.http_filter.auth"
	for _, tt := range []struct{ stats, want string }{
		{"control_plane.connected_state: 0", "the proxy is not connected to its control plane, so it gets no updates"},
		{
			"cluster_manager.cds.control_plane.connected_state: 0",
			"the proxy is not connected to its control plane, so it gets no updates of its clusters (CDS)",
		},
		{
			"cluster.web.update_rejected: 2",
			`the proxy has rejected updates of assignment "web" and may hold an older version (update_rejected is 2); ` +
				"its log has the reason",
		},
		{
			filterScope + ".update_rejected: 3",
			`the proxy has rejected updates of the configuration of filter "auth" and may hold an older version ` +
				"(update_rejected is 3); its log has the reason",
		},
		{"listener_manager.lds.update_success: 0", "the proxy has never accepted its listeners (LDS)"},
		{
			"sds.cert.update_success: 0",
			`the proxy has not received secret "cert", so TLS connections that need it fail`,
		},
		{
			"http.in.rds.main.update_success: 0",
			`the proxy has never accepted route configuration "main", so requests that need it fail`,
		},
		{
			counters("cluster.web", "0", "0"),
			`cluster "web" has no hosts, because it has never accepted an assignment (update_success is 0)`,
		},
		{
			counters("cluster.web", "1", "0") + "cluster.web.update_empty: 1",
			`cluster "web" has no hosts, because no update since it was last changed had its assignment`,
		},
		{
			"cluster_manager.warming_clusters: 1",
			"the proxy is still warming a version of its clusters (CDS), which is not in use yet",
		},
		{
			"cluster.web.warming_state: 1",
			`cluster "web" is warming, so requests to it fail: it waits for ` +
				"its first assignment, DNS response, health check or secret",
		},
	} {
		if got := onlyMessage(t, savedPages{stats: tt.stats}); got != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.stats, got, tt.want)
		}
	}
}

func TestMessagesFromDump(t *testing.T) {
	t.Parallel()
	const keeps = " and keeps the previous version: bad update"
	rejectedWeb := object(`"cluster": {"name": "web"}`, badUpdate)
	rejectedListener := object(`"name": "http"`, `"active_state": {}`, badUpdate)
	const repeated = `{"error_state": {"details": "again", "failed_configuration": {"name": "http"}}}`
	for _, tt := range []struct{ section, want string }{
		{dynamicListeners(object(`"name": "http"`, badUpdate)), `the proxy rejected listener "http": bad update`},
		{dynamicListeners(rejectedListener, repeated), `the proxy rejected an update of listener "http"` + keeps},
		{dynamicListeners(repeated, rejectedListener), `the proxy rejected an update of listener "http"` + keeps},
		{
			dynamicRoutes(object(routesTo("main", "web"), badUpdate)),
			`the proxy rejected an update of route configuration "main"` + keeps,
		},
		{
			dynamicRoutes(`{"error_state": {"failed_configuration": {"name": "main"}}}`),
			`the proxy rejected route configuration "main": no reason is given`,
		},
		{activeClusters(rejectedWeb), `the proxy rejected an update of cluster "web"` + keeps},
		{
			object(`"endpoint_config": {"cluster_name": "web"}`, badUpdate),
			`the proxy rejected an update of cluster "web"` + keeps,
		},
		{
			dumpSection("Clusters", list("dynamic_active_clusters", staticWeb), list("dynamic_warming_clusters", staticWeb)),
			`an update of cluster "web" is warming, and the previous version serves its requests`,
		},
	} {
		if got := onlyMessage(t, savedPages{dump: dumpOf(bootstrap(), tt.section)}); got != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.section, got, tt.want)
		}
	}
}

func TestNoPreviousVersionServesWhileStarting(t *testing.T) {
	t.Parallel()
	clusters := dumpSection("Clusters", list("dynamic_active_clusters", staticWeb), list("dynamic_warming_clusters", staticWeb))
	state := savedPages{dump: dumpOf(bootstrap(), clusters), stats: "listener_manager.workers_started: 0"}.inspect(t)
	const want = `the proxy is still warming a version of cluster "web", which is not in use yet`
	if got := state.Find(webCluster, WarmingUpdate); got == nil || got.Message != want {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestWhatAWarmingClusterAwaits(t *testing.T) {
	t.Parallel()
	const extension = `"cluster_type": {"typed_config": {"@type": "type.googleapis.com/envoy.extensions.clusters.`
	for settings, want := range map[string]string{
		`"type": "STATIC"`: "its initialization",
		`"type": "EDS"`:    `the assignment "web"`,
		`"type": "EDS", "eds_cluster_config": {"service_name": "shop"}`: `the assignment "shop"`,

		`"type": "LOGICAL_DNS"`:                     "a DNS response",
		extension + `dns.v3.DnsCluster"}}`:          "a DNS response",
		extension + `aggregate.v3.ClusterConfig"}}`: "its initialization",

		`"transport_socket_matches": [{}]`:                                    "a secret",
		`"type": "STRICT_DNS", "health_checks": [{}], "transport_socket": {}`: "a DNS response or its first health checks or a secret",
	} {
		dump := dumpOf(warmingClusters(`{"cluster": ` + object(`"name": "web"`, settings) + "}"))
		if got := onlyMessage(t, savedPages{dump: dump}); !strings.HasSuffix(got, ": it waits for "+want) {
			t.Errorf("%s: got %q, want it to wait for %s", settings, got, want)
		}
	}
}
