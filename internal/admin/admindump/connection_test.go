package admindump

import (
	"strings"
	"testing"
)

const (
	xdsService    = `{"envoy_grpc": {"cluster_name": "xds"}}`
	backupService = `{"envoy_grpc": {"cluster_name": "backup"}}`
	googleService = `{"google_grpc": {"target_uri": "xds.example.com:443"}}`
	xdsSource     = `{"api_config_source": {"api_type": "GRPC", "grpc_services": [` + xdsService + `]}}`
)

var connectionCheck = []Check{CheckConnection}

func adsThrough(services ...string) string {
	return dynamicResources(`"ads_config": ` + object(list("grpc_services", services...)))
}

func TestADSConnection(t *testing.T) {
	t.Parallel()
	const connected = "control_plane.connected_state: 1"
	ads := dumpOf(bootstrap(adsThrough(xdsService)))
	failover := dumpOf(bootstrap(adsThrough(xdsService, backupService)))
	testStates(t, connectionCheck, []stateCase{
		{name: "no control plane", dump: dumpOf(bootstrap())},
		{name: "no statistics", dump: ads, unchecked: connectionCheck},
		{name: "gauge is 1", dump: ads, stats: connected},
		{name: "stream is open", dump: ads, stats: "cluster.xds.upstream_rq_active: 1"},
		{
			name: "gauge is 0", dump: ads, stats: "control_plane.connected_state: 0",
			facts: []shownFact{{Disconnected, wholeProxy, "control_plane.connected_state=0"}},
		},
		{
			name: "gauge is 1 without a stream", dump: ads,
			stats: lines(connected, "cluster.xds.upstream_rq_active: 0"),
			facts: []shownFact{
				{Disconnected, wholeProxy, "control_plane.connected_state=1, cluster.xds.upstream_rq_active=0"},
			},
		},
		{
			name: "stream waits for a connection", dump: ads,
			stats: lines("cluster.xds.upstream_rq_active: 0", "cluster.xds.upstream_rq_pending_active: 1"),
			facts: []shownFact{
				{ConnectionPending, wholeProxy, "cluster.xds.upstream_rq_active=0, cluster.xds.upstream_rq_pending_active=1"},
			},
		},
		{
			name: "Istio's cluster without a bootstrap", stats: "cluster.xds-grpc.upstream_rq_active: 0",
			facts: []shownFact{{Disconnected, wholeProxy, "cluster.xds-grpc.upstream_rq_active=0"}},
		},
		{
			name: "backup has the stream", dump: failover,
			stats: lines("cluster.xds.upstream_rq_active: 0", "cluster.backup.upstream_rq_active: 1"),
		},
		{
			name: "backup is not shown", dump: failover, stats: "cluster.xds.upstream_rq_active: 0",
			unchecked: connectionCheck,
		},
		{
			name: "neither server has a stream", dump: failover,
			stats: lines("cluster.xds.upstream_rq_active: 0", "cluster.backup.upstream_rq_active: 0"),
			facts: []shownFact{
				{Disconnected, wholeProxy, "cluster.xds.upstream_rq_active=0, cluster.backup.upstream_rq_active=0"},
			},
		},
		{name: "google_grpc has no cluster", dump: dumpOf(bootstrap(adsThrough(googleService))), stats: connected},
	})
}

func TestConnectionWithHiddenStats(t *testing.T) {
	t.Parallel()
	const first, second = "xds::192.0.2.1:18000::", "xds::192.0.2.2:18000::"
	idle := lines(first+"cx_active::1", first+"rq_active::0", first+"health_flags::healthy")
	boot := bootstrap(adsThrough(xdsService), hideStats)
	fixed := dumpOf(boot, staticClusters(`{"cluster": {"name": "xds"}}`))
	unknown := []shownFact{{ConnectionUnknown, wholeProxy, "bootstrap.stats_config.stats_matcher"}}
	testStates(t, connectionCheck, []stateCase{
		{name: "/clusters was not saved", dump: fixed, stats: emptyPage, unchecked: connectionCheck},
		{
			name: "second host has the stream", dump: fixed, stats: emptyPage,
			hosts: idle + lines(second+"cx_active::1", second+"rq_active::1", second+"health_flags::healthy"),
		},
		{
			name: "fixed host has a connection but no stream", dump: fixed, stats: emptyPage, hosts: idle,
			facts: []shownFact{{Disconnected, wholeProxy, first + "rq_active=0"}},
		},
		{
			name: "DNS may have removed the stream's host", stats: emptyPage, hosts: idle, facts: unknown,
			dump: dumpOf(boot, staticClusters(`{"cluster": {"name": "xds", "type": "STRICT_DNS"}}`)),
		},
		{
			name: "an extension may have removed it", stats: emptyPage, hosts: idle, facts: unknown,
			dump: dumpOf(boot, staticClusters(`{"cluster": {"name": "xds", "cluster_type": {"name": "envoy.cluster.dns"}}}`)),
		},
		{
			name: "CDS may have removed it", stats: emptyPage, hosts: idle, facts: unknown,
			dump: dumpOf(boot, activeClusters(`{"cluster": {"name": "xds"}}`)),
		},
		{name: "type of the cluster is unknown", dump: dumpOf(boot), stats: emptyPage, hosts: idle, facts: unknown},
		{
			name: "no page shows google_grpc", stats: emptyPage, facts: unknown,
			dump: dumpOf(bootstrap(adsThrough(googleService), hideStats)),
		},
	})
}

func TestSeparateStreams(t *testing.T) {
	t.Parallel()
	const idle, idleEvidence = "cluster.xds.upstream_rq_active: 0", "cluster.xds.upstream_rq_active=0"
	testStates(t, connectionCheck, []stateCase{
		{
			name: "CDS and LDS", stats: idle,
			dump:  dumpOf(bootstrap(dynamicResources(`"cds_config": `+xdsSource, `"lds_config": `+xdsSource))),
			facts: []shownFact{{Disconnected, allCDS, idleEvidence}, {Disconnected, allLDS, idleEvidence}},
		},
		{
			name: "EDS", stats: idle,
			dump: dumpOf(bootstrap(), activeClusters(
				`{"cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": `+xdsSource+`}}}`)),
			facts: []shownFact{{Disconnected, webCluster, idleEvidence}},
		},
		{
			name: "RDS", dump: dumpOf(bootstrap()), stats: "http.in.rds.main.control_plane.connected_state: 0",
			facts: []shownFact{{Disconnected, mainRoutes, "http.in.rds.main.control_plane.connected_state=0"}},
		},
	})
}

func TestRESTPolling(t *testing.T) {
	t.Parallel()
	const failed, closed = "cluster_manager.cds.update_failure: 3", "cluster.xds.upstream_cx_active: 0"
	const refused = "cluster.xds.upstream_cx_connect_fail: 2"
	polling := func(clusters ...string) string {
		source := object(`"api_type": "REST"`, list("cluster_names", clusters...))
		return dumpOf(bootstrap(dynamicResources(`"cds_config": {"api_config_source": ` + source + "}")))
	}
	one := polling(`"xds"`)
	timed := strings.Replace(one, `"bootstrap":`, `"last_updated": "1970-01-01T00:00:00Z", "bootstrap":`, 1)
	const polled = "cluster_manager.cds.update_time: 59500"
	const noTimeouts = "cluster.xds.upstream_rq_timeout: 0"
	answered := lines(failed, polled, "cluster_manager.cds.update_success: 2", "cluster.xds.upstream_cx_active: 1", "server.uptime: 70")
	testStates(t, connectionCheck, []stateCase{
		{
			name: "between polls", dump: one,
			stats: lines("cluster_manager.cds.update_failure: 0", "cluster.xds.upstream_rq_active: 0"),
		},
		{
			name: "server refuses connections", dump: one, stats: lines(failed, closed, refused),
			facts: []shownFact{{
				Disconnected, allCDS,
				"cluster_manager.cds.update_failure=3, cluster.xds.upstream_cx_active=0, cluster.xds.upstream_cx_connect_fail=2",
			}},
		},
		{
			name: "a poll has just succeeded", dump: timed, stats: lines(failed, closed, refused, polled, "server.uptime: 60"),
			facts: []shownFact{{PollsFailed, allCDS, "cluster_manager.cds.update_failure=3, cluster_manager.cds.update_time=59500"}},
		},
		{
			name: "the last success is old", dump: timed, stats: lines(failed, closed, refused, polled, "server.uptime: 70"),
			facts: []shownFact{{
				Disconnected, allCDS,
				"cluster_manager.cds.update_failure=3, cluster.xds.upstream_cx_active=0, cluster.xds.upstream_cx_connect_fail=2",
			}},
		},
		{
			name: "server answers with errors", dump: timed, stats: lines(answered, "cluster_manager.cds.update_attempt: 6", noTimeouts),
			facts: []shownFact{{
				Disconnected, allCDS,
				"cluster_manager.cds.update_failure=3, cluster_manager.cds.update_success=2, cluster_manager.cds.update_time=59500",
			}},
		},
		{
			name: "server answers 304 since", dump: timed, unchecked: connectionCheck,
			stats: lines(answered, "cluster_manager.cds.update_attempt: 9", noTimeouts),
		},
		{
			name: "server holds polls", dump: timed, unchecked: connectionCheck,
			stats: lines(answered, "cluster_manager.cds.update_attempt: 6", "cluster.xds.upstream_rq_timeout: 3"),
		},
		{
			name: "server accepts connections again", dump: one, unchecked: connectionCheck,
			stats: lines(failed, "cluster.xds.upstream_cx_active: 1", refused),
		},
		{
			name: "polls failed for another reason", dump: one, unchecked: connectionCheck,
			stats: lines(failed, closed, "cluster.xds.upstream_cx_connect_fail: 0"),
		},
		{
			name: "another server may answer", dump: polling(`"xds"`, `"backup"`), unchecked: connectionCheck,
			stats: lines(failed, closed, refused),
		},
	})
}

func TestIsControlPlane(t *testing.T) {
	t.Parallel()
	boot := bootstrap(adsThrough(xdsService, googleService, backupService))
	state := savedPages{dump: dumpOf(boot, activeClusters(edsWeb))}.inspect(t)
	for name, want := range map[string]bool{"xds": true, "backup": true, "web": false, "xds-grpc": false, "": false} {
		if got := state.IsControlPlane(name); got != want {
			t.Errorf("%q: got %t, want %t", name, got, want)
		}
	}
}
