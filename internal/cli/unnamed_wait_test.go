package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestUnnamedWaitWarnsOfClusterWithoutEDS(t *testing.T) {
	t.Parallel()
	pages := map[string]string{
		"/config_dump": `{"configs": [
			{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "static_clusters": [
				{"cluster": {"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "legacy", "type": "STRICT_DNS"}},
				{"cluster": {"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "web", "type": "EDS",
					"eds_cluster_config": {"eds_config": {"ads": {}}}}}]},
			{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "static_endpoint_configs": [
				{"endpoint_config": {"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "legacy",
					"endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}}}]}]}},
				{"endpoint_config": {"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web",
					"endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": "192.0.2.2", "port_value": 80}}}}]}]}}]}]}`,
		"/clusters": `{"cluster_statuses": [
			{"name": "legacy", "host_statuses": [{"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}, "weight": 1}]},
			{"name": "web", "host_statuses": [{"address": {"socket_address": {"address": "192.0.2.2", "port_value": 80}}, "weight": 1}]}]}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write([]byte(pages[r.URL.Path]))
	}))
	defer server.Close()

	for condition, warns := range map[string]bool{`count("192.0.2.1") == 0`: true, `count("192.0.2.2") == 1`: false} {
		screen, code := screenOf(t, "watch", "admin://"+server.Listener.Addr().String(), "--until", condition)
		if code != exit.OK || strings.Contains(screen, "a cluster without EDS") != warns {
			t.Errorf("%s: exit code %d:\n%s", condition, code, screen)
		}
	}
}
