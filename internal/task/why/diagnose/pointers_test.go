package diagnose_test

import (
	"fmt"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestPointers(t *testing.T) {
	counted := func(requests int, secondFlag string) files {
		page := hostsPage("healthy", secondFlag)
		page["clusters.txt"] += fmt.Sprintf("web::192.0.2.1:80::rq_total::%d\nweb::192.0.2.2:80::rq_total::0\n", requests)
		return page
	}
	cds := typed("config.cluster.v3.Cluster", "name: web", "type: EDS", "eds_cluster_config: {eds_config: {ads: {}}}")
	const rule = "{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: a}, spec: {host: a}}"
	runScenarios(t, []scenario{
		{name: "idle host", files: counted(10, "healthy"), gaps: hostsPageGaps, notes: []string{"--endpoint address=192.0.2.2:80"}},
		{
			name: "a host that refuses", gaps: hostsPageGaps, notes: []string{"!--endpoint"}, causes: []string{"requests_fail host-failing web"},
			files: files{"clusters.txt": good.plus(refused).times(10).plus(count("2: rq_total=0")).saved(nil)["clusters.txt"]},
		},
		{name: "few requests", files: counted(9, "healthy"), gaps: hostsPageGaps, notes: []string{"!--endpoint"}},
		{
			name: "unhealthy host", files: counted(10, "/failed_active_hc"), gaps: hostsPageGaps, notes: []string{"!--endpoint"},
			causes: []string{"warning health-check-failed web"},
		},
		{
			name: "only EDS clusters", files: files{"cds.yaml": "resources: " + list(cds)},
			gaps: []string{"the endpoints of web"}, checked: diagnose.Checked{Clusters: 1},
		},
		{name: "only Istio objects", files: files{"rule.yaml": rule}, err: "no Envoy configuration"},
	})
}

func TestSavedClientStatus(t *testing.T) {
	status := func(fields string) files {
		const listener = `"typeUrl": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "greeter"`
		return files{"csds.json": `{"config": [{"node": {"userAgentName": "gRPC Go"}, "genericXdsConfigs": [{` + listener + ", " + fields + `}]}]}`}
	}
	const rejected = `"clientStatus": "NACKED", "errorState": {"details": "bad"}`
	gaps := []string{"GRPC_GO_LOG"}
	runScenarios(t, []scenario{
		{name: "rejected", files: status(rejected), gaps: gaps, causes: []string{"requests_fail rejected greeter | bad; it has no valid version"}},
		{name: "earlier version", files: status(rejected + `, "versionInfo": "1"`), gaps: gaps, causes: []string{"not_applied rejected greeter"}},
		{name: "missing", files: status(`"clientStatus": "DOES_NOT_EXIST"`), gaps: gaps, causes: []string{"requests_fail not-received greeter"}},
		{name: "accepted", files: status(`"clientStatus": "ACKED", "versionInfo": "1"`), gaps: []string{"whether calls succeed", "GRPC_GO_LOG"}},
		{name: "of a control plane", files: status(`"configStatus": "SYNCED"`), err: "no Envoy configuration"},
	})
}
