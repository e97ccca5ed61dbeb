package cli

import (
	"slices"
	"strings"
	"testing"
)

func TestVerdictsOnServedRoutes(t *testing.T) {
	t.Parallel()
	bases := map[string]resourceSet{"grpc": shopResources(apiListener), "envoy": shopResources(socketListener)}
	grpc, envoy := bases["grpc"], bases["envoy"]
	reply := func(match string) resourceSet {
		return grpc.with("routes: [", "routes: [{match: {"+match+"}, direct_response: {status: 200}}, ")
	}
	const cors = "typed_config: {" + extensions + "filters.http.cors.v3.Cors}}, " + routerFilter
	const policy = "{" + extensions + "filters.http.cors.v3.CorsPolicy}"
	const optional = `{"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, is_optional: true, config: ` + policy + "}"
	const disabled = `{"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, disabled: true}`
	overrideWithWeight := func(weight string) resourceSet {
		second := "{name: web, weight: " + weight + ", typed_per_filter_config: {cors: " + policy + "}}"
		return grpc.with("cluster: web", "weighted_clusters: {clusters: [{name: web, weight: 1}, "+second+"]}")
	}
	aggregateOf := func(members string) resourceSet {
		return grpc.with("cluster: web", "cluster: all").plus("cds name: all, cluster_type: {name: envoy.clusters.aggregate, typed_config: {" +
			extensions + "clusters.aggregate.v3.ClusterConfig, clusters: [" + members + "]}}")
	}
	for _, c := range []struct {
		name, client string
		served       resourceSet
		why, gate    int
		says         string
	}{
		{"health path", "grpc-go", reply("path: /healthz"), 0, 0, "no cause found"},
		{"health prefix", "grpc-go", reply("prefix: /healthz"), 0, 0, "none of your gRPC methods matches"},
		{"reply to a method", "grpc", reply("path: /shop.Cart/Add"), 1, 1, "does not forward"},
		{"reply to everything", "grpc", reply("prefix: /"), 1, 1, "does not forward"},
		{"only a skipped route", "grpc", grpc.with("cluster: web", "cluster_header: x-cluster"), 1, 1, "skips routes with cluster_header"},
		{"RDS from a file", "grpc", grpc.with("config_source: {ads: {}", "config_source: {path_config_source: {path: /rds.yaml}"), 1, 1, "must be ads or self"},
		{"zero retries in a virtual host", "grpc", grpc.with("domains", "retry_policy: {num_retries: 0}, domains"), 1, 1, "num_retries: 0"},
		{"required filter", "grpc", grpc.with(routerFilter, "{name: cors, "+cors), 1, 1, `no client filter for "cors"`},
		{"optional filter", "grpc", grpc.with(routerFilter, "{name: cors, is_optional: true, "+cors), 0, 0, "no cause found"},
		{"required override", "grpc", grpc.with("domains", "typed_per_filter_config: {cors: "+policy+"}, domains"), 1, 1, "CorsPolicy"},
		{"optional override", "grpc", grpc.with("domains", "typed_per_filter_config: {cors: "+optional+"}, domains"), 0, 0, "no cause found"},
		{"override in a weighted cluster", "grpc", overrideWithWeight("1"), 1, 1, "CorsPolicy"},
		{"override without weight", "grpc", overrideWithWeight("0"), 0, 0, "no cause found"},
		{"override that only disables", "grpc", grpc.with("domains", "typed_per_filter_config: {cors: "+disabled+"}, domains"), 1, 1, "neither config"},
		{"repeated filter name", "grpc", grpc.with(routerFilter, routerFilter+", "+routerFilter), 1, 1, "two filters are named"},
		{"filter without a name", "grpc", grpc.with("name: router, ", ""), 1, 1, "has no name"},
		{"no leading slash", "grpc", grpc.with("prefix: /}", "prefix: shop.Cart/}"), 1, 1, `begins with "/"`},
		{"standby", "grpc", grpc.with("{zone: b}", "{zone: b}, priority: 1"), 0, 0, "no cause found"},
		{"aggregate", "grpc", aggregateOf("web"), 0, 0, "no cause found"},
		{"aggregate of itself", "grpc", aggregateOf("all"), 1, 1, "no leaf clusters"},
		{"aggregate with a missing member", "grpc", aggregateOf("web, spare"), 1, 1, "member spare does not exist"},
		{"possibly static cluster", "envoy", envoy.with("cluster: web", splitRoute), 1, 0, "the bootstrap defines next"},
		{"removed cluster", "envoy", envoy.without("cds", "eds").plus(edsCluster("other", "192.0.2.9")).with("cluster: web", splitRoute), 1, 1, "FAIL"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			server := []string{c.served.asServer(t, ordinaryADS), "--plaintext", "--client", c.client}
			causes, _, why := runMain(t, append([]string{"why"}, server...)...)
			report, _, gate := runMain(t, append([]string{"diff", "--gate=harm", bases[strings.TrimSuffix(c.client, "-go")].asFiles(t)}, server...)...)
			if why != c.why || gate != c.gate || !strings.Contains(causes+report, c.says) {
				t.Errorf("why exits %d and the gate %d, want %d, %d and %q:\n%s%s", why, gate, c.why, c.gate, c.says, causes, report)
			}
		})
	}
}

func TestGRPCOverridesAgreeAcrossSources(t *testing.T) {
	t.Parallel()
	const extProc = extensions + "filters.http.ext_proc.v3.ExtProcPerRoute, disabled: true"
	const rbac = extensions + "filters.http.rbac.v3.RBACPerRoute"
	const disabled = `"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, disabled: true`
	const inStruct = `"@type": type.googleapis.com/xds.type.v3.TypedStruct, type_url: type.googleapis.com/`
	withExtProc := map[string]string{"GRPC_EXPERIMENTAL_XDS_EXT_PROC_ON_CLIENT": "true"}
	for _, c := range []struct {
		name, override string
		env            map[string]string
		code           int
	}{
		{"ext_proc", extProc, nil, 1},
		{"enabled ext_proc", extProc, withExtProc, 0},
		{"disabled with ext_proc", disabled, withExtProc, 0},
		{"RBAC", rbac + ", rbac: {}", nil, 0},
		{"empty RBAC", rbac, nil, 1},
		{"fault in a TypedStruct", inStruct + "envoy.extensions.filters.http.fault.v3.HTTPFault", nil, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			set := shopResources(apiListener).with("domains", "typed_per_filter_config: {f: {"+c.override+"}}, domains")
			for _, source := range [][]string{{set.asFiles(t)}, {set.asServer(t, ordinaryADS), "--plaintext"}} {
				for _, command := range [][]string{{"validate"}, {"why"}, {"simulate", "--routes"}} {
					args := slices.Concat(command, source, []string{"--client=grpc"})
					if stdout, stderr, code := runMainWithEnv(t, c.env, args...); code != c.code {
						t.Errorf("%q exits %d, want %d:\n%s%s", args, code, c.code, stdout, stderr)
					}
				}
			}
		})
	}
}

func TestSimulateNamesTheLimitsOfGRPCOverrides(t *testing.T) {
	t.Parallel()
	simulate := func(override string, code int, says string) string {
		set := shopResources(apiListener).with("domains", "typed_per_filter_config: {f: {"+extensions+"filters.http."+override+"}}, domains")
		return expectRun(t, code, says, "simulate", "--routes", "--client=grpc", set.asFiles(t))
	}
	const caveat = "the shares assume that gRPC accepts"
	simulate("rbac.v3.RBACPerRoute, rbac: {}", 0, caveat)
	simulate("ext_proc.v3.ExtProcPerRoute, disabled: true", 1, "GRPC_EXPERIMENTAL_XDS_EXT_PROC_ON_CLIENT=true")
	if out := simulate("fault.v3.HTTPFault", 0, "100.00%"); strings.Contains(out, caveat) {
		t.Errorf("a filter that is checked has a caveat:\n%s", out)
	}
}
