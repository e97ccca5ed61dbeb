package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestNewWarnings(t *testing.T) {
	t.Parallel()
	routes := func(prefixes ...string) fileSet {
		text := ""
		for _, prefix := range prefixes {
			text += "\n            " + to(prefix, "cluster: web")
		}
		return proxyWith(text, cluster("web", "", group("", "1")))
	}
	const weight = ", load_balancing_weight: 1"
	const weighted = "common_lb_config: {locality_weighted_lb_config: {}}"
	zones := func(settings, second string) fileSet {
		return withEDS(to("/", "cluster: web"), settings, group(zoneA+weight, "1"), group(zoneB+second, "2"))
	}
	withThirdZone := func(third string) fileSet {
		return withEDS(to("/", "cluster: web"), weighted, group(zoneA+weight, "1"), group(zoneB, "2"), group("locality: {zone: c}"+third, "3"))
	}
	ignored := routes("/", "/a").edited("{match: {prefix: /a}", "# edsctl:ignore route-shadowed\n            {match: {prefix: /a}")
	checkLoadVerdicts(t, []verdictCase{
		{"shadowed route", routes("/"), routes("/", "/a"), "review route-shadowed"},
		{"old warning moves down", routes("/", "/a"), routes("/b", "/", "/a"), "pass"},
		{"one warning in place of another", routes("/", "/a"), routes("/a", "/", "/b"), "review route-shadowed"},
		{"repair", routes("/", "/a"), routes("/a", "/"), "pass"},
		{"renamed file", routes("/", "/a"), fileSet{"f.yaml": routes("/b", "/", "/a")["e.yaml"]}, "pass"},
		{"new file", fileSet{}, routes("/", "/a"), "review route-shadowed"},
		{"ignore comment", routes("/"), ignored, "pass"},
		{"spelling", routes("/"), routes("/").edited(`domains: ["*"]`, `domains: "*"`), "pass"},
		{"weight lost", zones(weighted, weight), zones(weighted, ""), "review locality-weight-missing x2"},
		{"second weight lost", withThirdZone(weight), withThirdZone(""), "review locality-weight-missing x2"},
		{"warning in an unchanged file", zones("", ""), zones(weighted, ""), "review locality-weight-missing x2"},
	})
	checkVerdict(t, "--max-shift alone does not stop", compareFiles(t, routes("/"), routes("/", "/a")), "review route-shadowed")
	for _, level := range []diag.Severity{diag.Off, diag.Info} {
		lowered := func(in *invocation) {
			in.Profile.Validation.RuleLevels = map[string]diag.Severity{"route-shadowed": level}
		}
		checkVerdict(t, "level "+level.String(), compareFiles(t, routes("/"), routes("/", "/a"), lowered), "pass")
	}
}

func TestWarningHasTheWordsAndPlaceOfValidate(t *testing.T) {
	t.Parallel()
	after := webOf("", "1", "2", "2")
	side := directoryWith(t, profileFor(diag.Envoy), after)
	checked, err := side.Workspace.Validate(t.Context(), []string{side.Files[0].Name, side.Files[1].Name})
	must(t, err)
	reason := reasonOf(t, compareFiles(t, webOf("", "1", "2"), after), "duplicate-endpoint")
	for _, f := range checked.Findings {
		if f.Rule == reason.Kind && strings.Contains(reason.Message, f.Message) && reason.Line == f.Span.Start.Line {
			return
		}
	}
	t.Errorf("%+v matches none of %+v", reason, checked.Findings)
}

func TestFilterWithAnUnknownCluster(t *testing.T) {
	t.Parallel()
	calling := func(name string, clusters ...string) fileSet {
		filter := `{name: authz, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz, ` +
			`http_service: {server_uri: {uri: "http://auth", timeout: 1s, cluster: ` + name + "}}}}, "
		clusters = append(clusters, cluster("web", "", group("", "1")))
		return proxyWith(to("/", "cluster: web"), clusters...).edited("http_filters: [", "http_filters: ["+filter)
	}
	auth := cluster("auth", "", group("", "2"))
	reason := reasonOf(t, compareFiles(t, calling("auth", auth), calling("typo", auth)), result.ReasonUnknownCluster)
	if reason.Accept != "unknown-cluster:typo" || len(reason.Related) != 1 {
		t.Errorf("got %+v, want unknown-cluster:typo with the changed setting below it", reason)
	}
	checkVerdict(t, "cluster removed", compareFiles(t, calling("auth", auth), calling("auth")), "fail removed")
}

func TestBreakerOfZero(t *testing.T) {
	t.Parallel()
	const (
		closed = "circuit_breakers: {thresholds: [{max_pending_requests: 0}]}"
		fails  = "fail circuit-breaker-zero+circuit_breakers x1"
		review = "review circuit-breaker-zero+circuit_breakers x1"
	)
	with := func(action, settings string) fileSet {
		aggregate := func(name, members string) string {
			return "{name: " + name + `, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config: {` +
				`"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [` + members + "]}}}"
		}
		return proxyWith(to("/", action), cluster("web", settings, group("", "1")), cluster("next", "", group("", "2")),
			aggregate("first", "web, next"), aggregate("last", "next, web"))
	}
	closing := func(name, action, want string) verdictCase {
		return verdictCase{name, with(action, ""), with(action, closed), want}
	}
	web := with("cluster: web", closed)
	checkLoadVerdicts(t, []verdictCase{
		closing("routed", "cluster: web", fails),
		closing("mirrored", "cluster: next, request_mirror_policies: [{cluster: web}]", fails),
		closing("first member", "cluster: first", fails),
		closing("standby member", "cluster: last", review),
		closing("unused", "cluster: next", review),
		closing("weight of zero", "weighted_clusters: {clusters: [{name: web, weight: 0}, {name: next, weight: 1}]}", review),
		closing("another priority", "cluster: web, priority: HIGH", "review circuit_breakers x1"),
		{"connections of HTTP", with("cluster: web", ""), web.edited("max_pending_requests", "max_connections"), "review circuit_breakers x1"},
		{"ignore comment", with("cluster: web", ""), web.edited("\n  clusters:", "\n  # edsctl:ignore circuit-breaker-zero\n  clusters:"), fails},
		{"requests arrive", with("cluster: next", closed), web, "fail circuit-breaker-zero shift"},
		{"mirror promoted", with("cluster: next, request_mirror_policies: [{cluster: web}]", closed), web, "fail circuit-breaker-zero shift route.request_mirror_policies"},
		{"more requests", with("weighted_clusters: {clusters: [{name: web, weight: 1}, {name: next, weight: 1}]}", closed), web, "fail circuit-breaker-zero"},
		{"closed already", web, web.edited("stat_prefix: in", "stat_prefix: edge"), "pass"},
		{"opened", web, with("cluster: web", ""), "pass x1"},
	})
	checkNote(t, "opened", compareFiles(t, web, with("cluster: web", "")), "overflows", false)
}

func TestOldWarningFollowsItsFile(t *testing.T) {
	t.Parallel()
	route, web := to("/", "cluster: web"), hostsFile("web", "1")
	before := proxyWithEDS(route, map[string]string{"web": web, "old": hostsFile("old")})
	after := proxyWithEDS(route, map[string]string{"web": web})
	after["eds/old.yaml"] = before["eds/old.yaml"]

	checkVerdict(t, "cluster removed", compareFiles(t, before, after), "pass")
}
