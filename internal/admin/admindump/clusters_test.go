package admindump

import "testing"

// An assignment that has expired once is reported only while the cluster has no hosts, which shows how they were counted.
func TestHostsComeFromTheMostDetailedPage(t *testing.T) {
	t.Parallel()
	const (
		healthy = "web::192.0.2.1:80::health_flags::healthy"
		leaving = "web::192.0.2.2:80::health_flags::/pending_dynamic_removal"
		renamed = `{"cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"service_name": "shop"}}}`
	)
	stale := counters("cluster.web", "1", "0") + "cluster.web.assignment_stale: 1\n"
	expired := []shownFact{{Expired, webCluster, "cluster.web.assignment_stale=1"}}
	clusters := activeClusters(edsWeb)
	testStates(t, deliveryCheck, []stateCase{
		{name: "assignment with hosts", dump: dumpOf(clusters, webWithHosts), stats: stale},
		{name: "assignment without hosts", dump: dumpOf(clusters, webWithoutHosts), stats: stale, facts: expired},
		{name: "endpoints section alone", dump: dumpOf(webWithoutHosts), stats: stale, facts: expired},
		{
			name: "assignment of no cluster",
			dump: dumpOf(activeClusters(`{"cluster": {"name": "db"}}`), webWithoutHosts), stats: stale,
		},
		{
			name: "assignment under the service_name", stats: stale, facts: expired,
			dump: dumpOf(activeClusters(renamed), webWithHosts, assignment("shop")),
		},
		{name: "/clusters over the dump", dump: dumpOf(clusters, webWithoutHosts), hosts: healthy, stats: stale},
		{
			name: "dump over the gauge", dump: dumpOf(clusters, webWithHosts),
			stats: stale + "cluster.web.membership_total: 0",
		},
		{name: "only host is being removed", hosts: leaving, stats: stale, facts: expired},
		{name: "one of two hosts is being removed", hosts: lines(healthy, leaving), stats: stale},
	})
}

func TestClustersOfPartialPages(t *testing.T) {
	t.Parallel()
	const never = "cluster.web.update_success: 0"
	testStates(t, nil, []stateCase{
		{
			name: "eds_service_name shows EDS", hosts: "web::eds_service_name::shop", stats: never,
			facts: []shownFact{{NoAssignment, webCluster, "cluster.web.update_success=0"}},
		},
		{name: "nothing shows EDS", hosts: "web::added_via_api::true", stats: never},
		{
			name: "observability_name leads to the statistics", hosts: "web::observability_name::alt",
			stats: counters("cluster.alt", "1", "2"),
			facts: []shownFact{{RejectionCounted, webCluster, "cluster.alt.update_rejected=2"}},
		},
		{
			name: "statistics of a removed cluster", dump: dumpOf(activeClusters()),
			stats: counters("cluster.web", "1", "2"),
		},
		{
			name: "entry outside a section is active", dump: dumpOf(bootstrap(), edsWeb), stats: never,
			facts: []shownFact{{NoAssignment, webCluster, "cluster.web.update_success=0"}},
		},
	})
}

func TestReadCluster(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`{"name": "web", "alt_stat_name": "alt", "eds_cluster_config": {"service_name": "shop", "eds_config": {"ads": {}}}}`,
		`{"name": "web", "altStatName": "alt", "edsClusterConfig": {"serviceName": "shop", "edsConfig": {"ads": {}}}}`,
		`{"name": "web", "type": 3, "altStatName": "alt", "edsClusterConfig": {"serviceName": "shop", "edsConfig": {"ads": {}}}}`,
	} {
		c := ReadCluster([]byte(text))
		if c.Name != "web" || c.AltStatName != "alt" || c.EDS.Service != "shop" || !c.EDS.Source.IsRemote() {
			t.Errorf("%s: got %+v", text, c)
		}
	}
}
