package impact

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/gatecases"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestSoundChangesAndSimilarOutages(t *testing.T) {
	t.Parallel()
	cases, err := gatecases.All()
	must(t, err)
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			before, after := c.Bootstraps()
			v := gate.Judge(compareFiles(t, fileSet{"envoy.yaml": before}, fileSet{"envoy.yaml": after}), gate.Policy{Mode: gate.Harm, MaxShift: new(1.0)})
			if string(v.Level) != c.Verdict {
				t.Errorf("got %q, want %s", summarized(v), c.Verdict)
			}
			if c.Reason != "" && !slices.ContainsFunc(v.Reasons, func(r result.Reason) bool { return r.Message == c.Reason }) {
				t.Errorf("no reason says %q: %+v", c.Reason, v.Reasons)
			}
		})
	}
}

func TestFailoverKeepsOtherChecks(t *testing.T) {
	t.Parallel()
	const both = `{name: both, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config: {
    "@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [web, spare]}}}`
	emptyWeb := func(action, spare string, flags ...func(*invocation)) *result.Report {
		before := proxyWith(to("/", action), both, cluster("web", "", group("", "1")), spare)
		return compareFiles(t, before, proxyWith(to("/", action), both, cluster("web", ""), spare), flags...)
	}
	spare := cluster("spare", "", group("", "2"))
	if r := reasonOf(t, emptyWeb("cluster: both", spare), result.ReasonShift); r.Level != result.Fail {
		t.Errorf("a failover does not exceed a limit of 10%%: %+v", r)
	}

	for name, report := range map[string]*result.Report{
		"mirror":           emptyWeb("cluster: both, request_mirror_policies: [{cluster: web}]", spare),
		"mirror by header": emptyWeb("cluster: both, request_mirror_policies: [{cluster_header: x-copy}]", spare),
		"unknown hosts":    emptyWeb("cluster: both", "{name: spare, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"),
		"port 0":           emptyWeb("cluster: both", regexp.MustCompile(`port_value: \d+`).ReplaceAllString(spare, "port_value: 0")),
		"one name":         emptyWeb("cluster: both", spare, func(in *invocation) { in.Name = "web" }),
	} {
		if r := reasonOf(t, report, result.ReasonFailures); r.Level != result.Fail {
			t.Errorf("%s: got %+v, want a failure", name, r)
		}
	}
}

func TestFirstSubsetsMayArriveBeforeTheirRoutes(t *testing.T) {
	t.Parallel()
	const v1 = "{filter_metadata: {envoy.lb: {version: v1}}}"
	with := func(action, settings string) fileSet {
		f := proxyWith(to("/", action))
		f["e.yaml"] += "node: {id: a, cluster: a}\ndynamic_resources: {cds_config: {path_config_source: {path: ./cds.yaml}}}\n"
		f["cds.yaml"] = response("cluster.v3.Cluster", cluster("web", settings, group("", "1 metadata: "+v1)))
		return f
	}
	after := with("cluster: web, metadata_match: "+v1, "lb_subset_config: {subset_selectors: [{keys: [version]}]}")
	checkVerdict(t, "CDS", compareFiles(t, with("cluster: web", ""), after), "review failures")
}

func TestFirstSubsetsWithHiddenCallers(t *testing.T) {
	t.Parallel()
	const authz = "type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz"
	const service = `http_service: {server_uri: {uri: a, cluster: "NAME", timeout: 1s}}`
	const plain = `typed_config: {"@type": ` + authz + ", " + service + "}"
	const wrapped = `typed_config: {"@type": type.googleapis.com/xds.type.v3.TypedStruct, type_url: ` + authz + ", value: {" + service + "}}"
	calling := func(name, filter, callee, want string) verdictCase {
		with := func(action, settings string) fileSet {
			f := proxyWith(to("/", action), cluster("web", settings, group("", hostAt("1", "v1"))), cluster("auth", "", group("", "2")))
			return f.edited("http_filters: [", "http_filters: [{name: envoy.filters.http.ext_authz, "+strings.ReplaceAll(filter, "NAME", callee)+"}, ")
		}
		return verdictCase{name, with("cluster: web", ""), with("cluster: web, "+matching("v1"), versionSelector), want}
	}

	checkVerdicts(t, []verdictCase{
		calling("another cluster", wrapped, "auth", "pass"),
		calling("TypedStruct", wrapped, "web", "fail failures 100%"),
		calling("variable", plain, "${AUTH}", "fail failures 100%"),
		calling("ECDS", "config_discovery: {config_source: {ads: {}}, type_urls: ["+authz+"]}", "", "fail failures 100%"),
	})
}

// The requests are not followed to the new virtual host, so only the cluster can show their loss.
func TestFirstSubsetsWithUncomparedRoute(t *testing.T) {
	t.Parallel()
	hosts := group("", hostAt("1", "v1"))
	before := proxyWith(to("/", "cluster: web"), cluster("web", "", hosts))
	for version, want := range map[string]result.Level{"v1": result.Review, "v9": result.Fail} {
		added := "{name: cart, domains: [cart.example], require_tls: EXTERNAL_ONLY, routes: [" + to("/", "cluster: web, "+matching(version)) + "]}, "
		after := proxyWith(to("/", "cluster: web, "+matching("v1")), cluster("web", versionSelector, hosts))
		if v := gate.Judge(compareFiles(t, before, after.edited("virtual_hosts: [", "virtual_hosts: ["+added)), gate.Policy{Mode: gate.Harm}); v.Level != want {
			t.Errorf("%s: got %q, want %s", version, summarized(v), want)
		}
	}
}

func TestMissingFileBesideCommittedOnes(t *testing.T) {
	t.Parallel()
	const template = "{name: NAME, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: /etc/envoy/NAME.yaml}}}}"
	with := func(committed fileSet, names ...string) fileSet {
		var clusters []string
		for _, name := range names {
			clusters = append(clusters, strings.ReplaceAll(template, "NAME", name))
		}
		f := proxyWith(to("/", "cluster: web"), clusters...)
		f["e.yaml"] += "node: {id: a, cluster: a}\n"
		maps.Copy(f, committed)
		return f
	}
	web := response("endpoint.v3.ClusterLoadAssignment", assignmentOf("web", group("", "1")))
	checkVerdicts(t, []verdictCase{
		{"none is committed", with(nil, "web", "api"), with(nil, "web", "cart"), "review missing-file"},
		{"one is committed", with(fileSet{"web.yaml": web}, "web", "api"), with(fileSet{"web.yaml": web}, "web", "api", "cart"), "fail missing-file"},
		{"copied path", with(nil, "web"), with(nil, "web", "cart").edited("cart.yaml", "web.yaml"), "fail missing-file"},
		{"the new one is misnamed", with(nil, "web"), with(fileSet{"cart.yml": hostsFile("cart", "2")}, "web", "cart"), "fail missing-file"},
		{"one has another name", with(fileSet{"eds.yaml": web}, "web"), with(fileSet{"eds.yaml": web}, "web", "cart"), "fail missing-file"},
	})
}

func TestOneMoreGeneratedRouteFile(t *testing.T) {
	t.Parallel()
	const listener = `
  - name: in-PORT
    address: {socket_address: {address: 0.0.0.0, port_value: PORT}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          rds: {route_config_name: routes-PORT, config_source: {path_config_source: {path: /etc/envoy/PORT.yaml}}}`
	one := fileSet{"e.yaml": "node: {id: a, cluster: a}\nstatic_resources:\n  listeners:" + listener}.edited("PORT", "80")
	two := fileSet{"e.yaml": one["e.yaml"] + listener}.edited("PORT", "81")
	for want, after := range map[result.Level]fileSet{result.Review: two, result.Fail: one.edited("80.yaml", "8.yaml")} {
		if r := reasonOf(t, compareFiles(t, one, after), result.ReasonMissingFile); r.Level != want {
			t.Errorf("got %+v, want %s", r, want)
		}
	}
}

// gRPC ignores treat_missing_header_as_empty.
func TestConditionWidensOnlyForEnvoy(t *testing.T) {
	t.Parallel()
	before := fileSet{"rds.yaml": response("route.v3.RouteConfiguration", `{name: main, virtual_hosts: [{name: all, domains: ["*"], routes: [
    {match: {prefix: /, headers: [{name: x-a, present_match: false}]}, route: {cluster: web}}]}]}`)}
	after := before.edited("present_match: false", "string_match: {exact: a}, invert_match: true, treat_missing_header_as_empty: true")
	for client, want := range map[diag.Client]result.Level{diag.Envoy: result.Pass, diag.GRPC: result.Fail} {
		v := gate.Judge(compareFiles(t, before, after, func(in *invocation) { in.Profile = profileFor(client) }), gate.Policy{Mode: gate.Harm})
		if v.Level != want {
			t.Errorf("%s: got %q, want %s", client, summarized(v), want)
		}
	}
}
