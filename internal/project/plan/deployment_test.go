package plan_test

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/eds"
)

const assignment = "cluster_name: web\nendpoints: []"

func edsCluster(source, fields string) string {
	return "{name: web, type: EDS, eds_cluster_config: {eds_config: " + source + "}, " + fields + "}"
}

// link loads pairs of names and contents.
func link(texts ...string) (*deployment.Set, []*eds.File) {
	var files []*eds.File
	loader := eds.NewLoader(eds.Options{})
	for pair := range slices.Chunk(texts, 2) {
		files = append(files, loader.Load(pair[0], []byte("---\n"+pair[1]), true))
	}
	return plan.Link(files, plan.Settings{}).Set, files
}

func TestClusterSaysHowTheAssignmentArrives(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]eds.Source{
		"{ads: {}}":                                   eds.FromSotW,
		"{api_config_source: {api_type: GRPC}}":       eds.FromSotW,
		"{api_config_source: {api_type: DELTA_GRPC}}": eds.FromDelta,
		"{api_config_source: {api_type: REST}}":       eds.FromREST,
	} {
		set, files := link("eds.yaml", assignment, "cds.yaml", edsCluster(source, ""))
		if got := set.Resources(files[0])[0].Source; got != want {
			t.Errorf("%s: got %v, want %v", source, got, want)
		}
	}
}

func TestComplete(t *testing.T) {
	t.Parallel()
	cluster := edsCluster("{ads: {}}", "")
	static := "static_resources: {clusters: [" + cluster + "]}\n"
	response := "resources: [" + edsCluster("{ads: {}}", "'@type': type.googleapis.com/envoy.config.cluster.v3.Cluster") + "]\n"
	for text, want := range map[string]bool{
		cluster: false,
		static:  true,
		static + "dynamic_resources: {cds_config: {ads: {}}}": false,
		response: false,
		response + "type_url: type.googleapis.com/envoy.config.cluster.v3.Cluster": true,
	} {
		set, _ := link("a.yaml", text)
		if d := set.Deployments[0]; d.Complete() != want || d.Assignment("web") == nil || d.Assignment("other") != nil {
			t.Errorf("%s: complete = %t, web = %v, other = %v", text, d.Complete(), d.Assignment("web"), d.Assignment("other"))
		}
	}
}

func TestUsage(t *testing.T) {
	t.Parallel()
	set, _ := link("envoy.yaml", `
static_resources:
  listeners:
  - name: in
    filter_chains:
    - name: http
      filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          route_config:
            virtual_hosts:
            - retry_policy: {retry_priority: {name: previous}}
              routes:
              - route: {cluster: retried}
              - route: {cluster: both, retry_policy: {}, priority: HIGH, hash_policy: [{header: {header_name: a}}]}
    - filters:
      - name: tcp
        typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, cluster: aggregate}
  clusters:
  - name: aggregate
    cluster_type:
      name: envoy.clusters.aggregate
      typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [primary, both]}
`)
	d := set.Deployments[0]
	if chains := d.Chains(); len(chains) != 2 || chains[0].Name != "in/http" || chains[1].Name != "in/1" {
		t.Errorf("got the chains %+v", chains)
	}
	for cluster, want := range map[string]deployment.Usage{
		"retried": {HTTP: true, DefaultPriority: true},
		"primary": {TCP: true, DefaultPriority: true, FailsOver: true},
		"both":    {HTTP: true, TCP: true, HighPriority: true, DefaultPriority: true, Hashed: true},
		"unused":  {},
	} {
		if got := d.RetriesOtherPriorities(cluster); got != (cluster == "retried") {
			t.Errorf("%s: RetriesOtherPriorities is %t", cluster, got)
		}
		if got := d.Usage(cluster); got != want {
			t.Errorf("%s: got %+v, want %+v", cluster, got, want)
		}
	}
}
