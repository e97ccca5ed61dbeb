package diagnose_test

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

// apiListener returns a listener whose only virtual host with a working route has the given domain.
func apiListener(name, domain string) string {
	router := "{name: router, typed_config: " + typed("extensions.filters.http.router.v3.Router") + "}"
	manager := typed("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "http_filters: "+list(router),
		"route_config: {virtual_hosts: "+list(
			"{name: own, domains: ['"+domain+"'], routes: "+list(routeTo("/Cart/", "web"))+"}",
			"{name: envoy, domains: [www], routes: [{match: {prefix: /}, direct_response: {status: 200}}]}")+"}")
	return typed("config.listener.v3.Listener", "name: '"+name+"'", "api_listener: {api_listener: "+manager+"}")
}

func TestTargetIsTheDefaultHost(t *testing.T) {
	lds := func(listeners ...string) files { return files{"lds.yaml": "resources: " + list(listeners...)} }
	matching := apiListener("shop:50051", "shop:50051")
	portless := apiListener("shop:50051", "shop")
	both := lds(matching, apiListener("cart", "cart"))
	reached := []string{"the endpoints of web"}
	scenarios := []scenario{
		{name: "matching", files: lds(matching), gaps: reached},
		{name: "wildcard", files: lds(apiListener("shop:50051", "shop:*")), gaps: reached},
		{name: "no port", files: lds(portless), causes: []string{"requests_fail no-route shop:50051 | no virtual host matches shop:50051 | !Envoy"}},
		{name: "another authority", files: lds(portless), route: "shop/Cart/Get", gaps: reached},
		{name: "path", files: lds(matching), route: "/Cart/Get", gaps: reached},
		{name: "other path", files: lds(matching), route: "/shop.Cart/Get", causes: []string{"requests_fail no-route shop:50051 | virtual host own"}},
		{name: "two targets", files: both, route: "/Cart/Get", err: "several listeners", usage: true},
		{name: "chosen target", files: both, route: "/Cart/Get", listener: "cart", gaps: reached},
		{name: "template", files: lds(apiListener("grpc/client/shop", "shop")), route: "/Cart/Get", err: "the host is missing", usage: true},
	}
	for i := range scenarios {
		scenarios[i].clients = []diag.Client{diag.GRPC}
	}
	forEnvoy := scenario{name: "judged for Envoy", files: lds(portless), gaps: reached}
	runScenarios(t, append(scenarios, forEnvoy))
}

func TestResolverErrorsInLogs(t *testing.T) {
	const (
		warning  = "2026/01/02 03:04:05 WARNING: "
		node     = "[xDS node id: n]: "
		resolver = warning + "[core] [Channel #6] ccResolverWrapper: reporting error to cc: " + node + "rpc error: code = Unavailable desc = "
		removed  = node + `xds: resource "shop" of type "ListenerResource" has been removed` + "\n"
	)
	with := func(name, log, cause string) scenario {
		return scenario{name: name, files: files{"client.log": log}, causes: []string{cause}}
	}
	runScenarios(t, []scenario{
		with("virtual host", resolver+node+`could not find VirtualHost for "shop:1"`, `requests_fail no-route shop:1 | target "shop:1"`),
		with("grpc-java", "WARNING: [xds-resolver<3>] Failed to find virtual host matching hostname: shop:1", `requests_fail no-route shop:1`),
		with("socket listener", resolver+node+`client-side listener resource "shop" does not contain API listener configuration`,
			`requests_fail no-listener shop | "shop" has no api_listener`),
		with("other error", resolver+"listener resource error: "+removed, "requests_fail not-received | has been removed"),
		with("application", "2026/01/02 03:04:05 checkout: rpc error: code = Unavailable desc = "+removed, "requests_fail not-received | has been removed"),
		with("balancer", warning+"[pick-first-lb] Received error from the name resolver: "+node+"no router", "requests_fail not-received | no router"),
		with("no node id", warning+"[core] name resolver error: xds: watcher timeout", "requests_fail not-received | watcher timeout"),
		with("earlier release", warning+`[xds] [xds-resolver 0x1] No matching virtual host found for "shop:1"`, "requests_fail no-route shop:1"),
		{name: "ambient error", files: files{"client.log": warning + "[xds] Listener resource ambient error: " + removed}},
		with("repeated error", warning+`[xds] Received resource error for Listener resource "shop": `+removed+resolver+removed,
			"requests_fail not-received LDS"),
	})
}
