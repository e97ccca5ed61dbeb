package admindump

import (
	"slices"
	"testing"
)

const emptyClusterDump = `{"configs": [
	{"@type": "/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": {
		"name": "web", "type": "EDS", "alt_stat_name": "alt", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]},
	{"@type": "/envoy.admin.v3.ListenersConfigDump"},
	{"@type": "/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": {"cluster_name": "web"}}]}]}`

func TestInspect(t *testing.T) {
	t.Parallel()
	hidden := `{"configs": [{"bootstrap": {"stats_config": {"stats_matcher": {}}}},` + emptyClusterDump[len(`{"configs": [`):]
	const subscribed = "cluster.web.update_rejected: 0\ncluster.web.update_success: 1\n"
	for _, tt := range []struct {
		name, dump, stats string
		want              []Code
		delivery          bool
	}{
		{"dump alone", emptyClusterDump, "", nil, false},
		{"no assignment", emptyClusterDump, "cluster.alt.update_success: 0\n", []Code{NoAssignment}, true},
		{"usedonly", emptyClusterDump, "cluster.alt.init_fetch_timeout: 1\n", []Code{NoAssignment}, true},
		{"empty assignment", emptyClusterDump, "cluster.alt.update_success: 1\n", nil, true},
		{"hidden", hidden, "\n", []Code{AssignmentUnknown}, false},
		{"own stream", "", subscribed + "cluster.web.control_plane.connected_state: 0\n", []Code{Disconnected}, true},
		{
			"expired", "", subscribed + "cluster.web.assignment_stale: 1\ncluster.web.membership_total: 0\n",
			[]Code{Expired}, true,
		},
		{"renewed", "", subscribed + "cluster.web.assignment_stale: 1\ncluster.web.membership_total: 2\n", nil, true},
		{"perhaps renewed", "", subscribed + "cluster.web.assignment_stale: 1\n", nil, false},
	} {
		state := savedPages{dump: tt.dump, stats: tt.stats}.inspect(t)
		var got []Code
		for _, fact := range state.Facts {
			got = append(got, fact.Code)
			if fact.Subject != clusterNamed("web") || len(fact.Evidence) == 0 {
				t.Errorf("%s: got %+v, want evidence about web", tt.name, *fact)
			}
		}
		if !slices.Equal(got, tt.want) || state.ShowsDelivery("web") != tt.delivery || state.ShowsListeners != (tt.dump != "") {
			t.Errorf("%s: got %v in %+v, want %v", tt.name, got, state, tt.want)
		}
	}
}

func TestStateKeepsCounters(t *testing.T) {
	t.Parallel()
	stats := lines("cluster.alt.upstream_rq_maintenance_mode: 2", "runtime.admin_overrides_active: 1")
	state := savedPages{dump: emptyClusterDump, stats: stats}.inspect(t)
	if refused := state.ClusterStats("web")[MaintenanceRefused]; refused.Count() != 2 || state.Overrides.Count() != 1 {
		t.Errorf("got %v and %v", refused, state.Overrides)
	}
}

func TestEveryCodeHasNames(t *testing.T) {
	t.Parallel()
	for code := range RejectedEarlier + 1 {
		if n := code.Names(); n.Reason == "" || n.Rule != "" && !IsStateRule(n.Rule) {
			t.Errorf("code %d has the names %+v", code, n)
		}
	}
}

func TestLimit(t *testing.T) {
	t.Parallel()
	plain, hidden := dumpOf(bootstrap()), dumpOf(bootstrap(hideStats))
	for pages, want := range map[savedPages]string{
		{dump: plain, stats: emptyPage}:               "",
		{dump: plain, hosts: "{}"}:                    "no /stats",
		{dump: hidden}:                                "no /stats",
		{dump: hidden, stats: emptyPage}:              "stats_matcher, no /clusters",
		{dump: hidden, hosts: "{}", stats: emptyPage}: "stats_matcher",
		{hosts: "{}", stats: emptyPage}:               "no /config_dump",
	} {
		if got := pages.inspect(t).Limit; got != want {
			t.Errorf("%+v: got %q, want %q", pages, got, want)
		}
	}
}

func TestStartUpAndShutdown(t *testing.T) {
	t.Parallel()
	// server.state is 0 when live, 1 when draining, and 2 or 3 before and during initialization.
	testStates(t, nil, []stateCase{
		{name: "live", stats: lines("listener_manager.workers_started: 1", "server.state: 0")},
		{name: "state lags behind the workers", stats: lines("listener_manager.workers_started: 1", "server.state: 3")},
		{name: "draining", stats: "server.state: 1"},
		{
			name: "pre-initializing", stats: "server.state: 2",
			facts: []shownFact{{Initializing, wholeProxy, "server.state=2"}},
		},
		{
			name: "before the first flush", stats: lines("listener_manager.workers_started: 0", "server.state: 0"),
			facts: []shownFact{{Initializing, wholeProxy, "listener_manager.workers_started=0, server.state=0"}},
		},
		{
			name: "some listeners stopped", stats: lines(ListenersStopped+": 1", ListenersActive+": 2"),
			facts: []shownFact{{SomeListenersStopped, wholeProxy, ListenersStopped + "=1, " + ListenersActive + "=2"}},
		},
		{
			name: "all listeners stopped", stats: lines(ListenersStopped+": 2", ListenersActive+": 2"),
			facts: []shownFact{{AllListenersStopped, wholeProxy, ListenersStopped + "=2, " + ListenersActive + "=2"}},
		},
	})
}

func TestWarming(t *testing.T) {
	t.Parallel()
	const warming, host = "cluster.web.warming_state: 1\n", "web::192.0.2.1:80::health_flags::healthy"
	const listeners = "listener_manager.total_listeners_warming: 1"
	first := []shownFact{{WarmingCluster, webCluster, "cluster.web.warming_state=1"}}
	update := []shownFact{{WarmingUpdate, webCluster, "cluster.web.warming_state=1"}}
	warmingCheck := []Check{CheckWarming}
	testStates(t, warmingCheck, []stateCase{
		{name: "no page shows it", hosts: host, unchecked: warmingCheck},
		{name: "dump shows none", dump: dumpOf(activeClusters(staticWeb))},
		{name: "gauges show none", stats: lines("cluster_manager.warming_clusters: 0", "cluster.web.warming_state: 0")},
		{
			name: "only the number is known", stats: "cluster_manager.warming_clusters: 2",
			facts: []shownFact{{WarmingUpdate, allCDS, "cluster_manager.warming_clusters=2"}},
		},
		{name: "a name replaces the number", stats: warming + "cluster_manager.warming_clusters: 1", facts: first},
		{
			name: "static cluster that the dump calls active", dump: dumpOf(staticClusters(staticWeb)), stats: warming,
			facts: first,
		},
		{
			name: "not yet in /clusters", hosts: "db::added_via_api::true",
			stats: warming + counters("cluster.web", "0", "0"), facts: first,
		},
		{
			name: "removed cluster is not warming", hosts: "db::added_via_api::true",
			stats: lines("cluster_manager.warming_clusters: 0", "cluster.web.warming_state: 0", "cluster.web.update_rejected: 1"),
		},
		{name: "previous version has hosts", hosts: host, stats: warming, facts: update},
		{name: "previous version had an update", stats: warming + "cluster.web.update_success: 1", facts: update},
		{
			name: "previous version had a cached one", stats: warming + "cluster.web.assignment_use_cached: 1",
			facts: update,
		},
		{
			name: "reported once with another name in statistics", stats: "cluster.alt.warming_state: 1",
			hosts: lines("web::observability_name::alt", host),
			facts: []shownFact{{WarmingUpdate, webCluster, "cluster.alt.warming_state=1"}},
		},
		{
			name: "number of listeners", dump: dumpOf(activeClusters()), stats: listeners,
			facts: []shownFact{{WarmingUpdate, allLDS, "listener_manager.total_listeners_warming=1"}},
		},
		{
			name: "dump of listeners replaces the number", dump: dumpOf(activeClusters(), servingListener()),
			stats: listeners,
		},
	})
}

func TestEjections(t *testing.T) {
	t.Parallel()
	const gauge = "cluster.web.outlier_detection.ejections_active"
	const healthy = "web::192.0.2.1:80::health_flags::healthy"
	testStates(t, nil, []stateCase{
		{name: "none", stats: gauge + ": 0"},
		{name: "counted", stats: gauge + ": 2", facts: []shownFact{{HostsEjected, webCluster, gauge + "=2"}}},
		{name: "/clusters over the gauge", hosts: healthy, stats: gauge + ": 2"},
		{
			name: "named", hosts: lines(healthy, "web::192.0.2.2:80::health_flags::/failed_outlier_check"),
			facts: []shownFact{{HostsEjected, webCluster, "web::192.0.2.2:80::health_flags=failed_outlier_check"}},
		},
	})
}
