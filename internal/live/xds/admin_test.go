package xds

import (
	"fmt"
	"os"
	"strings"
	"testing"

	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/project/applied"
)

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// hostLines has one line for each endpoint.
func hostLines(a *applied.Admin) []string {
	var out []string
	for _, x := range a.Assignments {
		for _, g := range x.Resource.Assignment.GetEndpoints() {
			for _, ep := range g.GetLbEndpoints() {
				key := canonical.Address(ep.GetEndpoint().GetAddress())
				out = append(out, fmt.Sprintf("%s %s %s p%d %s w%d lw%d %s", x.Cluster, x.Resource.Name, key, g.GetPriority(), ep.GetHealthStatus(),
					ep.GetLoadBalancingWeight().GetValue(), g.GetLoadBalancingWeight().GetValue(), x.Hosts[key]))
			}
		}
	}
	return out
}

func adminPages(dump, clusters []byte) func(string) ([]byte, error) {
	return func(page string) ([]byte, error) {
		return map[string][]byte{admindump.DumpPage: dump, admindump.ClustersPage: clusters}[page], nil
	}
}

// TestMergeAdmin reads the answers of a recorded Envoy.
func TestMergeAdmin(t *testing.T) {
	t.Parallel()
	const dir = "../../../testdata/vectors/envoy-xds/admin/"
	dump, clusters := readFile(t, dir+"config_dump_include_eds.json"), readFile(t, dir+"clusters.json")
	got, _, err := applied.Read("envoy", adminPages(dump, clusters), []string{"svc-full", "eds_ring", "hc1"})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"hc1 hc1 127.4.2.9:1 p0 UNHEALTHY w1 lw0 failed_active_hc",
		"hc1 hc1 127.0.0.1:23100 p0 HEALTHY w1 lw0 ",
		"eds_full svc-full 127.4.1.1:8080 p0 HEALTHY w3 lw30 ",
		"eds_full svc-full 127.4.1.2:8080 p0 HEALTHY w1 lw30 ",
		"eds_full svc-full 127.4.1.3:8080 p0 UNHEALTHY w2 lw30 ",
		"eds_full svc-full 127.4.1.4:8080 p0 DRAINING w1 lw30 ",
		"eds_full svc-full 127.4.1.5:8080 p0 UNHEALTHY w1 lw30 ",
		"eds_full svc-full 127.4.1.6:8080 p0 DEGRADED w1 lw30 ",
		"eds_full svc-full 127.4.1.7:8081 p0 HEALTHY w1 lw0 ",
		"eds_full svc-full [::1]:8082 p1 HEALTHY w1 lw1 ",
		"eds_full svc-full /tmp/some.sock p1 HEALTHY w1 lw1 ",
		"eds_ring eds_ring 127.4.3.1:80 p0 HEALTHY w5 lw0 ",
		"eds_ring eds_ring 127.4.3.2:80 p0 HEALTHY w1 lw0 ",
	}
	if diff := cmp.Diff(want, hostLines(got)); diff != "" {
		t.Errorf("hosts (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"eds_warming"}, got.Warming); diff != "" {
		t.Errorf("warming clusters (-want +got):\n%s", diff)
	}
}

func TestMergeAdminHostState(t *testing.T) {
	t.Parallel()
	var endpoints, hosts []string
	for i, health := range []string{`"DRAINING"`, `"HEALTHY", "pending_dynamic_removal": true`, `"HEALTHY", "failed_outlier_check": true`} {
		address := fmt.Sprintf(`"address": {"envoy_internal_address": {"server_listener_name": "l", "endpoint_id": "%d"}}`, i)
		endpoints = append(endpoints, `{"endpoint": {`+address+`}}`)
		hosts = append(hosts, `{`+address+`, "health_status": {"eds_health_status": `+health+`}}`)
	}
	dump := `{"configs": [{"dynamic_endpoint_configs": [{"endpoint_config": {"cluster_name": "a", "endpoints": [{"lb_endpoints": [` + strings.Join(endpoints, ",") + `]}]}}]}]}`
	got, _, err := applied.Read("envoy", adminPages([]byte(dump), []byte(`{"cluster_statuses": [{"name": "a", "host_statuses": [`+strings.Join(hosts, ",")+`]}]}`)), nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"a a envoy://l/0 p0 DRAINING w0 lw0 ",
		"a a envoy://l/1 p0 HEALTHY w0 lw0 pending_dynamic_removal",
		"a a envoy://l/2 p0 UNHEALTHY w0 lw0 failed_outlier_check",
	}
	if diff := cmp.Diff(want, hostLines(got)); diff != "" {
		t.Errorf("hosts (-want +got):\n%s", diff)
	}
	if health := got.Assignments[0].WithEDSHealth.Assignment.GetEndpoints()[0].GetLbEndpoints()[2].GetHealthStatus(); health.String() != "HEALTHY" {
		t.Errorf("EDS health of the ejected host = %s, want HEALTHY", health)
	}
}
