package lint

import (
	"cmp"
	"fmt"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleGRPCListenerFilters = "grpc-listener-filters"

// apiListener checks a gRPC client's listener. The messages about the order of its filters are those of grpc-go.
func (k configCheck) apiListener(l *listenerv3.ApiListener, at diag.Path) {
	manager := &hcmv3.HttpConnectionManager{}
	if k.static || l.GetApiListener().UnmarshalTo(manager) != nil {
		return
	}
	reject := func(at diag.Path, message, says string) {
		k.report(diag.Problem{Rule: ruleGRPCListenerFilters, Path: at, Message: message, GRPC: diag.Override{Message: says}})
	}
	at = at.Field("api_listener")
	k.grpcManager(manager, at)
	routed := ""
	for i, f := range manager.GetHttpFilters() {
		isRouter := f.GetTypedConfig().MessageName() == "envoy.extensions.filters.http.router.v3.Router"
		isLast := i == len(manager.GetHttpFilters())-1
		refusal := k.c.grpcFilterRefusal(f)
		switch {
		case f.GetTypedConfig().MessageName().Name() == "TypedStruct":
			return // it may hold the router
		case f.GetIsOptional() && !isRouter: // the client skips it if it lacks the filter
		case refusal != "":
			reject(at.Field("http_filters").Index(i), fmt.Sprintf("grpc-go has no client filter for %q, which is not marked is_optional", f.GetName()), refusal)
			return
		case routed != "":
			reject(at.Field("http_filters").Index(i), fmt.Sprintf("filter %q follows the router", f.GetName()),
				fmt.Sprintf("http filter %q is a terminal filter but it is not last in the filter chain", routed))
			return
		case isRouter:
			routed = cmp.Or(f.GetName(), "router")
		case isLast:
			reject(at.Field("http_filters").Index(i), "the API listener has no router filter",
				fmt.Sprintf("http filter %q is not a terminal filter", f.GetName()))
			return
		}
	}
	if routed == "" {
		reject(at, "the API listener has no router filter", "http filters list is empty")
	}
}

// grpcFilterRefusal returns grpc-go's error for a required filter that its clients lack, or "".
func (c *Context) grpcFilterRefusal(f *hcmv3.HttpFilter) string {
	switch f.GetTypedConfig().MessageName() {
	case "envoy.extensions.filters.http.router.v3.Router", "envoy.extensions.filters.http.fault.v3.HTTPFault":
		return ""
	case "envoy.extensions.filters.http.rbac.v3.RBAC":
		return fmt.Sprintf("HTTP filter %q not supported client-side", f.GetName())
	case "envoy.extensions.filters.http.ext_proc.v3.ExternalProcessor":
		if c.grpcSwitch("GRPC_EXPERIMENTAL_XDS_EXT_PROC_ON_CLIENT") {
			return ""
		}
	}
	return fmt.Sprintf("no filter implementation found for %q", f.GetTypedConfig().GetTypeUrl())
}
