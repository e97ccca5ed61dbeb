package validate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/validate"
)

// findingsIn returns the severity and message of each finding about the routes and texts in a bootstrap or LDS file.
func findingsIn(text string, version int) string {
	var got []string
	for _, f := range runWithFiles(text, "", "", validate.Options{EnvoyVersion: version}).Findings {
		if strings.HasPrefix(f.Rule, "regex-") || slices.Contains([]string{"format-invalid", "header-protected", "route-invalid"}, f.Rule) {
			got = append(got, fmt.Sprintf("%s: %s", f.Severity, f.Message))
		}
	}
	return strings.Join(got, "; ")
}

func withLog(fields string) string {
	return withListener(`route_config: {}, access_log: [{name: l, typed_config: {"@type": type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog, path: a, ` + fields + `}}]`)
}

func withHeader(value string) string {
	return withListener(fmt.Sprintf("route_config: {response_headers_to_add: [{header: {key: a, value: %q}}]}", value))
}

func TestFormatStrings(t *testing.T) {
	t.Parallel()
	const stray, unknown = "error: a % does not begin a command such as %REQ(NAME)%", "error: unknown command operator FOO"
	for text, want := range map[string]string{
		withHeader(`100%% %REQ(a?b):3%%PROTOCOL()% %START_TIME(%Y-%m)% %CEL(size(request.path))% %PER_REQUEST_STATE(a)%`): "",
		withHeader("100%"):          stray,
		withHeader("%req(a)%"):      stray,
		withHeader("%FOO% %BAR%"):   unknown,
		withHeader("%REQ%"):         "error: REQ needs an argument in parentheses",
		withHeader("%PROTOCOL:3%"):  "error: PROTOCOL takes no argument or length",
		withHeader("%PROTOCOL(a)%"): "error: PROTOCOL takes no argument or length",
		withLog(`format: "%FOO%"`):  unknown,
		withLog(`log_format: {text_format_source: {inline_string: "%FOO%"}}`):       unknown,
		withLog(`log_format: {json_format: {a: {b: [1, "%FOO%"]}}}`):                unknown,
		withLog(`log_format: {json_format: {a: "%FOO%"}, formatters: [{name: f}]}`): "",
		withLog(`log_format: {json_format: {a: "%FOO"}, formatters: [{name: f}]}`):  stray,
	} {
		if got := findingsIn(text, 40); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	for version, want := range map[int]string{36: "error: the command operator COALESCE needs Envoy 1.37", 37: ""} {
		if got := findingsIn(withHeader("%COALESCE({})%"), version); got != want {
			t.Errorf("1.%d: got %q, want %q", version, got, want)
		}
	}
}

func FuzzFormatString(f *testing.F) {
	f.Add("%REQ(a?b):3% %% %")
	f.Fuzz(func(t *testing.T, format string) {
		findingsIn(withHeader(format), 40)
		if got := findingsIn(withHeader(strings.ReplaceAll(format, "%", "%%")), 40); got != "" {
			t.Errorf("after escaping: %s", got)
		}
	})
}

func TestRegularExpressions(t *testing.T) {
	t.Parallel()
	manager := func(fields string) string {
		return strings.Replace("route_config: {"+routesTo("web")+"}", "prefix: /", "safe_regex: {"+fields+"}", 1)
	}
	matching := func(fields string) string { return withListener(manager(fields)) }
	layer := func(fields string) string { return "layered_runtime: {layers: [{name: s, " + fields + "}]}\n" }
	size := func(severity string, size, limit int) string {
		return fmt.Sprintf("%s: the regular expression has an RE2 program size of about %d, and the limit is %d", severity, size, limit)
	}
	const large, unless = `regex: "a{200}"`, " unless the proxy's runtime raises it"
	for text, want := range map[string]string{
		matching(`regex: "a{96}"`):  "",
		matching(`regex: "a{97}"`):  size("warning", 101, 100),
		matching(`regex: "a{106}"`): size("warning", 110, 100),
		matching(`regex: "a{107}"`): size("error", 111, 100),
		matching(`regex: "(a"`):     "error: invalid regular expression: missing )",
		matching(`regex: ".{40}"`):  "",
		matching(`regex: ".{40}"`) + layer("static_layer: {envoy.reloadable_features.re2_use_latin1_mode: false}"): size("error", 324, 100),
		matching(large) + layer("static_layer: {re2.max_program_size.error_level: 204}"):                           "",
		matching(large) + layer("disk_layer: {symlink_root: /a}"):                                                  size("warning", 204, 100) + unless,
		matching(large + ", google_re2: {max_program_size: 150}"):                                                  size("error", 204, 150),
		matching(large) + layer(`static_layer: {re2.max_program_size.error_level: "${MAX}"}`):                      "",
		ldsFile(manager(large)): size("warning", 204, 100) + unless,
		matching("regex: a") + "stats_config: {stats_matcher: {inclusion_list: {patterns: [{safe_regex: {" + large + "}}]}}}": "",
	} {
		if got := findingsIn(text, 40); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	if got := findingsIn(matching(`regex: ".{40}"`), 38); got != size("error", 324, 100) {
		t.Errorf("1.38: got %q", got)
	}
}

func TestRouteSettings(t *testing.T) {
	t.Parallel()
	route := func(fields string) string {
		return withListener(`route_config: {max_direct_response_body_size_bytes: 3, virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, ` + fields + `}]}]}`)
	}
	backOff := func(limit string) string {
		return route("route: {cluster: web, retry_policy: {retry_back_off: {base_interval: 2s, max_interval: " + limit + "}}}")
	}
	check := func(header string) string {
		return "static_resources: {clusters: [{name: a, health_checks: [{http_health_check: {path: /, request_headers_to_add: [{header: {" + header + "}}]}}]}]}"
	}
	const stray = "error: a % does not begin a command such as %REQ(NAME)%"
	for text, want := range map[string]string{
		route("route: {cluster: web, prefix_rewrite: /a%20b}"):                  "",
		route("route: {cluster: web, path_rewrite: /a%20b}"):                    stray,
		route("redirect: {path_rewrite: /a%20b}"):                               stray,
		route("route: {cluster: web, prefix_rewrite: /, path_rewrite: /}"):      "error: only one of prefix_rewrite, regex_rewrite, path_rewrite and path_rewrite_policy can be set",
		route("direct_response: {status: 200, body: {inline_string: abc}}"):     "",
		route("direct_response: {status: 200, body: {inline_string: abcd}}"):    "error: the body has 4 bytes, and the limit is 3",
		route(`route: {cluster: web}, response_headers_to_remove: [":status"]`): `error: the header ":status" cannot be removed here`,
		backOff("2s"): "",
		backOff("1s"): "error: max_interval is shorter than base_interval (1s and 2s)",
		route("route: {cluster: web}, request_headers_to_add: [{header: {key: Host, value: a}}]"): `error: the header "Host" cannot be modified here`,
		check("key: a, value: a%3Db"): stray,
	} {
		if got := findingsIn(text, 40); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
