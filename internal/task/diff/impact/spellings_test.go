package impact

import (
	"strings"
	"testing"
)

func TestEquivalentSpellings(t *testing.T) {
	t.Parallel()
	const (
		types    = `"@type": type.googleapis.com/envoy.extensions.`
		policy   = `allow_origin_string_match: [{exact: "https://a.example"}], allow_methods: GET`
		oldCORS  = "cors: {" + policy + "}, "
		typed    = "typed_per_filter_config: {cors: {" + types + "filters.http.cors.v3.CorsPolicy, " + policy + "}}, "
		oldHTTP2 = "http2_protocol_options: {max_concurrent_streams: 9}, "
		newHTTP2 = "typed_extension_protocol_options: {envoy.extensions.upstreams.http.v3.HttpProtocolOptions: {" + types +
			"upstreams.http.v3.HttpProtocolOptions, explicit_http_config: {" + oldHTTP2 + "}}}, "
		idle = "common_http_protocol_options: {max_headers_count: 9}, "
	)
	with := func(action, settings string) fileSet {
		return proxyWith(to("/", "cluster: web, "+action), cluster("web", settings, group("", "1"))).
			edited("http_filters: [", "http_filters: [{name: cors, typed_config: {"+types+"filters.http.cors.v3.Cors}}, ")
	}
	base := with("", "")
	onHost := func(f fileSet, settings string) fileSet { return f.edited("{name: all, ", "{name: all, "+settings) }
	header := func(settings string) fileSet {
		return onHost(base, "request_headers_to_add: [{header: {key: a, value: b}, "+settings+"}], ")
	}
	lua := func(settings string) fileSet {
		return base.edited("http_filters: [", "http_filters: [{name: lua, typed_config: {"+types+"filters.http.lua.v3.Lua, "+settings+"}}, ")
	}
	manager := func(line string) fileSet { return base.edited("stat_prefix: in", "stat_prefix: in\n          "+line) }
	checkVerdicts(t, []verdictCase{
		{"default", base, manager("generate_request_id: true"), "pass"},
		{"default removed", with("retry_policy: {num_retries: 1}", ""), with("retry_policy: {}", ""), "pass"},
		{"not the default", base, manager("generate_request_id: false"), "review generate_request_id"},
		{"append", header("append: false"), header("append_action: OVERWRITE_IF_EXISTS_OR_ADD"), "pass"},
		{"append by default", header("append: true"), header("append_action: APPEND_IF_EXISTS_OR_ADD"), "pass"},
		{"append lost", header("append: false"), header(""), "review request_headers_to_add.append"},
		{"another action", header("append: false"), header("append_action: ADD_IF_ABSENT"), "review request_headers_to_add.append_action"},
		{"cors", onHost(base, oldCORS), onHost(base, typed), "pass"},
		{"cors of a route", base.edited("{match:", "{"+typed+"match:"), with(oldCORS, ""), "pass"},
		{"cors removed", onHost(base, oldCORS), base, "review cors"},
		{"cors under another key", onHost(base, oldCORS), onHost(base, strings.Replace(typed, "{cors:", "{cros:", 1)), "review per-filter-config-unused+cors typed_per_filter_config"},
		{"cors hides that of a route", onHost(with(oldCORS, ""), oldCORS), onHost(with(oldCORS, ""), typed), "review cors typed_per_filter_config"},
		{"script", lua("inline_code: a"), lua("default_source_code: {inline_string: a}"), "pass"},
		{"another script", lua("inline_code: a"), lua("default_source_code: {inline_string: b}"), "review http_filters.default_source_code.inline_string"},
		{"HTTP/2", with("", oldHTTP2), with("", newHTTP2), "pass"},
		{"HTTP options left behind", with("", oldHTTP2+idle), with("", newHTTP2+idle), "review common_http_protocol_options typed_extension_protocol_options"},
	})
}
