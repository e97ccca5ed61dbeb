package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestEveryInputIsUsed(t *testing.T) {
	const slice = `{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, ports: [{port: 80}], endpoints: [{addresses: [192.0.2.2]}],
metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}}`
	withoutClusters := files{
		"config_dump.json": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump",
			"bootstrap": {"node": {"id": "a", "cluster": "a"}, "dynamic_resources": {"cds_config": {"path_config_source": {"path": "/etc/cds.yaml"}}}}},
			{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump"}]}`,
		"clusters.txt": "",
		"stats.txt":    "cluster_manager.cds.update_rejected: 1\ncluster_manager.cds.update_success: 0\n",
	}
	invalid := "resources: " + list(withType("config.cluster.v3.Cluster", clusterOf("web", host(1, "load_balancing_weight: 0"))))
	zones := cluster("web", "", zone("a", "load_balancing_weight: 90", hosts(host(1))), zone("b", "load_balancing_weight: 10", hosts(host(2))))
	const zoned = `{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": {
		"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web", "endpoints": [
		{"locality": {"zone": "a"}, "load_balancing_weight": 90, "lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}}]},
		{"locality": {"zone": "b"}, "load_balancing_weight": 10, "lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.2", "port_value": 80}}}}]}]}}]}`
	sentWeights := rig{clusters: []string{edsCluster("web")}}.lifetime("weights from a control plane", good.plus(count("web: update_success=1 update_rejected=0")))
	sentWeights.files["config_dump.json"] = strings.Replace(sentWeights.files["config_dump.json"], `{"configs":[`, `{"configs":[`+zoned+",", 1)
	delete(sentWeights.files, "clusters.txt")
	ownBootstrap := rig{}.lifetime("a proxy and its bootstrap", good).withFile("envoy.yaml", toWeb(clusterOf("web", host(1), host(2)))["envoy.yaml"])
	ownBootstrap.checked = diagnose.Checked{Proxies: 1, Routes: 1, Clusters: 1, Hosts: 2}
	runScenarios(t, []scenario{
		scenario{
			name: "EndpointSlices", files: subscriber(`{"ads": {}}`),
			causes: []string{"not_applied differs web | still holds 192.0.2.1:80, which slices.yaml no longer lists"}, notes: []string{"db: not compared"},
		}.withFile("slices.yaml", slice),
		scenario{
			name: "a rejected CDS file and an empty /clusters", files: withoutClusters,
			causes: []string{"not_applied rejected CDS | load_balancing_weight | !pass the proxy's log"},
		}.withFile("cds.yaml", invalid),
		sentWeights.withGaps("ADMIN/clusters", "xds://SERVER").withNotes("[locality-weight-ignored], so ask why with --name web"),
		ownBootstrap.withGaps("what the files define"),
		rig{}.observed("a loop of updates", counters{}, good.times(50).plus(count("web: update_no_rebuild=1400")),
			"warning resend-loop | 700 updates a second"),
		rig{}.observed("a loop of rejected responses", counters{}, good.times(50).plus(count("web: update_no_rebuild=1400 update_success=1 update_rejected=1400")),
			"not_applied rejected web").withGaps("a later update"),
		rig{}.observed("a few updates", counters{}, good.times(50).plus(count("web: update_no_rebuild=10"))),
		rig{clusters: []string{zones}}.lifetime("weights without effect", good, "warning locality-weight-ignored web"),
	})
}
