//go:build e2e

package e2e

import (
	"fmt"
	"testing"
)

// Whether grpc-go's call succeeds decides what validate, why and simulate must say about a filter or an override.
func TestFiltersUnderGRPC(t *testing.T) {
	const (
		filters = "type.googleapis.com/envoy.extensions.filters.http."
		fault   = "fault.v3.HTTPFault"
		cors    = "cors.v3.CorsPolicy"
		extProc = "ext_proc.v3.ExtProcPerRoute, disabled: true"
	)
	plain := func(kind string) string { return "{'@type': " + filters + kind + "}" }
	inStruct := func(kind string) string {
		return "{'@type': type.googleapis.com/xds.type.v3.TypedStruct, type_url: " + filters + kind + "}"
	}
	wrapped := func(fields string) string {
		return "{'@type': type.googleapis.com/envoy.config.route.v3.FilterConfig, " + fields + "}"
	}
	optional := func(config string) string { return wrapped("is_optional: true, config: " + config) }
	router := "{name: router, typed_config: " + plain("router.v3.Router") + "}"
	filter := func(config string, isOptional bool) string {
		return fmt.Sprintf("{name: f, is_optional: %t, typed_config: %s}", isOptional, config)
	}
	cases := map[string]func(*chain){}
	for name, tt := range map[string]struct {
		filters, override string
		succeeds          bool
	}{
		"fault":                               {filters: filter(plain(fault), false) + ", " + router, succeeds: true},
		"optional RBAC":                       {filters: filter(plain("rbac.v3.RBAC"), true) + ", " + router, succeeds: true},
		"required RBAC":                       {filters: filter(plain("rbac.v3.RBAC"), false) + ", " + router},
		"optional unknown struct":             {filters: filter(inStruct("cors.v3.Cors"), true) + ", " + router, succeeds: true},
		"optional struct without a router":    {filters: filter(inStruct("cors.v3.Cors"), true)},
		"required unknown struct":             {filters: filter(inStruct("cors.v3.Cors"), false) + ", " + router},
		"optional fault in a struct":          {filters: filter(inStruct(fault), true) + ", " + router},
		"router in a struct":                  {filters: filter(inStruct("router.v3.Router"), false)},
		"optional fault after the router":     {filters: router + ", " + filter(plain(fault), true)},
		"optional unknown after the router":   {filters: router + ", " + filter(plain("cors.v3.Cors"), true), succeeds: true},
		"no name":                             {filters: replace(router, "name: router, ", "")},
		"repeated name":                       {filters: filter(plain(fault), false) + ", " + filter(plain(fault), false) + ", " + router},
		"fault override":                      {override: plain(fault), succeeds: true},
		"RBAC override":                       {override: plain("rbac.v3.RBACPerRoute, rbac: {}"), succeeds: true},
		"empty RBAC override":                 {override: plain("rbac.v3.RBACPerRoute")},
		"ext_proc override":                   {override: plain(extProc)},
		"optional ext_proc override":          {override: optional(plain(extProc)), succeeds: true},
		"override in a struct":                {override: inStruct(cors)},
		"optional override in a struct":       {override: optional(inStruct(cors)), succeeds: true},
		"fault override in a struct":          {override: inStruct(fault)},
		"optional override of the wrong type": {override: optional(plain("rbac.v3.RBAC"))},
		"disabled":                            {override: wrapped("disabled: true")},
		"optional and disabled":               {override: wrapped("disabled: true, is_optional: true"), succeeds: true},
	} {
		cases[name] = func(c *chain) {
			if tt.filters != "" {
				c.set(lds, replace(apiListenerNamed(grpcTarget), "http_filters:", "http_filters: ["+tt.filters+"] #"))
			} else {
				c.set(rds, replace(rigRoutes, "route: {", "typed_per_filter_config: {f: "+tt.override+"}, route: {"))
			}
			c.runGRPC(tt.succeeds)
			code := 1
			if tt.succeeds {
				code = 0
			}
			server := []string{c.url(), "--plaintext", "--node-id=rig", "--client=grpc-go", "--cluster-wait=10s"}
			for _, command := range [][]string{{"validate"}, {"why"}, {"simulate", "--route", grpcTarget + "/shop.Cart/Get"}} {
				edsctl(c.t, append(command, server...)...).want(c.t, code)
			}
		}
	}
	runChains(t, newGRPCChain, cases)
}
