package cli

import (
	"fmt"
	"strings"
	"testing"
)

func TestVariantNotesOfManyFiles(t *testing.T) {
	const cluster = `
  - name: NAME
    type: EDS
    eds_cluster_config: {eds_config: {path_config_source: {path: /etc/xds/NAME.yaml}}}`
	const hosts = `resources:
- "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  cluster_name: NAME
  endpoints:
  - lb_endpoints:
    - endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}
`
	files := manifests{"envoy-staging.yaml": "node: {id: edge, cluster: edge}\nstatic_resources:\n  clusters:"}
	for i := range 15 {
		name := fmt.Sprint("web", i)
		files["envoy-staging.yaml"] += strings.ReplaceAll(cluster, "NAME", name)
		files[name+".yaml"] = strings.ReplaceAll(hosts, "NAME", name)
		files[name+".yaml.staging"] = files[name+".yaml"]
	}
	t.Chdir(t.TempDir())
	files.write(t)

	_, stderr, _ := runMain(t, "validate", "envoy-staging.yaml")
	if strings.Count(stderr, ".yaml.staging") != 10 || !strings.Contains(stderr, "5 more") {
		t.Errorf("validate: want 10 variants and 5 more, got:\n%s", stderr)
	}

	_, stderr, _ = runMain(t, "simulate", "envoy-staging.yaml", "--name", "web14")
	if strings.Count(stderr, ".yaml.staging") != 1 || !strings.Contains(stderr, "web14.yaml.staging") {
		t.Errorf("simulate: want only the variant of web14, got:\n%s", stderr)
	}
}
