package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

const versionSelector = "lb_subset_config: {subset_selectors: [{keys: [version]}]}"

func hostAt(host, version string) string {
	return host + " metadata: {filter_metadata: {envoy.lb: {version: " + version + "}}}"
}

func matching(version string) string {
	return "metadata_match: {filter_metadata: {envoy.lb: {version: " + version + "}}}"
}

// canaryAt writes a route that sends a percentage of its requests to one version, and the rest to v1.
func canaryAt(percent int, version string) string {
	const action = "weighted_clusters: {clusters: [{name: web, weight: %d, %s}, {name: web, weight: %d, %s}]}"
	return to("/", fmt.Sprintf(action, 100-percent, matching("v1"), percent, matching(version)))
}

// proxyWithEDS writes a bootstrap whose clusters have EDS files with the given texts.
func proxyWithEDS(routes string, texts map[string]string) fileSet {
	var clusters []string
	for name := range texts {
		clusters = append(clusters, fmt.Sprintf("{name: %s, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: eds/%[1]s.yaml}}}}", name))
	}
	all := proxyWith(routes, clusters...)
	all["e.yaml"] += "node: {id: a, cluster: a}\n"
	for name, text := range texts {
		all["eds/"+name+".yaml"] = text
	}
	return all
}

func hostsFile(name string, hosts ...string) string {
	return response("endpoint.v3.ClusterLoadAssignment", assignmentOf(name, group("", hosts...)))
}

func TestShiftsBetweenSubsets(t *testing.T) {
	t.Parallel()
	with := func(route string, hosts ...string) fileSet {
		return proxyWith(route, cluster("web", versionSelector, group("", hosts...)))
	}
	unknown := func(route string) fileSet {
		return proxyWith(route, "{name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}, "+versionSelector+"}")
	}
	toV1, toV2 := to("/", "cluster: web, "+matching("v1")), to("/", "cluster: web, "+matching("v2"))
	v1, v2 := hostAt("1", "v1"), hostAt("2", "v2")

	checkLoadVerdicts(t, []verdictCase{
		{"next canary", with(canaryAt(25, "v2"), v1, v2), with(canaryAt(25, "v3"), v1, hostAt("3", "v3")), "pass x1"},
		{"replaced hosts", with(toV1, v1), with(toV2, v2), "pass x1"},
		{"new label and more hosts", with(toV1, v1), with(toV2, hostAt("1", "v2"), v2), "pass x0.5"},
	})
	checkVerdicts(t, []verdictCase{
		{"small canary", with(toV1, v1), with(canaryAt(5, "v2"), v1, v2), "pass 5%"},
		{"swapped weights", with(toV1, v1), with(canaryAt(95, "v2"), v1, v2), "fail shift 95%"},
		{"next canary", with(canaryAt(25, "v2"), v1, v2), with(canaryAt(25, "v3"), v1, hostAt("3", "v3")), "fail shift 25%"},
		{"unknown hosts", unknown(toV1), unknown(canaryAt(25, "v2")), "fail shift 25%"},
		{"narrower route to unknown hosts", unknown(toV1), unknown(to("/a", "cluster: web, "+matching("v2")) + toV1), "review shift 100%"},
		{"variable label", unknown(toV1), unknown(to("/", "cluster: web, "+matching(`"${VERSION}"`))), "pass"},
		{"other keys for unknown hosts", unknown(to("/", "cluster: web")), unknown(toV1), "pass"},
		{"cluster without subsets", unknown(toV1).edited(versionSelector, ""), unknown(toV2).edited(versionSelector, ""), "pass"},
	})
}

func TestNewSubsetThatFallsBack(t *testing.T) {
	t.Parallel()
	with := func(routes string) fileSet {
		const settings = "lb_subset_config: {subset_selectors: [{keys: [version]}], fallback_policy: DEFAULT_SUBSET, default_subset: {version: v1}}"
		return proxyWith(routes, cluster("web", settings, group("", hostAt("1", "v1"), hostAt("2", `"2"`))))
	}
	stable := to("/", "cluster: web, "+matching("v1"))

	checkVerdicts(t, []verdictCase{
		{"label of a host", with(stable), with(canaryAt(5, `"2"`)), "pass 5%"},
		{"number for a string", with(stable), with(canaryAt(5, "2")), "review empty-subset"},
		{"new route", with(stable), with(to("/beta", "cluster: web, "+matching("v3")) + stable), "review empty-subset"},
		{"weight of 0", with(stable), with(canaryAt(0, "v3")), "pass"},
		{"already selected", with(canaryAt(5, "v3")), with(canaryAt(9, "v3")), "pass"},
	})
}

func TestTrafficToEmptyFile(t *testing.T) {
	t.Parallel()
	const empty = "resources: []"
	web := hostsFile("web", "1")
	move := func(name, web, cart, want string) verdictCase {
		split := to("/", "weighted_clusters: {clusters: [{name: web, weight: 95}, {name: cart, weight: 5}]}")
		return verdictCase{name, proxyWithEDS(to("/", "cluster: web"), fileSet{"web": web}), proxyWithEDS(split, fileSet{"web": web, "cart": cart}), want}
	}

	checkVerdicts(t, []verdictCase{
		move("file with hosts", web, hostsFile("cart", "2"), "pass 5%"),
		move("empty response", web, empty, "fail rejected 5%"),
		move("empty mapping", web, "{}", "fail rejected 5%"),
		move("one more stub", empty, empty, "review rejected 5%"),
	})

	refusing := proxyWithEDS("{match: {prefix: /}, direct_response: {status: 503}}", fileSet{"web": web})
	opened := proxyWithEDS(to("/", "cluster: cart"), fileSet{"web": web, "cart": empty})
	if r := reasonOf(t, compareFiles(t, refusing, opened), result.ReasonRejected); r.Level != result.Review {
		t.Errorf("no request was served, but got %+v", r)
	}
}

func TestMovedDomains(t *testing.T) {
	t.Parallel()
	wildcard := proxyWith(to("/a", "cluster: web")+to("/b", "cluster: web"), cluster("web", "", group("", "1")), cluster("blackhole", ""))
	listed := wildcard.edited(`["*"]`, `["*", cart.example]`)
	moved := func(routes string) fileSet {
		return wildcard.edited("virtual_hosts: [", "virtual_hosts: [{name: cart, domains: [cart.example], routes: ["+routes+"]}, ")
	}
	const notFound = "{match: {prefix: /}, direct_response: {status: 404}}"
	const forbidden = "{match: {prefix: /b}, direct_response: {status: 403}}"
	const pathB, onlyShop = "prefix: /b", `, headers: [{name: ":authority", string_match: {exact: shop.example}}]`
	onlyA := to("/a", "cluster: web")

	checkVerdicts(t, []verdictCase{
		{"all paths", listed, moved(to("/", "cluster: web")), "review domains"},
		{"lost path", listed, moved(onlyA), "fail failures domains 100%"},
		{"lost path before a 404", listed, moved(onlyA + notFound), "fail failures domains 100%"},
		{"path of the wildcard", wildcard, moved(onlyA + notFound), "review domains"},
		{"refused path", listed, moved(onlyA + forbidden), "fail failures+shift+direct_response domains 100%"},
		{"refused path of the wildcard", wildcard, moved(onlyA + forbidden), "review domains"},
		{"path of another domain", listed.edited(pathB, pathB+onlyShop), moved(onlyA).edited(pathB, pathB+onlyShop), "review domains"},
		{"variable cluster", listed, moved(to("/", `cluster: "${CART}"`)), "review unknown-cluster domains"},
		{"cluster without hosts", wildcard, moved(to("/a", "cluster: blackhole")), "fail failures domains 100%"},
		{"redirect to TLS", listed, moved(onlyA).edited("name: cart,", "name: cart, require_tls: ALL,"), "review domains"},
	})

	got := reasonOf(t, compareFiles(t, listed, moved(to("/", "cluster: blackhole"))), result.ReasonFailures).Display.Text
	if want := "more requests of in > cart > / for cart.example fail: 0% -> 100%"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDeadRoutes(t *testing.T) {
	t.Parallel()
	web, cart, empty := hostsFile("web", "1"), hostsFile("cart", "2"), hostsFile("cart")
	dropping := func(percent string) string {
		return strings.Replace(cart, "cart,", "cart, policy: {drop_overloads: [{category: a, drop_percentage: {numerator: "+percent+"}}]},", 1)
	}
	with := func(routes, cart string) fileSet {
		return proxyWithEDS(to("/web", "cluster: web")+routes, fileSet{"web": web, "cart": cart})
	}
	without := proxyWithEDS(to("/web", "cluster: web"), fileSet{"web": web})
	one := to("/a", "cluster: cart")
	two := one + to("/b", "cluster: cart")
	idle := to("/a", "weighted_clusters: {clusters: [{name: web, weight: 1}, {name: cart, weight: 0}]}")
	misnamed := hostsFile("crat", "2")

	checkVerdicts(t, []verdictCase{
		{"sound service", without, with(one, cart), "pass"},
		{"empty file", without, with(one, "resources: []"), "review dead-route"},
		{"new drop", without, with(one, dropping("40")), "review dead-route"},
		{"old drop", with("", dropping("40")), with(one, dropping("40")), "pass"},
		{"old drop of all requests", with("", dropping("100")), with(one, dropping("100")), "review dead-route"},
		{"two routes to no hosts", with("", empty), with(two, empty), "review dead-route"},
		{"weight of 0", with("", empty), with(idle, empty), "pass"},
		{"no hosts for an old route either", with(one, empty), with(two, empty), "review dead-route"},
		{"a placeholder that an old route uses", with(one, "resources: []"), with(two, "resources: []"), "pass"},
		{"one more stub", without.edited(web, "resources: []"), with(one, web).edited(web, "resources: []"), "pass"},
		{"new warning", without, with(one, empty), "review eds-no-endpoints"},
		{"old rejection", with("", misnamed), with(one, misnamed), "review dead-route"},
		{"new rejection", without, with(one, misnamed), "fail rejected"},
		{"served requests", with("", empty), with("", empty).edited("routes: [", "routes: ["+to("/web/a", "cluster: cart")), "fail failures 100%"},
		{"new proxy", fileSet{}, with(to("/a", "cluster: crat"), cart), "review dead-route"},
	})

	got := reasonOf(t, compareFiles(t, with("", empty), with(two, empty)), result.ReasonDeadRoute)
	const want = "in in > all, the new route /a (and 1 more) sends requests to cluster cart, where 100% of them fail"
	if got.Display.Text != want || got.Accept != "dead-route:cart" {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestDeadRouteBehindFilter(t *testing.T) {
	t.Parallel()
	const lua = `{name: lua, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua}}, `
	web := cluster("web", "lb_subset_config: {subset_selectors: [{keys: [version, tier]}]}", group("", hostAt("1", "v1, tier: gold")))
	with := func(route string) fileSet {
		return proxyWith(to("/a", "cluster: web")+route, web).edited("http_filters: [", "http_filters: ["+lua)
	}

	checkVerdicts(t, []verdictCase{
		{"the filter may add the tier", with(""), with(to("/b", "cluster: web, "+matching("v1"))), "pass"},
		{"no host has the version", with(""), with(to("/b", "cluster: web, "+matching("v9"))), "review dead-route"},
	})
}

func TestDeadTCPProxy(t *testing.T) {
	t.Parallel()
	before := proxyWith(to("/", "cluster: web"), cluster("web", "", group("", "1")))
	with := func(settings string) fileSet {
		return before.edited("  listeners:\n", `  listeners:
  - name: raw
    address: {socket_address: {address: 0.0.0.0, port_value: 81}}
    filter_chains:
    - filters:
      - name: tcp
        typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: raw, `+settings+"}\n")
	}

	checkVerdicts(t, []verdictCase{
		{"cluster with hosts", before, with("cluster: web"), "pass"},
		{"undefined cluster", before, with("cluster: wbe"), "review dead-route"},
		{"black hole", before, with("cluster: BlackHoleCluster"), "pass"},
		{"on demand", before, with("cluster: later, on_demand: {}"), "pass"},
	})
}

func TestDeadRouteOfGRPC(t *testing.T) {
	t.Parallel()
	with := func(routes, health string) fileSet {
		all := edsFile(assignmentOf("cart", group("locality: {zone: a}, load_balancing_weight: 1", "1 health_status: "+health)))
		all["cds.yaml"] = response("cluster.v3.Cluster", "{name: cart, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}")
		all["rds.yaml"] = response("route.v3.RouteConfiguration", `{name: r, virtual_hosts: [{name: all, domains: ["*"], routes: [`+routes+`]}]}`)
		return all
	}
	asGRPC := func(in *invocation) { in.Profile = profileFor(diag.GRPC) }

	for health, want := range map[string]string{"HEALTHY": "pass", "DEGRADED": "review dead-route"} {
		checkVerdict(t, health, compareFiles(t, with("", health), with(to("/shop.Cart/", "cluster: cart"), health), asGRPC), want)
	}
}

func TestNewRouteToAClusterOutsideTheInput(t *testing.T) {
	t.Parallel()
	site := func(routes string) fileSet {
		return fileSet{"rds.yaml": response("route.v3.RouteConfiguration", `{name: r, virtual_hosts: [{name: all, domains: ["*"], routes: [`+routes+"]}]}")}
	}
	shop := to("/shop", "cluster: web")
	checkVerdicts(t, []verdictCase{
		{"known from another route", site(shop), site(shop + to("/cart", "cluster: web")), "pass"},
		{"misspelt", site(shop), site(shop + to("/cart", "cluster: wbe")), "review unknown-cluster"},
	})
}
