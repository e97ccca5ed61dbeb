package impact

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

const webIsIdle = "weighted_clusters: {clusters: [{name: web, weight: 0}, {name: xds, weight: 1}]}"

// blueGreen writes a proxy whose cluster blue has the given hosts.
func blueGreen(routes string, hosts ...string) fileSet {
	return proxyWith(routes, cluster("blue", "", group("", hosts...)), cluster("green", "", group("", "9")))
}

func withBlueWeight(weight, settings string) string {
	return to("/", fmt.Sprintf("weighted_clusters: {%sclusters: [{name: blue%s}, {name: green, weight: 100}]}", settings, weight))
}

func TestIdleClusterHasNoLoadFactors(t *testing.T) {
	t.Parallel()
	const overloads = "fail load x3"
	zero := withBlueWeight(", weight: 0", "")
	shrinks := func(name, routes, want string) verdictCase {
		return verdictCase{name, blueGreen(routes, "1", "2", "3"), blueGreen(routes, "1"), want}
	}
	checkLoadVerdicts(t, []verdictCase{
		shrinks("weight of 0", zero, "pass"),
		shrinks("no route", to("/", "cluster: green"), overloads),
		shrinks("small weight", withBlueWeight(", weight: 1", ""), overloads),
		shrinks("runtime key", withBlueWeight(", weight: 0", "runtime_key_prefix: split, "), overloads),
		shrinks("preview route", to("/preview", "cluster: blue")+zero, overloads),
		shrinks("chosen by a header", to("/any", "cluster_header: to")+zero, overloads),
		shrinks("mirror", to("/a", "cluster: green, request_mirror_policies: [{cluster: blue}]")+zero, overloads),
	})

	emptied := compareFiles(t, blueGreen(zero, "1", "2"), blueGreen(zero))
	checkVerdict(t, "emptied", emptied, "pass")

	const note = "its hosts have no load factors"
	checkNote(t, "idle", compareFiles(t, blueGreen(zero, "1", "2", "3"), blueGreen(zero, "1")), note, true)

	busy := withBlueWeight(", weight: 100", "")
	for name, report := range map[string]*result.Report{
		"switched away": compareFiles(t, blueGreen(busy, "1", "2", "3"), blueGreen(zero, "1")),
		"switched back": compareFiles(t, blueGreen(zero, "1", "2", "3"), blueGreen(busy, "1")),
	} {
		if got := byLoad(report); !strings.HasPrefix(got, "fail load") {
			t.Errorf("%s: got %q, want a failure for the load", name, got)
		}
		checkNote(t, name, report, note, false)
	}
}

func TestMemberOfCompositeClusterIsNotIdle(t *testing.T) {
	t.Parallel()
	const composite = `{name: front, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.composite, typed_config: {` +
		`"@type": type.googleapis.com/envoy.extensions.clusters.composite.v3.ClusterConfig, clusters: [{name: blue}]}}}`
	site := func(hosts ...string) fileSet {
		routes := to("/", "weighted_clusters: {clusters: [{name: blue, weight: 0}, {name: front, weight: 1}]}")
		return proxyWith(routes, composite, cluster("blue", "", group("", hosts...)))
	}
	checkLoadVerdicts(t, []verdictCase{{"composite", site("1", "2", "3"), site("1"), "fail load x3"}})
}

// Envoy sends every request to web if its server defines front as an aggregate of that cluster.
func TestClusterBesideUnreadClusterIsNotIdle(t *testing.T) {
	t.Parallel()
	site := func(routes string, hosts ...string) fileSet {
		f := withEDS(to("/old", webIsIdle)+routes, "", group(zoneA, hosts...))
		f["e.yaml"] = strings.Replace(f["e.yaml"], "dynamic_resources: {", "dynamic_resources: {cds_config: {ads: {}}, ", 1)
		return f
	}
	shrinks := func(name, routes, want string) verdictCase {
		return verdictCase{name, site(routes, "1", "2", "3"), site(routes, "1"), want}
	}
	checkLoadVerdicts(t, []verdictCase{
		shrinks("route", to("/", "cluster: front"), "fail load x3"),
		shrinks("mirror", to("/", "cluster: xds, request_mirror_policies: [{cluster: front}]"), "fail load x3"),
		shrinks("all clusters known", to("/", "cluster: xds"), "pass"),
	})
}

// A dump does not show that name_regex has removed the listener and the routes that lead to a cluster.
func TestClusterWithoutRouteInDumpIsNotIdle(t *testing.T) {
	t.Parallel()
	const (
		api       = `"@type": type.googleapis.com/envoy.`
		bootstrap = "node: {id: a, cluster: a}, dynamic_resources: {lds_config: {path_config_source: {path: /lds.yaml}}}"
	)
	dump := func(routes string, hosts ...string) fileSet {
		blue := "{cluster: {" + api + "config.cluster.v3.Cluster, " + cluster("blue", "", group("", hosts...))[1:] + "}"
		green := "{cluster: {" + api + "config.cluster.v3.Cluster, " + cluster("green", "", group("", "9"))[1:] + "}"
		config := "{" + api + `config.route.v3.RouteConfiguration, name: r, virtual_hosts: [{name: all, domains: ["*"], routes: [` + routes + "]}]}"
		return configDump(bootstrap,
			"{"+api+"admin.v3.ClustersConfigDump, dynamic_active_clusters: ["+blue+", "+green+"]}",
			"{"+api+"admin.v3.RoutesConfigDump, dynamic_route_configs: [{route_config: "+config+"}]}")
	}
	shrinks := func(name, routes, want string) verdictCase {
		return verdictCase{name, dump(routes, "1", "2", "3"), dump(routes, "1"), want}
	}
	checkLoadVerdicts(t, []verdictCase{
		shrinks("no route", to("/", "cluster: green"), "fail load x3"),
		shrinks("weight of 0", withBlueWeight(", weight: 0", ""), "pass"),
	})
}

func TestAnotherVersionOfBusyHostsIsNotIdle(t *testing.T) {
	t.Parallel()
	withProd := func(hosts ...string) fileSet {
		f := webOf("", "9")
		f["eds-prod.yaml"] = webOf("", hosts...)["eds.yaml"]
		return f
	}
	checkLoadVerdicts(t, []verdictCase{{"eds-prod.yaml", withProd("1", "2", "3"), withProd("1"), "fail load x3"}})
}

func TestClusterIsIdleOnlyIfEveryProxyIsKnown(t *testing.T) {
	t.Parallel()
	idle := to("/", webIsIdle)
	beside := func(other string, hosts ...string) fileSet {
		f := maps.Clone(withEDS(idle, "", group(zoneA, hosts...)))
		f["other.yaml"] = other
		return f
	}
	shrinks := func(name, other, want string) verdictCase {
		return verdictCase{name, beside(other, "1", "2", "3"), beside(other, "1"), want}
	}
	const unread = "dynamic_resources: {lds_config: {ads: {}}, cds_config: {ads: {}}}\n"
	checkLoadVerdicts(t, []verdictCase{
		shrinks("idle too", withEDS(idle, "")["e.yaml"], "pass"),
		shrinks("busy", withEDS(to("/", "cluster: web"), "")["e.yaml"], "fail load x3"),
		shrinks("clusters and routes from a server", unread, "fail load x3"),
		shrinks("template", "{{ if .edge }}\n"+withEDS(idle, "")["e.yaml"]+"{{ range .more }}\n{{ . }}\n{{ end }}{{ end }}\n", "fail load not-compared x3"),
	})
}

func TestClusterIsIdleOnlyIfRoutesAreWhole(t *testing.T) {
	t.Parallel()
	const overloads = "fail load x3"
	toGreen := withBlueWeight(", weight: 0", "")
	shrinks := func(name string, site fileSet, want string) verdictCase {
		return verdictCase{name, site, site.edited(group("", "1", "2", "3"), group("", "1")), want}
	}
	routed := func(routes string) fileSet { return blueGreen(routes, "1", "2", "3") }
	beside := func(other fileSet) fileSet {
		f := routed(toGreen)
		f["other.yaml"] = other["e.yaml"]
		return f
	}
	byRDS := func(configs ...string) fileSet {
		f := routed("").edited(`route_config: {validate_clusters: false, virtual_hosts: [{name: all, domains: ["*"], routes: []}]}`,
			"rds: {route_config_name: r, config_source: {path_config_source: {path: ./rds.yaml}}}")
		f["e.yaml"] += "node: {id: a, cluster: a}\n"
		f["rds.yaml"] = response("route.v3.RouteConfiguration", configs...)
		return f
	}
	const authz = `{name: authz, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz, ` +
		"grpc_service: {envoy_grpc: {cluster_name: absent}}}}, "

	checkLoadVerdicts(t, []verdictCase{
		shrinks("undefined cluster", routed(to("/a", "cluster: ACTIVE")+toGreen), overloads),
		shrinks("undefined mirror", routed(to("/a", "cluster: green, request_mirror_policies: [{cluster: SHADOW}]")+toGreen), overloads),
		shrinks("undefined cluster of a filter", routed(toGreen).edited("http_filters: [", "http_filters: ["+authz), "pass"),
		shrinks("unread weight", routed(withBlueWeight(", weight: __BLUE__", "")), "fail load unparsed x3"),
		shrinks("unread value outside the routes", routed(toGreen).edited("port_value: 80}}\n", "port_value: __PORT__}}\n"), "review unparsed"),
		shrinks("empty RDS file", byRDS(), overloads),
		shrinks("filled RDS file", byRDS(`{name: r, virtual_hosts: [{name: all, domains: ["*"], routes: [`+toGreen+"]}]}"), "pass"),
		shrinks("listener in another file", beside(proxyWith(to("/", "cluster: blue"))), overloads),
		shrinks("undefined cluster of another proxy", beside(proxyWith(to("/", "cluster: ACTIVE"))), "pass"),
		shrinks("namesake in another proxy", beside(proxyWith(to("/", "cluster: blue"), cluster("blue", "", group("", "8")))), "pass"),
	})
}

func TestOnlyRoutesForGRPCShowThatItsClusterIsIdle(t *testing.T) {
	t.Parallel()
	const weighted = zoneA + ", load_balancing_weight: 1"
	behindEnvoy := func(hosts ...string) fileSet { return withEDS(to("/", webIsIdle), "", group(weighted, hosts...)) }
	proxyless := func(hosts ...string) fileSet {
		const eds = ", type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"
		f := edsFile(assignmentOf("blue", group(weighted, hosts...)), assignmentOf("green", group(weighted, "9")))
		f["cds.yaml"] = response("cluster.v3.Cluster", "{name: blue"+eds, "{name: green"+eds)
		f["rds.yaml"] = response("route.v3.RouteConfiguration",
			`{name: r, virtual_hosts: [{name: all, domains: ["*"], routes: [`+withBlueWeight(", weight: 0", "")+"]}]}")
		return f
	}

	for _, c := range []struct {
		name    string
		site    func(hosts ...string) fileSet
		clients []diag.Client
		want    string
	}{
		{"Envoy", behindEnvoy, []diag.Client{diag.Envoy}, "pass"},
		{"gRPC", behindEnvoy, []diag.Client{diag.GRPC}, "fail load x3"},
		{"both", behindEnvoy, diag.Clients[:], "fail load x3"},
		{"gRPC with its own routes", proxyless, []diag.Client{diag.GRPC}, "pass"},
	} {
		report := compareFiles(t, c.site("1", "2", "3"), c.site("1"), func(in *invocation) { in.Profile = profileFor(c.clients...) })
		if got := byLoad(report); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
