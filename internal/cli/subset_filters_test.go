package cli

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

func httpFilterOf(config string) string {
	return `{name: f, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.` + config + "}},"
}

func headerToNamespace(namespace string) string {
	return httpFilterOf("header_to_metadata.v3.Config, request_rules: [{header: v, on_header_present: {key: version, metadata_namespace: " + namespace + "}}]")
}

func TestUnrelatedFilterChangesNoExitCode(t *testing.T) {
	filters := []string{
		httpFilterOf(`lua.v3.Lua, default_source_code: {inline_string: "function envoy_on_response(h) end"}`),
		httpFilterOf("wasm.v3.Wasm, config: {vm_config: {runtime: envoy.wasm.runtime.v8, code: {local: {inline_bytes: AGFzbQEAAAA=}}}}"),
		httpFilterOf("ext_proc.v3.ExternalProcessor, grpc_service: {google_grpc: {target_uri: '192.0.2.9:80', stat_prefix: p}}"),
		headerToNamespace("audit"),
	}
	commands := []string{
		"validate new --fail-on warning",
		"simulate new --max-failed 0%",
		"simulate new/eds.yaml --max-failed 30% --failures endpoint",
		"why new",
		"diff old new --gate harm --max-load 2",
		"diff old new --gate strict --name web",
		"edit new shift 192.0.2.1 30% --dry-run",
	}

	seen := map[string]map[int]bool{}
	for _, command := range commands {
		seen[command] = map[int]bool{}
	}
	for seed := range testsample.Count(18, 32) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(uint64(seed), 0))
			site := subsetSite{route: drawOne(rng, toWeb, toV1, toV2, toBoth, mirrorsV2), cluster: drawOne(rng, noFallback, anyEndpoint, defaultV1)}
			hosts := drawOne(rng, "v1 v1", "v2 v2", "v1 v2", "v1 v1 v1 v2 v2")

			want := map[string]int{}
			enterSides(t, site.withHosts("v1 v1 v1 v2"), site.withHosts(hosts))
			for _, command := range commands {
				_, _, code := runMain(t, strings.Fields(command)...)
				want[command] = code
				seen[command][code] = true
			}

			site.filter = filters[seed%len(filters)]
			enterSides(t, site.withHosts("v1 v1 v1 v2"), site.withHosts(hosts))
			for _, command := range commands {
				if stdout, stderr, code := runMain(t, strings.Fields(command)...); code != want[command] {
					t.Errorf("%s exits %d, but %d without the filter\n%+v with %s\n%s%s", command, code, want[command], site, hosts, stdout, stderr)
				}
			}
		})
	}

	for command, codes := range seen {
		if !codes[exit.OK] || !codes[exit.Findings] {
			t.Errorf("%s must both pass and fail, but its exit codes are %v", command, codes)
		}
	}
}

func TestSubsetsThatAFilterChooses(t *testing.T) {
	const note = "a filter may choose subsets.*--metadata-match"
	const partlyToV1 = "weighted_clusters: {clusters: [{name: web, weight: 3, " + matchV1 + "}, {name: web, weight: 1}]}"

	for name, tt := range map[string]struct {
		route, args string
		code        int
		want        string
	}{
		"untraced":            {toWeb, "simulate old --assert untraced==1 --assert unavailable==0", exit.OK, note},
		"partly untraced":     {partlyToV1, "simulate old --max-failed 0% --assert untraced==0.25", exit.OK, note},
		"sampled":             {toWeb, "simulate old --requests 50 -o json", exit.OK, `"unavailable": 0,\s+"untraced": 50`},
		"nothing to check":    {toWeb, "simulate old --max-failed 0% --failures endpoint", exit.Usage, "no request can be traced"},
		"drops":               {toWeb, "simulate old --max-failed 0% --set-drop a=5%", exit.Findings, `\b5% of requests fail`},
		"no host is up":       {toWeb, "simulate old --max-failed 0% --fail all", exit.Findings, "100% of requests fail"},
		"named subset":        {toWeb, "simulate new --max-failed 0% --metadata-match version=v2", exit.Findings, "100% of requests fail"},
		"one request":         {toWeb, "simulate old --route a.example/ --assert untraced==1 --assert unavailable==0", exit.OK, note},
		"no route traced":     {toWeb, "simulate old --routes --max-failed 0%", exit.Usage, "no request can be traced"},
		"part of a route":     {partlyToV1, "simulate old --routes --max-failed 0% --assert untraced==0.25", exit.OK, note},
		"drops of a route":    {toWeb, "simulate old --routes --max-failed 0% --set-drop a=5%", exit.Findings, `\b5% of requests fail`},
		"route without hosts": {toWeb, "simulate old --routes --max-failed 0% --fail all", exit.Findings, "100% of requests fail"},
		"sound split":         {toBoth, "simulate old --max-failed 0%", exit.OK, note},
		"broken split":        {toBoth, "simulate new --max-failed 0%", exit.Findings, "25% of requests fail"},
		"gate":                {toV1, "diff old new --gate strict", exit.Findings, "^REVIEW.*if they select version=v2"},
		"whole on a subset":   {toV1, "diff old new --gate harm --metadata-match version=v2", exit.Findings, "^FAIL"},
		"gate on a subset":    {toV1, "diff old new --gate harm --name web --metadata-match version=v2", exit.Findings, "^FAIL: 1 harmful edit[^;]"},
	} {
		t.Run(name, func(t *testing.T) {
			site := subsetSite{route: tt.route, cluster: noFallback, filter: headerToNamespace("envoy.lb")}
			enterSides(t, site.withHosts("v1 v2"), site.withHosts("v1"))
			expectRun(t, tt.code, tt.want, strings.Fields(tt.args)...)
		})
	}
}

func TestKnownRoutesAreFollowedBesideClusterHeader(t *testing.T) {
	files := subsetSite{route: toBoth, cluster: noFallback}.withHosts("v1 v2")
	files["envoy.yaml"] = strings.Replace(files["envoy.yaml"], "routes: [", "routes: [{match: {prefix: /a}, route: {cluster_header: c}}, ", 1)
	enterSides(t, files, files)
	expectRun(t, exit.OK, "not checked\\s+use --metadata-match", "simulate", "new", "--max-failed", "0%", "--assert", `share("version=v2") == 0.25`)
}
