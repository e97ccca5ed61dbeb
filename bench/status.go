package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
)

const (
	statusRow      = "status of 200 proxies with 1,000 clusters, against download and protojson"
	statusProxies  = 200
	statusClusters = 1000
)

// statusAgainstBare gives each proxy its own node, timestamps and counters. Every tenth proxy has ten stale clusters.
func statusAgainstBare(ctx context.Context, w io.Writer, o options, p programs) (int, error) {
	current, stale := adminPages(statusClusters, 0), adminPages(statusClusters, 10)
	edsctl := command{"sh", "-c", `"$@" | grep -q '180 in sync, 20 stale'`, "sh", p.edsctl, "status", "--timeout", "5m"}
	bare := command{p.baseline, "admin"}
	for i := range statusProxies {
		pages := current
		if i%10 == 0 {
			pages = stale
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, strings.ReplaceAll(pages[r.URL.Path], "#", strconv.Itoa(100+i)))
		}))
		defer server.Close()
		edsctl, bare = append(edsctl, server.URL), append(bare, server.URL)
	}
	a, b, err := compare(ctx, max(1, 2*o.runs/5), edsctl, bare)
	if err != nil {
		return 0, err
	}
	return row{name: statusRow}.print(w, "", a.seconds, b.seconds, "%.4g s", 1.5) +
		row{name: "status of 200 proxies, peak memory against the limit"}.print(w, "", a.bytes/1e6, 1000, "%.0f MB", 1), nil
}

// adminPages returns an Envoy's pages by path, with "#" for a number that differs between proxies. Each cluster has three
// endpoints, except that the stale ones have two.
func adminPages(clusterCount, staleClusters int) map[string]string {
	const prefix = `"@type": "type.googleapis.com/envoy.`
	var clusters, assignments, statuses []string
	stats := []string{"control_plane.connected_state: 1"}
	for c := range clusterCount {
		var endpoints, hosts []string
		for e := range 3 {
			if e == 2 && c < staleClusters {
				break
			}
			address := fmt.Sprintf(`"address": {"socket_address": {"address": "10.%d.%d.%d", "port_value": 8080}}`, c/256, c%256, e+1)
			endpoints = append(endpoints, `{"endpoint": {`+address+`, "health_check_config": {}}, "health_status": "HEALTHY", "load_balancing_weight": 1}`)
			hosts = append(hosts, `{`+address+`, "health_status": {"eds_health_status": "HEALTHY"}, "weight": 1, "locality": {"zone": "a"}, "stats": [
				{"name": "cx_connect_fail"}, {"name": "cx_total"}, {"name": "rq_error"}, {"name": "rq_success", "value": "#"}, {"name": "rq_timeout"},
				{"name": "rq_total", "value": "#"}, {"name": "cx_active", "type": "GAUGE"}, {"name": "rq_active", "type": "GAUGE"}]}`)
		}
		clusters = append(clusters, fmt.Sprintf(`{"last_updated": "2026-01-01T00:00:00.#Z", "cluster": {`+prefix+`config.cluster.v3.Cluster",
			"name": "c%d", "type": "EDS", "connect_timeout": "1s", "eds_cluster_config": {"eds_config": {"ads": {}}}}}`, c))
		assignments = append(assignments, fmt.Sprintf(`{"endpoint_config": {`+prefix+`config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "c%d",
			"endpoints": [{"locality": {"zone": "a"}, "lb_endpoints": [%s]}], "policy": {"overprovisioning_factor": 140}}}`, c, strings.Join(endpoints, ",")))
		statuses = append(statuses, fmt.Sprintf(`{"name": "c%d", "added_via_api": true, "host_statuses": [%s]}`, c, strings.Join(hosts, ",")))
		stats = append(stats, fmt.Sprintf("cluster.c%d.update_rejected: 0", c))
	}
	return map[string]string{
		"/config_dump": indentJSON(`{"configs": [{` + prefix + `admin.v3.BootstrapConfigDump", "bootstrap": {"node": {"id": "proxy-#"}}},
			{` + prefix + `admin.v3.ClustersConfigDump", "dynamic_active_clusters": [` + strings.Join(clusters, ",") + `]},
			{` + prefix + `admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [` + strings.Join(assignments, ",") + `]}]}`),
		"/clusters": indentJSON(`{"cluster_statuses": [` + strings.Join(statuses, ",") + `]}`),
		"/stats":    strings.Join(stats, "\n"),
	}
}

// indentJSON formats as Envoy does.
func indentJSON(text string) string {
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(text), "", " "); err != nil {
		panic(err)
	}
	return out.String()
}
