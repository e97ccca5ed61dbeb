package diagnose_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// withType adds a type to an object that another function has written.
func withType(name, object string) string { return typed(name, object[1:len(object)-1]) }

// clustersDump returns the section of a config dump that has the clusters.
func clustersDump(active, warming []string) string {
	entries := func(clusters []string) string {
		var out []string
		for _, c := range clusters {
			out = append(out, "{cluster: "+withType("config.cluster.v3.Cluster", c)+"}")
		}
		return list(out...)
	}
	return typed("admin.v3.ClustersConfigDump", "static_clusters: "+entries(active), "dynamic_warming_clusters: "+entries(warming))
}

// pages returns the config dump and the statistics of a connected proxy. listener may be empty.
func pages(listener string, clusters ...string) files {
	var listeners []string
	if listener != "" {
		listeners = append(listeners, "{listener: "+withType("config.listener.v3.Listener", listener)+"}")
	}
	dump := "configs: " + list(
		clustersDump(clusters, nil), typed("admin.v3.ListenersConfigDump", "static_listeners: "+list(listeners...)))
	return files{"config_dump.yaml": dump, "stats.txt": "control_plane.connected_state: 1\nserver.live: 1\nserver.state: 0\n"}
}

func TestRunningProxy(t *testing.T) {
	web := clusterOf("web", host(1))
	in := func(items ...string) string { return listener("in", 80, routes(items...)) }
	direct := in(routeTo("/", "web"))
	gaps := []string{"ADMIN/clusters"}
	unusedWeights := cluster("web", "",
		zone("a", "load_balancing_weight: 9", hosts(host(1))), zone("b", "load_balancing_weight: 1", hosts(host(2))))
	runScenarios(t, []scenario{
		{
			name: "healthy", files: pages(direct, web), gaps: gaps,
			checked: diagnose.Checked{Proxies: 1, Routes: 1, Clusters: 1, Hosts: 1},
		},
		{
			name: "no listener", files: pages("", web), route: "shop/", gaps: gaps,
			causes: []string{"requests_fail no-listener | active listeners=none"},
		},
		{
			name: "without listeners, no request meets an empty cluster", files: pages("", emptyCluster("web")), gaps: gaps,
			notes: []string{"without hosts: web"},
		},
		{
			name: "shadowed route", files: pages(in(routeTo("/", "web"), routeTo("/a", "web")), web), gaps: gaps,
			causes: []string{"warning route-shadowed main | routes[1]"},
		},
		{
			name: "unhealthy hosts come before advice", gaps: gaps,
			files:  pages(in(routeTo("/", "web"), routeTo("/a", "web")), clusterOf("web", host(1), host(2, unhealthy))),
			causes: []string{"warning health-status web", "warning route-shadowed main"},
		},
		{
			name: "a standby that nothing can activate", endpoint: "zone=b", gaps: gaps,
			files:  pages(direct, cluster("web", "", zone("a", hosts(host(1))), zone("b", "priority: 1", hosts(host(2))))),
			causes: []string{"share standby-priority web", "warning priority-without-health-source web"},
		},
		{
			name: "a dump without endpoints", files: pages(direct, edsCluster("web")),
			gaps: []string{"statistics are missing", "ADMIN/clusters", "the endpoints of web"},
		},
		{
			name: "weights without effect", files: pages(direct, unusedWeights), gaps: gaps,
			causes: []string{"warning locality-weight-ignored web"},
		},
		{
			name: "are no cause if a control plane wrote them", gaps: gaps,
			files: pages(in(routeTo("/", `"outbound|80||web"`)), strings.ReplaceAll(unusedWeights, "web", `"outbound|80||web"`)),
		},
		{
			name: "the question is about shares", files: pages(direct, unusedWeights), endpoint: "zone=a", gaps: gaps,
			causes: []string{"share even-share web | would get 50% | follow the warning", "warning locality-weight-ignored web"},
		},
	})
}
