package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/pkg/diag"
)

// splitAt writes a route that sends a percentage of its requests to the cluster next, and the rest to web.
func splitAt(prefix string, percent int) string {
	return to(prefix, fmt.Sprintf("weighted_clusters: {clusters: [{name: web, weight: %d}, {name: next, weight: %d}]}", 100-percent, percent))
}

func underLoadLimit(t *testing.T, before, after fileSet, flags ...func(*invocation)) string {
	t.Helper()
	v := gate.Judge(compareFiles(t, before, after, flags...), gate.Policy{MaxLoad: new(2.0)})
	v.LargestShift = 0
	return summarized(v)
}

func TestCanaryStepsBetweenClusters(t *testing.T) {
	t.Parallel()
	web, next := cluster("web", "", group("", "1", "2", "3")), cluster("next", "", group("", "11", "12", "13"))
	site := func(routes ...string) fileSet { return proxyWith(strings.Join(routes, ""), web, next) }
	at := func(percent int) fileSet { return site(splitAt("/", percent)) }
	stable, mirrored := to("/", "cluster: web"), to("/m", "cluster: web, request_mirror_policies: [{cluster: next}]")
	withNext := func(percent int, settings string, hosts ...string) fileSet {
		return proxyWith(splitAt("/", percent), web, cluster("next", settings, group("", hosts...)))
	}
	large := cluster("web", "", group("", strings.Fields("1 2 3 4 5 6 7 8 9 21 22 23 24 25 26 27 28 29 31 32 33 34 35 36 37")...))
	crowded := func(percent int) fileSet {
		return proxyWith(splitAt("/", percent), large, cluster("next", "", group("", "11")))
	}
	const aggregate = `{name: any, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config: ` +
		`{"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [next]}}}`

	for _, c := range []verdictCase{
		{"start", site(stable), at(5), "pass"},
		{"start with a new cluster", proxyWith(stable, web), at(5), "pass"},
		{"ten points", at(20), at(30), "pass"},
		{"eleven points", at(20), at(31), "review shift"},
		{"rollback", at(40), site(stable), "pass"},
		{"rollback from half", at(50), at(0), "pass"},
		{"promotion of the busier one", at(60), at(100), "pass"},
		{"switch", at(0), at(100), "review shift"},
		{"step that overloads a host", crowded(0), crowded(10), "review load"},
		{"other TLS settings", withNext(0, withTLS, "11"), withNext(5, withTLS, "11"), "review upstream-settings"},
		{"rollback to other TLS settings", withNext(40, withTLS, "11"), withNext(0, withTLS, "11"), "review shift"},
		{"mirror", site(mirrored, stable), site(mirrored, splitAt("/", 5)), "review shift"},
		{"unknown load", withNext(5, "type: STRICT_DNS", "a.example"), withNext(10, "type: STRICT_DNS", "a.example"), "review load"},
		{"another service", site(to("/n", "cluster: next"), stable), site(to("/n", "cluster: next"), splitAt("/", 5)), "review shift"},
		{
			"member of another service",
			proxyWith(to("/n", "cluster: any")+stable, web, next, aggregate), proxyWith(to("/n", "cluster: any")+splitAt("/", 5), web, next, aggregate),
			"review shift",
		},
		{"service that is new too", site(to("/a", "cluster: web")), site(splitAt("/a", 5), to("/n", "cluster: next")), "review shift"},
		{"canary with a route of its own", site(to("/n", "cluster: next"), splitAt("/", 5)), site(to("/n", "cluster: next"), splitAt("/", 10)), "pass"},
		{"two routes start together", site(to("/a", "cluster: web"), stable), site(splitAt("/a", 5), splitAt("/", 5)), "pass"},
	} {
		if got := underLoadLimit(t, c.before, c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}

	if got := underLoadLimit(t, at(5), withNext(10, "", "11"+drained)); !strings.HasPrefix(got, "fail") {
		t.Errorf("a step to drained hosts: got %q", got)
	}
	for want, policy := range map[string]gate.Policy{
		"fail shift 10%":   {MaxLoad: new(2.0), MaxShift: new(0.05)},
		"review shift 10%": {Mode: gate.Strict},
	} {
		if got := summarized(gate.Judge(compareFiles(t, at(5), at(15)), policy)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCanaryStepsBetweenSubsets(t *testing.T) {
	t.Parallel()
	const byVersion = "lb_subset_config: {subset_selectors: [{keys: [version]}]}"
	stable, canary := []string{hostAt("1", "v1"), hostAt("2", "v1")}, []string{hostAt("11", "v2"), hostAt("12", "v2")}
	site := func(routes string) fileSet {
		return proxyWith(routes, cluster("web", byVersion, group("locality: {region: eu}", stable...), group("locality: {region: us}", canary...)))
	}
	pinned := func(version string) string { return to("/p", "cluster: web, "+matching(version)) }
	withStandby := func(percent int, first, second string) fileSet {
		groups := []string{group("", hostAt(first, "v1"), canary[0]), group("priority: 1", hostAt(second, "v1"))}
		return proxyWith(canaryAt(percent, "v2"), cluster("web", byVersion, groups...))
	}

	for _, c := range []verdictCase{
		{"start", site(canaryAt(0, "v2")), site(canaryAt(10, "v2")), "pass"},
		{"large step", site(canaryAt(10, "v2")), site(canaryAt(40, "v2")), "review shift"},
		{"rollback", site(canaryAt(40, "v2")), site(canaryAt(0, "v2")), "pass"},
		{"another route selects the old version", site(pinned("v1") + canaryAt(0, "v2")), site(pinned("v1") + canaryAt(5, "v2")), "pass"},
		{"another route selects the new version", site(pinned("v2") + canaryAt(0, "v2")), site(pinned("v2") + canaryAt(5, "v2")), "review shift"},
		{"step beside a move to the standby", withStandby(5, "1", "2"), withStandby(10, "2", "1"), "review shift"},
	} {
		if got := underLoadLimit(t, c.before, c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestCanaryThatAnotherProxyUses(t *testing.T) {
	t.Parallel()
	hosts := map[string]string{"web": hostsFile("web", "1", "2"), "next": hostsFile("next", "11", "12")}
	site := func(own, other string) fileSet {
		files := proxyWithEDS(own, hosts)
		files["other.yaml"] = proxyWithEDS(other, hosts).edited("id: a", "id: b")["e.yaml"]
		return files
	}
	toWeb, toNext, split := to("/", "cluster: web"), to("/", "cluster: next"), splitAt("/", 5)

	for _, c := range []verdictCase{
		{"another service", site(toWeb, toNext), site(split, toNext), "review shift"},
		{"both start it", site(toWeb, toWeb), site(split, split), "pass"},
	} {
		if got := underLoadLimit(t, c.before, c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func forGRPC(in *invocation) { in.Profile = profileFor(diag.GRPC) }

// grpcSite writes what a control plane serves to a gRPC client, with the clusters web and next.
func grpcSite(routes string) fileSet {
	const (
		listener = `name: shop, api_listener: {api_listener: {
  "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager,
  http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}],
  route_config: {name: shop, virtual_hosts: [{name: all, domains: ["*"], routes: [%s]}]}}}}`
		fromADS = ", type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"
		zone    = zoneA + ", load_balancing_weight: 1"
	)
	files := edsFile(assignmentOf("web", group(zone, "1", "2")), assignmentOf("next", group(zone, "11", "12")))
	files["cds.yaml"] = response("cluster.v3.Cluster", "name: web"+fromADS, "name: next"+fromADS)
	files["lds.yaml"] = response("listener.v3.Listener", fmt.Sprintf(listener, routes))
	return files
}

func TestCanaryStepsOfGRPC(t *testing.T) {
	t.Parallel()
	for percent, want := range map[int]string{10: "pass", 30: "review shift"} {
		if got := underLoadLimit(t, grpcSite(to("/", "cluster: web")), grpcSite(splitAt("/", percent)), forGRPC); got != want {
			t.Errorf("%d%%: got %q, want %q", percent, got, want)
		}
	}
}
