package admindump

import "testing"

const (
	adsSource  = `{"ads": {}}`
	fileSource = `{"path_config_source": {"path": "/etc/envoy/xds.yaml"}}`
	badUpdate  = `"error_state": {"details": "bad update"}`
)

var (
	updateChecks    = []Check{CheckDelivery, CheckRejections}
	deliveryCheck   = []Check{CheckDelivery}
	rejectionsCheck = []Check{CheckRejections}
)

func cdsFrom(source string) string { return bootstrap(dynamicResources(`"cds_config": ` + source)) }

func ldsFrom(source string) string { return bootstrap(dynamicResources(`"lds_config": ` + source)) }

// counters returns the statistics of a subscription that has accepted and rejected these numbers of updates.
func counters(scope, accepted, rejected string) string {
	return lines(scope+".update_success: "+accepted, scope+".update_rejected: "+rejected)
}

func TestCDSUpdates(t *testing.T) {
	t.Parallel()
	const cds = "cluster_manager.cds"
	remote := cdsFrom(adsSource)
	failures := counters(cds, "1", "0") + "cluster_manager.cds.update_failure: 2"
	testStates(t, updateChecks, []stateCase{
		{name: "no CDS", dump: dumpOf(bootstrap(), staticClusters(staticWeb))},
		{name: "statistics without CDS", stats: "server.state: 0"},
		{name: "neither bootstrap nor statistics", dump: dumpOf(staticClusters(staticWeb)), unchecked: rejectionsCheck},
		{name: "accepted", dump: dumpOf(remote), stats: counters(cds, "1", "0")},
		{
			name: "never accepted", dump: dumpOf(remote), stats: counters(cds, "0", "0"),
			facts: []shownFact{{NotReceived, allCDS, cds + ".update_success=0"}},
		},
		{
			name: "timed out, saved with usedonly", dump: dumpOf(remote), stats: cds + ".init_fetch_timeout: 1",
			facts: []shownFact{{NotReceived, allCDS, cds + ".init_fetch_timeout=1"}}, unchecked: rejectionsCheck,
		},
		{
			name: "accepted after the timeout", dump: dumpOf(remote),
			stats: counters(cds, "1", "0") + cds + ".init_fetch_timeout: 1",
		},
		{
			name: "rejected", dump: dumpOf(remote), stats: counters(cds, "1", "2"),
			facts: []shownFact{{RejectionCounted, allCDS, cds + ".update_rejected=2"}},
		},
		{name: "failures of a stream are lost connections", dump: dumpOf(remote), stats: failures},
		{
			name: "failures of a file are syntax errors", dump: dumpOf(cdsFrom(fileSource)), stats: failures,
			facts: []shownFact{{FileUnparsable, allCDS, cds + ".update_failure=2"}},
		},
		{
			name: "file in the deprecated field", dump: dumpOf(cdsFrom(`{"path": "cds.yaml"}`)), stats: failures,
			facts: []shownFact{{FileUnparsable, allCDS, cds + ".update_failure=2"}},
		},
		{name: "file without failures", dump: dumpOf(cdsFrom(fileSource)), stats: counters(cds, "1", "0")},
		{
			name: "empty file without statistics", dump: dumpOf(cdsFrom(fileSource), activeClusters()),
			unchecked: rejectionsCheck,
		},
		{name: "bootstrap alone", dump: dumpOf(remote), unchecked: updateChecks},
		{
			name: "dump has only static clusters", dump: dumpOf(remote, staticClusters(staticWeb)),
			unchecked: rejectionsCheck,
			facts:     []shownFact{{NotReceived, allCDS, "dynamic_active_clusters=no entries and no version_info"}},
		},
		{
			name: "dump has a version", dump: dumpOf(remote, dumpSection("Clusters", `"version_info": "7"`)),
			unchecked: rejectionsCheck,
		},
		{
			name: "dump has an active cluster", dump: dumpOf(remote, activeClusters(staticWeb)),
			unchecked: rejectionsCheck,
		},
		{
			name: "dump has a warming cluster", dump: dumpOf(remote, warmingClusters(staticWeb)),
			unchecked: rejectionsCheck,
			facts:     []shownFact{{WarmingCluster, webCluster, "dynamic_warming_clusters[web]"}},
		},
	})
}

func TestLDSUpdates(t *testing.T) {
	t.Parallel()
	const lds = "listener_manager.lds"
	remote := ldsFrom(adsSource)
	counted := shownFact{RejectionCounted, allLDS, lds + ".update_rejected=2"}
	recorded := []shownFact{{Rejected, httpListener, "dynamic_listeners[http].error_state"}}
	testStates(t, updateChecks, []stateCase{
		{name: "bootstrap alone", dump: dumpOf(remote), unchecked: updateChecks},
		{name: "bootstrap alone, with a file", dump: dumpOf(ldsFrom(fileSource)), unchecked: rejectionsCheck},
		{name: "statistics show no rejection", dump: dumpOf(remote), stats: counters(lds, "1", "0")},
		{name: "dump shows no rejection", dump: dumpOf(remote, servingListener())},
		{
			name: "dump has no listeners", dump: dumpOf(remote, dynamicListeners()),
			facts: []shownFact{{NotReceived, allLDS, "dynamic_listeners=no entries and no version_info"}},
		},
		{name: "counted without a dump", stats: counters(lds, "1", "2"), facts: []shownFact{counted}},
		{
			name: "counted, and since cleared from the dump", dump: dumpOf(remote, servingListener()),
			stats: counters(lds, "1", "2"),
			facts: []shownFact{{RejectedEarlier, allLDS, counted.Evidence}},
		},
		{
			name: "no accepted update can have cleared it", dump: dumpOf(remote, dynamicListeners()),
			stats: counters(lds, "0", "2"),
			facts: []shownFact{counted, {NotReceived, allLDS, lds + ".update_success=0"}},
		},
		{
			name: "recorded error explains the counters", stats: counters(lds, "0", "2"), facts: recorded,
			dump: dumpOf(remote, dynamicListeners(object(`"name": "http"`, badUpdate))),
		},
		{
			name: "error repeated without a name", facts: recorded,
			dump: dumpOf(remote, dynamicListeners(
				object(`"name": "http"`, badUpdate), `{"error_state": {"failed_configuration": {"name": "http"}}}`)),
		},
		{
			name:  "new listener is warming",
			dump:  dumpOf(remote, dynamicListeners(`{"name": "http", "warming_state": {}}`)),
			facts: []shownFact{{WarmingListener, httpListener, "dynamic_listeners[http].warming_state"}},
		},
		{
			name:  "update is warming",
			dump:  dumpOf(remote, dynamicListeners(`{"name": "http", "active_state": {}, "warming_state": {}}`)),
			facts: []shownFact{{WarmingUpdate, httpListener, "dynamic_listeners[http].warming_state"}},
		},
	})
}

func TestRejectedEntryNamesItsSubject(t *testing.T) {
	t.Parallel()
	const prefix = `"@type": "type.googleapis.com/envoy.config.`
	for failed, want := range map[string]Subject{
		prefix + `listener.v3.Listener", "name": "http"`:                     httpListener,
		prefix + `route.v3.RouteConfiguration", "name": "main"`:              mainRoutes,
		prefix + `cluster.v3.Cluster", "name": "web"`:                        webCluster,
		prefix + `endpoint.v3.ClusterLoadAssignment", "cluster_name": "web"`: webCluster,
		`"name": "untyped"`: {OfResource, "untyped"},
	} {
		dump := dumpOf(bootstrap(), `{"error_state": {"failed_configuration": `+object(failed)+"}}")
		if state := (savedPages{dump: dump}).inspect(t); state.Find(want, Rejected) == nil {
			t.Errorf("%s: got %v, want a rejection of %s", failed, shownFacts(state), want)
		}
	}
}

func TestRDSUpdates(t *testing.T) {
	t.Parallel()
	const scope = "http.in.rds.main"
	boot := bootstrap()
	listener := servingListener(rds("main", adsSource))
	testStates(t, updateChecks, []stateCase{
		{name: "accepted", dump: dumpOf(boot, listener), stats: counters(scope, "1", "0")},
		{name: "rejections hidden", dump: dumpOf(boot, listener), stats: scope + ".update_success: 1", unchecked: rejectionsCheck},
		{name: "no page shows routes", dump: dumpOf(boot, listener), unchecked: updateChecks},
		{
			name: "in the dump", dump: dumpOf(boot, listener, dynamicRoutes(object(routesTo("main", "web")))),
			unchecked: rejectionsCheck,
		},
		{
			name: "absent from the dump", dump: dumpOf(boot, listener, dynamicRoutes(object(routesTo("other", "web")))),
			facts:     []shownFact{{NotReceived, mainRoutes, "dynamic_route_configs[main]=absent"}},
			unchecked: rejectionsCheck,
		},
		{
			name: "only rejected", dump: dumpOf(boot, listener), stats: counters(scope, "0", "1"),
			facts: []shownFact{
				{RejectionCounted, mainRoutes, scope + ".update_rejected=1"},
				{NotReceived, mainRoutes, scope + ".update_success=0"},
			},
		},
		{
			name: "broken file", dump: dumpOf(boot, servingListener(rds("main", fileSource))),
			stats: counters(scope, "1", "0") + scope + ".update_failure: 1",
			facts: []shownFact{{FileUnparsable, mainRoutes, scope + ".update_failure=1"}},
		},
		{
			name:  "only the error has the name",
			dump:  dumpOf(boot, dynamicRoutes(`{"error_state": {"failed_configuration": {"name": "main"}}}`)),
			facts: []shownFact{{Rejected, mainRoutes, "dynamic_route_configs[main].error_state"}},
		},
	})
}

func TestSDSUpdates(t *testing.T) {
	t.Parallel()
	warming := dumpOf(bootstrap(), dumpSection("Secrets", list("dynamic_warming_secrets", `{"name": "file:cert"}`)))
	exact, sanitized := Subject{OfSecret, "file:cert"}, Subject{OfSecret, "file_cert"}
	testStates(t, updateChecks, []stateCase{
		{name: "accepted", stats: counters("sds.file_cert", "1", "0")},
		{
			name: "never accepted", stats: counters("sds.file_cert", "0", "0"),
			facts: []shownFact{{NotReceived, sanitized, "sds.file_cert.update_success=0"}},
		},
		{
			name: "reported once, by the name in the dump", dump: warming, stats: counters("sds.file_cert", "0", "0"),
			facts: []shownFact{{NotReceived, exact, "dynamic_warming_secrets[file:cert]"}},
		},
		{
			name: "another one was rejected", dump: warming, stats: counters("sds.ca", "1", "1"),
			facts: []shownFact{
				{RejectionCounted, Subject{OfSecret, "ca"}, "sds.ca.update_rejected=1"},
				{NotReceived, exact, "dynamic_warming_secrets[file:cert]"},
			},
		},
	})
}

func TestEDSUpdates(t *testing.T) {
	t.Parallel()
	boot := bootstrap()
	serving := dumpOf(boot, activeClusters(edsWeb), webWithHosts)
	accepted := counters("cluster.web", "1", "0")
	const failures, hosts = "cluster.web.update_failure: 2\n", "cluster.web.membership_total: 1\n"
	testStates(t, updateChecks, []stateCase{
		{name: "accepted", dump: serving, stats: accepted},
		{name: "no statistics", dump: serving, unchecked: rejectionsCheck},
		{
			name: "not a subscription", dump: dumpOf(boot, staticClusters(staticWeb)),
			stats: "cluster.web.update_success: 0",
		},
		{
			name: "rejected", dump: serving, stats: counters("cluster.web", "1", "3"),
			facts: []shownFact{{RejectionCounted, webCluster, "cluster.web.update_rejected=3"}},
		},
		{name: "failures of a stream", dump: serving, stats: accepted + failures},
		{name: "unknown source without failures", stats: accepted + hosts},
		{name: "unknown source with failures", stats: accepted + hosts + failures, unchecked: rejectionsCheck},
		{
			name: "failures of a file", stats: accepted + hosts + failures,
			dump: dumpOf(boot, activeClusters(
				`{"cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": `+fileSource+`}}}`)),
			facts: []shownFact{{FileUnparsable, webCluster, "cluster.web.update_failure=2"}},
		},
		{
			name: "LEDS never answered", stats: accepted + counters("cluster.web.leds", "0", "0"),
			facts: []shownFact{{NoLEDSEndpoints, webCluster, "cluster.web.leds.update_success=0"}},
		},
		{
			name: "new cluster still waits", dump: dumpOf(boot, warmingClusters(edsWeb)),
			stats: counters("cluster.web", "0", "0"),
			facts: []shownFact{{WarmingCluster, webCluster, "dynamic_warming_clusters[web]"}},
		},
	})
}

func TestClusterWithoutHosts(t *testing.T) {
	t.Parallel()
	const (
		timedOut = "cluster.web.init_fetch_timeout: 1\n"
		cached   = "cluster.web.assignment_use_cached: 1\n"
		// CDS changed the cluster at 1700000000000 ms.
		changed = `{"cluster": {"name": "web", "type": "EDS"}, "last_updated": "2023-11-14T22:13:20Z"}`
		before  = "cluster.web.update_time: 1699999999999\n"
	)
	boot := bootstrap()
	empty := dumpOf(boot, activeClusters(edsWeb), webWithoutHosts)
	rebuilt := dumpOf(boot, activeClusters(changed), webWithoutHosts)
	twice := counters("cluster.web", "2", "0")
	hiddenWithTimeout := func(timeout string) string {
		return dumpOf(bootstrap(hideStats), webWithoutHosts, activeClusters(`{"cluster": {"name": "web", "type": "EDS",
			"eds_cluster_config": {"eds_config": {"initial_fetch_timeout": "`+timeout+`"}}}}`))
	}
	testStates(t, deliveryCheck, []stateCase{
		{name: "no statistics", dump: empty, unchecked: deliveryCheck},
		{name: "assignment is empty", dump: empty, stats: twice + "cluster.web.update_empty: 1"},
		{
			name: "no update had the assignment", dump: empty, stats: twice + "cluster.web.update_empty: 2",
			facts: []shownFact{{NoAssignment, webCluster, "cluster.web.update_success=2, cluster.web.update_empty=2"}},
		},
		{
			name: "cached assignment is in use", dump: empty,
			stats: twice + "cluster.web.update_empty: 2\n" + timedOut + cached,
		},
		{
			name: "timeout shows a subscription", stats: timedOut,
			facts: []shownFact{{NoAssignment, webCluster, "cluster.web.init_fetch_timeout=1"}},
		},
		{name: "hosts unknown, assignment accepted", dump: dumpOf(boot, activeClusters(edsWeb)), stats: twice},
		{name: "hosts and updates unknown", dump: dumpOf(boot, activeClusters(edsWeb)), unchecked: deliveryCheck},
		{
			name: "last assignment is older than the cluster", dump: rebuilt, stats: twice + timedOut + before,
			facts: []shownFact{{NoAssignment, webCluster, "cluster.web.init_fetch_timeout=1, " +
				"cluster.web.update_time=1699999999999, dynamic_active_clusters[web].last_updated=2023-11-14T22:13:20Z"}},
		},
		{
			name: "assignment came with the cluster", dump: rebuilt,
			stats: twice + timedOut + "cluster.web.update_time: 1700000000000",
		},
		{
			name: "assignment came after the timeout", dump: rebuilt,
			stats: twice + timedOut + "cluster.web.update_time: 1700000020000",
		},
		{name: "changed cluster took the cached assignment", dump: rebuilt, stats: twice + timedOut + cached + before},
		{name: "time of the assignment is unknown", dump: rebuilt, stats: twice + timedOut, unchecked: deliveryCheck},
		{
			name: "time of the cluster is unknown", dump: empty, stats: twice + timedOut + before,
			unchecked: deliveryCheck,
		},
		{
			name: "hidden statistics, and the wait can time out", dump: hiddenWithTimeout("5s"), stats: emptyPage,
			facts: []shownFact{{AssignmentUnknown, webCluster, "bootstrap.stats_config.stats_matcher"}},
		},
		{
			name: "hidden statistics, and it cannot", dump: hiddenWithTimeout("0s"), stats: emptyPage,
			unchecked: deliveryCheck,
		},
	})
}

func TestVersions(t *testing.T) {
	t.Parallel()
	listener := servingListener(rds("main", adsSource), rds("local", fileSource))
	dump := dumpOf(dumpSection("Clusters", `"version_info": "dumped"`), listener)
	if got := (savedPages{dump: dump}).inspect(t).CDSVersion; got != "dumped" {
		t.Errorf("without statistics, got the CDS version %q", got)
	}
	state := savedPages{dump: dump, stats: lines(
		`cluster_manager.cds.version_text: "c7"`, `http.in.rds.main.version_text: "r8"`, `http.in.rds.local.version_text: "r9"`,
	)}.inspect(t)
	if state.CDSVersion != "c7" {
		t.Errorf("got the CDS version %q, want c7", state.CDSVersion)
	}
	if len(state.RouteVersions) != 1 || state.RouteVersions["main"] != "r8" {
		t.Errorf("got the route versions %v, want only that of main, which comes over ADS", state.RouteVersions)
	}
}
