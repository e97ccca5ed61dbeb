package cli

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

const outageBootstrap = `
node: {id: edge-1, cluster: edge}
static_resources:
  listeners:
  - name: in
    address: {socket_address: {address: 127.0.0.1, port_value: 8000}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          http_filters: [%s {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config:
            virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {%s}}]}]
  clusters:
  - name: web
    type: EDS
    eds_cluster_config: {eds_config: {path_config_source: {path: ./eds.yaml}}}
    %s
`

const spareCluster = `
  - name: spare
    load_assignment:
      cluster_name: spare
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 198.51.100.1, port_value: 80}}}}]}]
`

const aggregateCluster = `
  - name: front
    lb_policy: CLUSTER_PROVIDED
    cluster_type:
      name: envoy.clusters.aggregate
      typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [%s]}
`

const tcpProxyToV2 = `tcp_proxy.v3.TcpProxy
          stat_prefix: in
          cluster: web
          ` + matchV2 + `
  clusters:`

const (
	matchV1 = "metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}"
	matchV2 = "metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}"

	toWeb     = "cluster: web"
	toV1      = "cluster: web, " + matchV1
	toV2      = "cluster: web, " + matchV2
	toBoth    = "weighted_clusters: {clusters: [{name: web, weight: 3, " + matchV1 + "}, {name: web, weight: 1, " + matchV2 + "}]}"
	toSpare   = "weighted_clusters: {clusters: [{name: spare, weight: 1}, {name: web, weight: 0, " + matchV2 + "}]}"
	mirrorsV2 = "cluster: spare, request_mirror_policies: [{cluster: web}], " + matchV2

	noFallback  = "lb_subset_config: {subset_selectors: [{keys: [version]}]}"
	anyEndpoint = "lb_subset_config: {subset_selectors: [{keys: [version]}], fallback_policy: ANY_ENDPOINT}"
	defaultV1   = "lb_subset_config: {subset_selectors: [{keys: [version]}], fallback_policy: DEFAULT_SUBSET, default_subset: {version: v1}}"

	luaFilter = `{name: lua, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua}},`
)

// subsetSite is a proxy with one route, and the settings of its cluster "web". twin may name a second cluster of that assignment.
type subsetSite struct{ route, cluster, filter, twin string }

// withHosts returns the files of the site, with a host for each of the versions.
func (s subsetSite) withHosts(versions string) repository {
	const host = `
    - endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}
      metadata: {filter_metadata: {envoy.lb: {version: %s}}}`
	var hosts strings.Builder
	for i, version := range strings.Fields(versions) {
		fmt.Fprintf(&hosts, host, i+1, version)
	}

	const assignment = `
resources:
- "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  cluster_name: web
  endpoints:
  - lb_endpoints:`
	bootstrap := fmt.Sprintf(outageBootstrap, s.filter, s.route, s.cluster)
	if strings.Contains(s.route, "spare") {
		bootstrap += spareCluster
	}
	if s.twin != "" {
		bootstrap = withTwin(bootstrap, s.twin)
	}
	return repository{"envoy.yaml": bootstrap, "eds.yaml": assignment + hosts.String()}
}

// overTCP replaces the routes of a site with a TCP proxy.
func overTCP(files repository) repository {
	bootstrap := regexp.MustCompile(`(?s)http_connection_manager.*\n  clusters:`).ReplaceAllString(files["envoy.yaml"], tcpProxyToV2)
	return repository{"envoy.yaml": bootstrap, "eds.yaml": files["eds.yaml"]}
}

// enterSides changes to a directory with old, new, and lone, which has only the new assignment.
func enterSides(t *testing.T, before, after repository) {
	t.Helper()
	dir := t.TempDir()
	before.write(t, filepath.Join(dir, "old"))
	after.write(t, filepath.Join(dir, "new"))
	repository{"eds.yaml": after["eds.yaml"]}.write(t, filepath.Join(dir, "lone"))
	t.Chdir(dir)
}

func TestNoFormOfTheGatePassesAnOutage(t *testing.T) {
	forms := []string{"old new", "old/envoy.yaml new/envoy.yaml", "old/eds.yaml new/eds.yaml", "old lone/eds.yaml"}
	gitForms := []string{"--base HEAD", "--base HEAD eds.yaml"}
	lacksSpare := []string{"old lone/eds.yaml", "old lone/eds.yaml --scope assignments"} // that cluster looks removed

	for name, site := range map[string]struct {
		subsetSite
		outage   string   // the hosts that are left
		reviewed []string // the arguments with which a new host gets a review
	}{
		"plain":          {subsetSite{route: toWeb}, "", nil},
		"no fallback":    {subsetSite{route: toBoth, cluster: noFallback}, "", nil},
		"any endpoint":   {subsetSite{route: toBoth, cluster: anyEndpoint}, "", nil},
		"default subset": {subsetSite{route: toV2, cluster: defaultV1}, "", nil},
		"mirror":         {subsetSite{route: mirrorsV2, cluster: noFallback}, "", lacksSpare},
		"filter":         {subsetSite{route: toWeb, cluster: noFallback, filter: luaFilter}, "", nil},
		"twin first":     {subsetSite{route: toBoth, cluster: noFallback, twin: "api"}, "v1", nil},
		"twin last":      {subsetSite{route: toBoth, cluster: noFallback, twin: "www"}, "v1", nil},
	} {
		for change, hosts := range map[string]string{"outage": site.outage, "added host": "v1 v2 v2"} {
			t.Run(name+"/"+change, func(t *testing.T) {
				expect := func(form string) {
					args := strings.Fields("diff --gate harm " + form)
					switch {
					case hosts == site.outage:
						expectRun(t, exit.Findings, "^FAIL.* --accept failures:", args...)
					case slices.Contains(site.reviewed, form):
						expectRun(t, exit.OK, "^REVIEW", args...)
					default:
						expectRun(t, exit.OK, "^PASS", args...)
					}
				}
				ask := func(forms []string) {
					for _, form := range forms {
						narrowed := []string{form, form + " --name web", form + " --scope assignments"}
						for _, args := range testsample.Of(narrowed, 1, 0, func(args string) string { return name + change + args }) {
							expect(args)
						}
					}
				}
				before, after := site.withHosts("v1 v2"), site.withHosts(hosts)

				enterSides(t, before, after)
				ask(forms)

				if _, err := exec.LookPath("git"); err == nil {
					enterCheckout(t, before, after)
					ask(gitForms)
				}
			})
		}
	}
}

func TestGateJudgesUncomparedRoutesOnTheCluster(t *testing.T) {
	const lone, named = "old lone/eds.yaml --gate strict", "old new --name web --gate strict"
	const scoped = "old new --scope assignments --gate harm"
	split := subsetSite{route: toBoth, cluster: noFallback}
	stable := subsetSite{route: toV1, cluster: noFallback}
	fallsBack := subsetSite{route: toBoth, cluster: defaultV1}
	idle := subsetSite{route: toSpare, cluster: noFallback}
	mirrored := subsetSite{route: mirrorsV2, cluster: noFallback}
	filtered := subsetSite{route: toBoth, cluster: noFallback, filter: luaFilter}
	unrouted := subsetSite{route: toWeb, cluster: noFallback, filter: luaFilter}

	dropping := unrouted.withHosts("v1 v2 v2")
	dropping["eds.yaml"] += "\n  policy: {drop_overloads: [{category: shed, drop_percentage: {numerator: 10}}]}"

	otherPath := split.withHosts("v1 V2")
	otherPath["envoy.yaml"] = strings.Replace(otherPath["envoy.yaml"], "prefix: /", "prefix: ''", 1)

	behind := func(members, hosts string) repository {
		files := subsetSite{route: "cluster: front, " + matchV2, cluster: noFallback}.withHosts(hosts)
		files["envoy.yaml"] += spareCluster + fmt.Sprintf(aggregateCluster, members)
		return files
	}
	partly := func(hosts string) repository {
		files := split.withHosts(hosts)
		files["envoy.yaml"] = strings.Replace(files["envoy.yaml"], "web, weight: 1", "front, weight: 1", 1)
		files["envoy.yaml"] += spareCluster + fmt.Sprintf(aggregateCluster, "spare, web")
		return files
	}
	withFraction := func(percent int, hosts string) repository {
		canary := fmt.Sprintf("routes: [{match: {prefix: /c, runtime_fraction: {default_value: {numerator: %d}}}, route: {%s}}, ", percent, toV2)
		files := stable.withHosts(hosts)
		files["envoy.yaml"] = strings.Replace(files["envoy.yaml"], "routes: [", canary, 1)
		return files
	}

	for name, tt := range map[string]struct {
		before, after repository
		args          string
		code          int
		want          string
	}{
		"emptied":               {split.withHosts("v1 v2"), split.withHosts("v1"), lone, 1, `^FAIL.* 0% -> 25%, on route in > all > routes\[0\]`},
		"approved":              {split.withHosts("v1 v2"), split.withHosts("v1"), lone + " --accept failures:web", 0, "^PASS"},
		"approved by its route": {split.withHosts("v1 v2"), split.withHosts("v1"), "old new --gate harm --accept failures:in/*", 0, "approved"},
		"empty already":         {split.withHosts("v1"), split.withHosts("v1 v1"), lone, 0, "^PASS"},
		"retired":               {split.withHosts("v1 v2"), stable.withHosts("v1"), named, 1, "^REVIEW.* gets the hosts before"},
		"mislabelled canary":    {stable.withHosts("v1"), split.withHosts("v1 V2"), named, 1, "^FAIL.* 0% -> 25%"},
		"new route":             {stable.withHosts("v1"), otherPath, named, 1, "^FAIL.* 0% -> 25%"},
		"first member":          {behind("web, spare", "v1 v2"), behind("web, spare", "v1"), named, 1, "^FAIL.* 0% -> 100%"},
		"standby member":        {behind("spare, web", "v1 v2"), behind("spare, web", "v1"), named, 0, "^PASS"},
		"member fails over":     {behind("web, spare", "v1 v2"), behind("web, spare", ""), named, 1, "^REVIEW.* other members"},
		"new aggregate":         {subsetSite{route: toV2, cluster: noFallback}.withHosts("v1 v2"), behind("web", "v1"), named, 1, "^FAIL.* 0% -> 100%"},
		"standby for a part":    {partly("v1 v2"), partly("v1"), named, 0, "^PASS"},
		"rival of a fraction":   {withFraction(5, "v1 v2"), withFraction(100, "v2 v2"), scoped, 1, `^FAIL.* on route in > all > routes\[1\]`},
		"only member":           {behind("web", "v1 v2"), behind("web", ""), named, 1, "^FAIL"},
		"TCP":                   {overTCP(split.withHosts("v1 v2")), overTCP(split.withHosts("v1")), lone, 1, "^FAIL"},
		"TCP ignores drops":     {overTCP(split.withHosts("v1 v2")), overTCP(dropping), lone, 0, "^PASS"},
		"idle":                  {idle.withHosts("v1 v2"), idle.withHosts(""), named, 0, "^PASS"},
		"mirrored":              {mirrored.withHosts("v1 v2"), mirrored.withHosts("v1"), "old new --gate harm", 1, `^FAIL.*\(mirrored\)`},
		"behind a filter":       {filtered.withHosts("v1 v2"), filtered.withHosts("v1"), lone, 1, "^REVIEW.* unless a filter"},
		"no known route":        {unrouted.withHosts("v1 v2"), unrouted.withHosts("v1"), named, 1, "^REVIEW.* if they select version=v2"},
		"drops":                 {unrouted.withHosts("v1 v2"), dropping, named, 1, "^FAIL.* dropped: 0% -> 10%"},
		"load":                  {split.withHosts("v1 v2 v2"), split.withHosts("v1 v2"), lone + " --max-load 1.5", 1, "^FAIL.* --accept load:web"},
		"starts falling back":   {fallsBack.withHosts("v1 v2"), fallsBack.withHosts("v1"), lone, 1, "^REVIEW.* version=v2 now fall back"},
		"stops falling back":    {fallsBack.withHosts("v1"), fallsBack.withHosts("v1 v2"), lone, 1, "^REVIEW.* version=v2 no longer fall back"},
		"fallback over a limit": {fallsBack.withHosts("v1 v2"), fallsBack.withHosts("v1"), "old lone/eds.yaml --max-shift 24%", 1, "^REVIEW"},
		"fallback within it":    {fallsBack.withHosts("v1 v2"), fallsBack.withHosts("v1"), "old lone/eds.yaml --max-shift 100%", 0, "^PASS"},
	} {
		t.Run(name, func(t *testing.T) {
			enterSides(t, tt.before, tt.after)
			expectRun(t, tt.code, tt.want, strings.Fields("diff "+tt.args)...)
		})
	}
}

func TestMirrorsOfAClusterReplaceThoseOfItsRoutes(t *testing.T) {
	const ownMirror = `    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http_protocol_options: {}}
        request_mirror_policies: [{cluster: web}]
`
	site := subsetSite{route: "cluster: spare, request_mirror_policies: [{cluster: spare}], " + matchV2, cluster: noFallback}
	before, after := site.withHosts("v1 v2"), site.withHosts("v1")
	before["envoy.yaml"] += ownMirror
	after["envoy.yaml"] += ownMirror
	enterSides(t, before, after)

	if screen := expectRun(t, exit.OK, "mirrored to web", "simulate", "old", "--route", "/"); strings.Contains(screen, "mirrored to spare") {
		t.Errorf("the route's mirror still applies:\n%s", screen)
	}
	expectRun(t, exit.Findings, `^FAIL.*\(mirrored\)`, "diff", "old", "new", "--gate", "harm")
}
