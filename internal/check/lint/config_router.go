package lint

import (
	"fmt"
	"slices"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleRouterMissing = "router-missing"

// nonTerminalFilters are common HTTP filters that cannot end a chain. Some others can take the router's place.
var nonTerminalFilters = []string{
	"buffer", "compressor", "cors", "ext_authz", "ext_proc", "fault", "grpc_json_transcoder", "grpc_stats", "grpc_web",
	"health_check", "jwt_authn", "local_ratelimit", "lua", "ratelimit", "rbac",
}

// router reports a connection manager that has no filter to send requests upstream.
func (k configCheck) router(m *hcmv3.HttpConnectionManager, at diag.Path) {
	filters := m.GetHttpFilters()
	if len(filters) == 0 {
		if route.AnswersNothing(m) {
			k.isNeeded = always
			k.reportFailures(problemf(ruleRouterMissing, at.Field("http_filters"), "the connection manager has no http_filters, so no request is answered"))
		}
		return
	}
	isTerminal := func(f *hcmv3.HttpFilter) bool { return terminalFilters[f.GetTypedConfig().MessageName()] != "" }
	last := filters[len(filters)-1]
	config := last.GetTypedConfig().MessageName()
	kind := string(config.Parent().Parent().Name())
	if filterKind(string(config)) == "http filter" && slices.Contains(nonTerminalFilters, kind) && !slices.ContainsFunc(filters, isTerminal) {
		k.reject(problemf(ruleRouterMissing, at.Field("http_filters").Index(len(filters)-1), "the http_filters end with %q instead of the router", last.GetName()),
			fmt.Sprintf("Error: non-terminal filter named %s of type envoy.filters.http.%s is the last filter in a http filter chain.", last.GetName(), kind))
	}
}
