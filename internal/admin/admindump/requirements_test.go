package admindump

import "testing"

func TestMissingClusters(t *testing.T) {
	t.Parallel()
	const aggregate = `{"cluster": {"name": "any", "cluster_type": {"typed_config": {
		"@type": "type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig", "clusters": ["db", "web"]}}}}`
	toWeb := tcpProxy(`"cluster": "web"`)
	toAggregate := servingListener(tcpProxy(`"cluster": "any"`))
	none := activeClusters()
	missing := []shownFact{{ClusterMissing, webCluster, "listeners=web"}}
	testStates(t, nil, []stateCase{
		{name: "present", dump: dumpOf(activeClusters(staticWeb), servingListener(toWeb))},
		{name: "only /clusters has it", dump: dumpOf(none, servingListener(toWeb)), hosts: "web::added_via_api::true"},
		{name: "missing", dump: dumpOf(none, servingListener(toWeb)), facts: missing},
		{
			name: "static listener",
			dump: dumpOf(none, dumpSection("Listeners", list("static_listeners", listenerWith(toWeb)))), facts: missing,
		},
		{
			name: "draining listener",
			dump: dumpOf(none, dynamicListeners(`{"name": "old", "draining_state": `+listenerWith(toWeb)+"}")),
		},
		{name: "clusters were not saved", dump: dumpOf(servingListener(toWeb))},
		{
			name: "requested on demand",
			dump: dumpOf(none, servingListener(tcpProxy(`"cluster": "web"`, `"on_demand": {}`))),
		},
		{
			name: "CDS is the cause", dump: dumpOf(none, servingListener(toWeb)),
			stats: "cluster_manager.cds.update_success: 0",
			facts: []shownFact{{NotReceived, allCDS, "cluster_manager.cds.update_success=0"}},
		},
		{
			name: "only routes that a listener uses",
			dump: dumpOf(none, servingListener(rds("main", adsSource)),
				dynamicRoutes(object(routesTo("main", "web")), object(routesTo("unused", "db")))),
			facts: []shownFact{{ClusterMissing, webCluster, "dynamic_route_configs[main]=web"}},
		},
		{name: "aggregate with one member", dump: dumpOf(activeClusters(aggregate, staticWeb), toAggregate)},
		{
			name: "aggregate without members", dump: dumpOf(activeClusters(aggregate), toAggregate),
			facts: []shownFact{
				{ClusterMissing, clusterNamed("db"), "listeners=any"},
				{ClusterMissing, webCluster, "listeners=any"},
			},
		},
	})
}

func TestECDSUpdates(t *testing.T) {
	t.Parallel()
	const scope = "extension_config_discovery.http_filter.auth"
	auth := Subject{OfFilter, "auth"}
	required := servingListener(typedConfig(list("http_filters", `{"name": "auth", "config_discovery": {}}`)))
	optional := servingListener(`{"name": "auth", "config_discovery": {"apply_default_config_without_warming": true}}`)
	never := []shownFact{{NotReceived, auth, scope + ".update_success=0"}}
	testStates(t, deliveryCheck, []stateCase{
		{
			name: "in the dump",
			dump: dumpOf(required, dumpSection("Ecds", list("ecds_filters", `{"ecds_filter": {"name": "auth"}}`))),
		},
		{
			name: "absent from the dump", dump: dumpOf(required, dumpSection("Ecds")),
			facts: []shownFact{{NotReceived, auth, "ecds_filters[auth]=absent"}},
		},
		{name: "no page shows it", dump: dumpOf(required), unchecked: deliveryCheck},
		{name: "accepted", dump: dumpOf(required), stats: counters(scope, "1", "0")},
		{name: "never accepted", dump: dumpOf(required), stats: counters(scope, "0", "0"), facts: never},
		{name: "never accepted, without a dump", stats: counters(scope, "0", "0"), facts: never},
		{name: "starts with a default", dump: dumpOf(optional), stats: counters(scope, "0", "0")},
		{
			name: "rejected", stats: counters(scope, "1", "2"),
			facts: []shownFact{{RejectionCounted, auth, scope + ".update_rejected=2"}},
		},
	})
}
