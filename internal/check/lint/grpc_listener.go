package lint

import (
	"fmt"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleGRPCListenerFilters = "grpc-listener-filters"

// apiListener checks a gRPC client's listener.
func (k configCheck) apiListener(l *listenerv3.ApiListener, at diag.Path) {
	if k.static {
		return
	}

	manager := &hcmv3.HttpConnectionManager{}
	if l.GetApiListener().UnmarshalTo(manager) != nil {
		k.report(problemf(ruleGRPCRouting, at, "api_listener must be an HttpConnectionManager for gRPC"))
		return
	}

	at = at.Field("api_listener")
	k.grpcManager(manager, at)
	k.grpcFilterOrder(manager, at)
}

// grpcFilterOrder checks that a gRPC client can run the HTTP filters, and that the router ends them. Its messages are those of grpc-go.
func (k configCheck) grpcFilterOrder(manager *hcmv3.HttpConnectionManager, at diag.Path) {
	reject := func(at diag.Path, message, says string) {
		k.report(diag.Problem{Rule: ruleGRPCListenerFilters, Path: at, Message: message, GRPC: diag.Override{Message: says}})
	}

	var last *hcmv3.HttpFilter // of those that the client runs
	lastAt := at
	seen := map[string]bool{}
	for i, f := range manager.GetHttpFilters() {
		at := at.Field("http_filters").Index(i)
		switch verdict := route.CheckGRPCFilter(f, k.c.grpc()); {
		case seen[f.GetName()]:
			reject(at, fmt.Sprintf("two filters are named %q", f.GetName()), fmt.Sprintf("duplicate filter name %q", f.GetName()))
			return
		case verdict.Problem != "":
			reject(at, verdict.Problem, verdict.Refusal)
			return
		case verdict.Skipped && !(isGRPCRouter(last) && k.c.grpc().Has(grpclib.RequiresRouterLast)):
		case isGRPCRouter(last):
			reject(at, fmt.Sprintf("filter %q follows the router", f.GetName()),
				fmt.Sprintf("http filter %q is a terminal filter but it is not last in the filter chain", last.GetName()))
			return
		default:
			last, lastAt = f, at
		}
		seen[f.GetName()] = true
	}

	const noRouter = "the API listener has no router filter"
	switch {
	case last == nil:
		reject(at, noRouter, "http filters list is empty")
	case !isGRPCRouter(last):
		reject(lastAt, noRouter, fmt.Sprintf("http filter %q is not a terminal filter", last.GetName()))
	}
}

func isGRPCRouter(f *hcmv3.HttpFilter) bool {
	return f.GetTypedConfig().MessageName() == "envoy.extensions.filters.http.router.v3.Router"
}
