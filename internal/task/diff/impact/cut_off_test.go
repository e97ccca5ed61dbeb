package impact

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestConfigSourceIsCutOff(t *testing.T) {
	t.Parallel()
	sound := fileSet{"e.yaml": `
node: {id: a, cluster: b}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: ads}}]}
  cds_config: {api_config_source: {api_type: DELTA_GRPC, grpc_services: [{envoy_grpc: {cluster_name: cds}}]}}
  lds_config: {api_config_source: {api_type: DELTA_GRPC, grpc_services: [{envoy_grpc: {cluster_name: lds}}]}}
cluster_manager:
  load_stats_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: lrs}}]}
static_resources:
  clusters:
  - {name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}
  - {name: ads, http2_protocol_options: {}, load_assignment: &server {cluster_name: x, endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /x}}}}]}]}}
  - {name: cds, http2_protocol_options: {}, load_assignment: *server}
  - {name: lds, http2_protocol_options: {}, load_assignment: *server}
  - {name: lrs, http2_protocol_options: {}, load_assignment: *server}
`}
	http1 := func(name string) fileSet { return sound.edited(name+", http2_protocol_options: {}", name) }
	misspelt := func(f fileSet, name string) fileSet { return f.edited("cluster_name: "+name, "cluster_name: typo") }
	serverOf := func(service string) string {
		return "dynamic_resources." + service + "_config.api_config_source.grpc_services.envoy_grpc.cluster_name"
	}
	withoutCDS := sound.edited("cds_config", "# cds_config")

	for _, c := range []struct {
		name          string
		before, after fileSet
		want          string
	}{
		{"ADS over HTTP/1", sound, http1("ads"), "fail cluster-needs-http2 http2_protocol_options"},
		{"LDS over HTTP/1", sound, http1("lds"), "fail cluster-needs-http2 http2_protocol_options"},
		{"another service over HTTP/1", sound, http1("lrs"), "review cluster-needs-http2 http2_protocol_options"},
		{"repair", http1("ads"), sound, "review http2_protocol_options"},
		{"no ads_config", sound, sound.edited("ads_config", "# ads_config"), "fail config-source-invalid dynamic_resources.ads_config"},
		{"unknown server of CDS", sound, misspelt(sound, "cds"), "fail unknown-cluster+" + serverOf("cds")},
		{"removed server of CDS", sound, sound.edited("- {name: cds", "# {name: cds"), "fail removed"},
		{"unknown server of LDS", withoutCDS, misspelt(withoutCDS, "lds"), "fail unknown-cluster+" + serverOf("lds")},
		{"CDS may supply the server of LDS", sound, misspelt(sound, "lds"), "review " + serverOf("lds")},
	} {
		checkVerdict(t, c.name, compareFiles(t, c.before, c.after), c.want)
	}
}

func TestNewCrashFails(t *testing.T) {
	t.Parallel()
	sound := fileSet{"e.yaml": `
node: {id: a, cluster: b}
dynamic_resources:
  cds_config: {api_config_source: {api_type: REST, cluster_names: [xds], refresh_delay: 1s}}
static_resources:
  clusters:
  - {name: web, type: EDS, eds_cluster_config: {eds_config: {api_config_source: {api_type: REST, cluster_names: [xds], refresh_delay: 2s}}}}
  - {name: xds, load_assignment: {cluster_name: xds, endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /x}}}}]}]}}
`}
	for _, delay := range []string{"1s", "2s"} {
		if reason := reasonOf(t, compareFiles(t, sound, sound.edited(delay, "0s")), "rejected"); reason.Level != result.Fail {
			t.Errorf("0s in place of %s: got %+v, want a failure", delay, reason)
		}
	}
}
