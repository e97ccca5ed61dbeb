package fieldclass

import (
	"fmt"
	"testing"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

const (
	httpType     = `"@type": type.googleapis.com/envoy.extensions.filters.http.`
	unrelatedLua = httpType + `lua.v3.Lua, default_source_code: {inline_string: "function envoy_on_request(h) end -- we require no load"}`
)

func managerMayChoose(t *testing.T, manager string) bool {
	t.Helper()
	text, err := yaml.YAMLToJSON([]byte(manager))
	if err != nil {
		t.Fatal(err)
	}
	var m hcmv3.HttpConnectionManager
	if err := (protojson.UnmarshalOptions{Resolver: envoyapi.Types}).Unmarshal(text, &m); err != nil {
		t.Fatal(err)
	}
	return MayChooseSubset(nil, &m, m.GetRouteConfig())
}

func TestMayChooseSubset(t *testing.T) {
	t.Parallel()
	const typedStruct = `"@type": type.googleapis.com/xds.type.v3.TypedStruct, type_url: type.googleapis.com/`
	for want, configs := range map[bool][]string{
		false: {
			unrelatedLua,
			httpType + `lua.v3.Lua, inline_code: "function envoy_on_response(h) end"`,
			typedStruct + `envoy.extensions.filters.http.lua.v3.Lua, value: {inline_code: "function envoy_on_response(h) end"}`,
			httpType + `wasm.v3.Wasm, config: {name: envoy.lb}`,
			httpType + `ext_proc.v3.ExternalProcessor`,
			httpType + `set_metadata.v3.Config, metadata: [{metadata_namespace: envoy_lb}]`,
			httpType + `ext_authz.v3.ExtAuthz, metadata_context_namespaces: [envoy.lb]`,
		},
		true: {
			unrelatedLua + `, source_codes: {a: {inline_string: "m:set('envoy.lb', 'version', v)"}}`,
			unrelatedLua + `, source_codes: {a: {inline_string: "require 'labels'"}}`,
			unrelatedLua + `, source_codes: {a: {inline_string: "${BODY}"}}`,
			unrelatedLua + `, source_codes: {a: {inline_string: "pcall(dofile, name)"}}`,
			unrelatedLua + `, source_codes: {a: {filename: a.lua}}`,
			httpType + `lua.v3.Lua, inline_code: "${SCRIPT}"`,
			httpType + `lua.v3.Lua`,
			httpType + `ext_proc.v3.ExternalProcessor, metadata_options: {receiving_namespaces: {untyped: [envoy.lb]}}`,
			httpType + `set_metadata.v3.Config, metadata: [{metadata_namespace: envoy.lb}]`,
			httpType + `composite.v3.Composite`,
			httpType + `dynamic_modules.v3.DynamicModuleFilter`,
			typedStruct + `acme.Labeller`,
		},
	} {
		for _, config := range configs {
			if got := managerMayChoose(t, "http_filters: [{name: f, typed_config: {"+config+"}}]"); got != want {
				t.Errorf("%s: got %t, want %t", config, got, want)
			}
		}
	}

	if !managerMayChoose(t, "http_filters: [{name: envoy.filters.http.header_to_metadata, config_discovery: {}}]") {
		t.Error("a filter whose settings come from ECDS must count")
	}
}

func TestMayChooseSubsetReadsEveryLevel(t *testing.T) {
	t.Parallel()
	const perRoute = httpType + "lua.v3.LuaPerRoute, "
	const wrapper = `"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, `
	for _, level := range []string{
		"{%s}",
		"{virtual_hosts: [{%s}]}",
		"{virtual_hosts: [{routes: [{%s}]}]}",
		"{virtual_hosts: [{routes: [{route: {weighted_clusters: {clusters: [{%s}]}}}]}]}",
	} {
		for _, tt := range []struct {
			override string
			want     bool
		}{
			{"lua: {" + perRoute + "source_code: {inline_string: envoy.lb}}", true},
			{"lua: {" + wrapper + "config: {" + perRoute + "source_code: {filename: a.lua}}}", true},
			{"lua: {" + perRoute + "disabled: true}", false},
			{"other: {" + perRoute + "source_code: {inline_string: envoy.lb}}", false},
		} {
			routes := fmt.Sprintf(level, "typed_per_filter_config: {"+tt.override+"}")
			if got := managerMayChoose(t, "http_filters: [{name: lua, typed_config: {"+unrelatedLua+"}}]\nroute_config: "+routes); got != tt.want {
				t.Errorf("%s: got %t, want %t", routes, got, tt.want)
			}
		}
	}
}
