package drift

import (
	"fmt"
	"strings"
	"testing"
)

// cdsFile returns a DiscoveryResponse with a cluster for each list of fields.
func cdsFile(clusters ...string) string {
	var resources []string
	for _, fields := range clusters {
		resources = append(resources, fmt.Sprintf(`{"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster, %s}`, fields))
	}
	return "resources: [" + strings.Join(resources, ", ") + "]"
}

func TestClustersInFiles(t *testing.T) {
	t.Parallel()
	const (
		held        = "name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}"
		random      = held + ", lb_policy: RANDOM"
		db          = "name: db, type: STATIC"
		otherSource = "stale | web [a] changed cluster.eds_cluster_config"
		differs     = "stale | web [a] changed cluster.lb_policy ROUND_ROBIN"
	)
	patient := strings.Replace(held, "ads: {}", "ads: {}, initial_fetch_timeout: 0s", 1)
	withService := func(name string) string {
		return strings.Replace(held, "{eds_config", "{service_name: "+name+", eds_config", 1)
	}
	readsFile := healthyPages.edit(`"cds_config": {"ads": {}}`, `"cds_config": {"path": "cds.yaml"}`)
	for _, tt := range []struct {
		name     string
		pages    envoyPages
		files    []string
		want     string
		compared int
	}{
		{"equal settings", healthyPages, []string{cdsFile(held)}, "in_sync", 1},
		{"other settings", healthyPages, []string{cdsFile(random)}, differs, 1},
		{"files that agree", healthyPages, []string{cdsFile(random), cdsFile(random)}, differs, 1},
		{"files that disagree", healthyPages, []string{cdsFile(random), cdsFile(held), cdsFile(random)}, "unknown", 0},
		{"a server may change the source of endpoints", healthyPages, []string{cdsFile(strings.Replace(held, "ads: {}", "path: x", 1))}, "in_sync", 1},
		{"but no other setting", healthyPages, []string{cdsFile(strings.Replace(random, "ads: {}", "path: x", 1))}, differs, 1},
		{"a server may change the timeout", healthyPages, []string{cdsFile(patient)}, "in_sync", 1},
		{"no server changes the proxy's CDS file", readsFile, []string{cdsFile(patient)}, otherSource, 1},
		{"the default service name", healthyPages, []string{cdsFile(withService("web"))}, "in_sync", 1},
		{"another service name", healthyPages, []string{cdsFile(withService("www"))}, otherSource, 1},
		{"a server may leave clusters out", healthyPages, []string{cdsFile(held, db)}, "in_sync", 1},
		{"the proxy's CDS file", readsFile, []string{cdsFile(db, held)}, "stale | db [a] 100% missing_cluster", 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			report := compareWithShared(t, tt.pages, tt.files...)
			checkReport(t, report, tt.want)
			if got := report.Proxies[0].Compared; got != tt.compared {
				t.Errorf("compared %d clusters, want %d", got, tt.compared)
			}
		})
	}
}

func TestStaticClusterThatTheBootstrapLacks(t *testing.T) {
	t.Parallel()
	const kept = `{"cluster": {"name": "kept", "type": "STATIC"}}, `
	const file = `{node: {id: a}, static_resources: {clusters: [{name: kept, type: STATIC}]}}`
	pages := healthyPages.edit(`"static_clusters": [`, `"static_clusters": [`+kept, "web::added", "kept::added_via_api::false\nweb::added")
	if got, want := summarize(compareWithShared(t, pages, file).Proxies[0]), "stale differs:xds-grpc"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
