package impact

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

type fileSet map[string]string

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func bootstrapText(t *testing.T) string {
	data, err := os.ReadFile(testcache.Path(t, "testdata/envoy.yaml"))
	must(t, err)
	return string(data)
}

func changesOf(results []*result.Result) (all []diff.Change) {
	for _, r := range results {
		all = append(all, r.Changes...)
	}
	return all
}

// outcome lists the reasons of the gate at a limit of 10%, with files by their base name, or says why there are none.
func outcome(report *result.Report) string {
	v := gate.Judge(report, limitedTo(0.1))
	var words []string
	for _, r := range v.Reasons {
		if kind, subject, _ := strings.Cut(r.Accept, ":"); filepath.Ext(subject) != "" && subject == result.ShellWord(r.File) {
			r.Accept = kind + ":" + filepath.Base(subject)
		}
		words = append(words, r.Accept)
	}
	switch {
	case v.LargestShift > 0:
		words = append(words, "moves "+phrase.Percent(v.LargestShift))
	case v.Level != result.Pass:
	case len(changesOf(report.Results)) > 0:
		return "passes"
	case len(report.Other) > 0:
		return "no effect"
	default:
		return "same"
	}
	return strings.Join(words, ", ")
}

func TestGate(t *testing.T) {
	t.Parallel()
	const (
		filterType = `"@type": type.googleapis.com/envoy.extensions.filters.http.`
		breakers   = "timeout: 2s\n    circuit_breakers: "
		newCluster = "- {name: extra, load_assignment: {cluster_name: extra, endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /a}}}}]}]}}"
		tcpChain   = `filters: [{name: tcp, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: t, cluster: stable}}]`
	)
	base := bootstrapText(t)
	for _, c := range []struct {
		name, old, new, want string
		reverse              string // the outcome of undoing the change, if that is tested
	}{
		{"comment", "# first", "# changed", "same", ""},
		{"order of domains", `shop.example, "*.shop.example"`, `"*.shop.example", shop.example`, "same", ""},
		{"nested runtime key", "upstream.healthy_panic_threshold: 50", "upstream: {healthy_panic_threshold: 50}", "same", ""},
		{"statistics", "stat_prefix: web", "stat_prefix: edge", "no effect", ""},
		{"admin address", "9901", "9902", "admin.address:bootstrap", ""},
		{"admin removed", "admin: {", "# admin: {", "admin:bootstrap", "no effect"},
		{"admin setting", "admin: {", "admin: {profile_path: /tmp/p, ", "no effect", ""},
		{"route name", "name: api", "name: rest", "no effect", ""},
		{"listener name", "- name: web", "- name: edge", "no effect", ""},
		{"cluster statistics", "connect_timeout: 2s", "connect_timeout: 2s\n    alt_stat_name: c", "no effect", ""},
		{"observing filter", "# filter", "- {name: s, typed_config: {" + filterType + "grpc_stats.v3.FilterConfig}}", "no effect", "no effect"},
		{"filter", "# filter", "- {name: c, typed_config: {" + filterType + "cors.v3.Cors}}", "http_filters:web", "http_filters:web"},
		{"filter setting", "max_request_bytes: 10", "max_request_bytes: 1", "http_filters.max_request_bytes:web", ""},
		{"port", "port_value: 443", "port_value: 444", "address.socket_address:tls", ""},
		{"timeout", "timeout: 1s", "timeout: 2s", "passes", "route.timeout:web/shop/admin"},
		{"timeout turned off", "timeout: 1s", "timeout: 0s", "route.timeout:web/shop/admin", "route.timeout:web/shop/admin"},
		{"tenfold timeout", "timeout: 1s", "timeout: 10s", "passes", ""},
		{"more than tenfold timeout", "timeout: 1s", "timeout: 10.001s", "route.timeout:web/shop/admin", ""},
		{"default timeout", ", timeout: 1s", "", "route.timeout:web/shop/admin", "route.timeout:web/shop/admin"},
		{"much longer timeout of a cluster", "connect_timeout: 2s", "connect_timeout: 2000s", "connect_timeout:canary", ""},
		{"much higher circuit breaker", "timeout: 2s", breakers + "{thresholds: [{max_requests: 100000}]}", "passes", ""},
		{"inherited timeout", "timeout: 1s", "timeout: 1s, idle_timeout: 9999s", "route.idle_timeout:web/shop/admin", "route.idle_timeout:web/shop/admin"},
		{"circuit breaker", "timeout: 2s", breakers + "{thresholds: [{max_requests: 1025}]}", "passes", "circuit_breakers:canary"},
		{"default circuit breaker", "timeout: 2s", breakers + "{thresholds: [{priority: HIGH, max_retries: 3}]}", "passes", "passes"},
		{"circuit breakers in both directions", "timeout: 2s", breakers + "{thresholds: [{max_requests: 2000, max_retries: 2}]}", "circuit_breakers:canary", "circuit_breakers:canary"},
		{"circuit breaker of a host", "timeout: 2s", breakers + "{per_host_thresholds: [{max_connections: 2000}]}", "circuit_breakers:canary", ""},
		{"cluster setting", "connect_timeout: 2s", "connect_timeout: 3s", "passes", "connect_timeout:canary"},
		{"cluster without endpoints", "name: remote,", "name: remote, lb_policy: MAGLEV,", "lb_policy:remote", ""},
		{"runtime key", "upstream.healthy", "upstream.use_retry: 0, upstream.healthy", "runtime.key.upstream.use_retry:bootstrap", ""},
		{"maintenance mode", "upstream.healthy", "upstream.maintenance_mode.stable: 100, upstream.healthy", "failures:stable, moves 100%", ""},
		{"modelled runtime key", "threshold: 50", "threshold: 40", "passes", ""},
		{"weights at the limit", "weight: 80}, {name: canary, weight: 20", "weight: 70}, {name: canary, weight: 30", "moves 10%", ""},
		{"weights above the limit", "weight: 80}, {name: canary, weight: 20", "weight: 69}, {name: canary, weight: 31", "shift:web/shop/api, moves 11%", ""},
		{"replaced host", "192.0.2.2", "192.0.2.22", "shift:stable, moves 37.5%", ""},
		{"replaced host on a ring", "192.0.2.8", "192.0.2.88", "shift:sticky, moves 50.96%", ""},
		{"replaced host in a subset", "192.0.2.6", "192.0.2.66", "shift:web/shop/v2, moves 100%", ""},
		{"port of one host", "192.0.2.2, port_value: 80", "192.0.2.2, port_value: 81", "shift:stable, new-host:stable, moves 37.5%", ""},
		{"port of all hosts", "192.0.2.4, port_value: 80", "192.0.2.4, port_value: 81", "port_value:canary, shift:canary, moves 100%", ""},
		{"replaced host with another port", "192.0.2.4, port_value: 80", "192.0.2.44, port_value: 81", "shift:canary, new-host:canary, moves 100%", ""},
		{"last host draining", "health_status: HEALTHY", "health_status: DRAINING", "failures:canary", "passes"},
		{"invalid regular expression", "# last", `- {match: {safe_regex: {regex: "/x(?!y)"}}, route: {cluster: canary}}`, "rejected:envoy.yaml", ""},
		{"valid regular expression", "# last", `- {match: {safe_regex: {regex: '/x(\d|\C)'}}, route: {cluster: canary}}`, "passes", ""},
		{"large regular expression", "# last", `- {match: {safe_regex: {regex: "/x{200}"}}, route: {cluster: canary}}`, "rejected:envoy.yaml", ""},
		{"regular expression near the limit", "# last", `- {match: {safe_regex: {regex: "/x{100}"}}, route: {cluster: canary}}`, "regex-too-large:envoy.yaml", ""},
		{"invalid format", "# last", `- {match: {prefix: /x}, route: {cluster: canary}, request_headers_to_add: [{header: {key: a, value: "%FOO%"}}]}`, "rejected:envoy.yaml", ""},
		{"explicit default in a match", "match: {prefix: /api}", "match: {prefix: /api, case_sensitive: true}", "same", ""},
		{"locality weight", "load_balancing_weight: 3", "load_balancing_weight: 1", "shift:stable, moves 25%", ""},
		{"last host down", "health_status: HEALTHY", "health_status: UNHEALTHY", "failures:canary", "passes"},
		{"emptied subset", "{metadata: {filter_metadata: {envoy.lb: {version: v2", "{metadata: {filter_metadata: {envoy.lb: {version: v3", "failures:web/shop/v2, moves 100%", ""},
		{"other metadata", "envoy.lb: {version: v1}", "envoy.lb: {version: v1}, envoy.transport_socket_match: {tls: true}", "metadata:versions", ""},
		{"name of an inline assignment", "cluster_name: stable", "cluster_name: other", "passes", ""},
		{"unused cluster", "# cluster", newCluster, "passes", "passes"},
		{"route for other requests", "# first", "- {name: added, match: {prefix: /new}, route: {cluster: canary}}", "passes", "failures:web/shop/added, moves 100%"},
		{"fallback route", "# last", "- {name: added, match: {prefix: /}, route: {cluster: canary}}", "passes", "failures:web/shop/added, moves 100%"},
		{"unreachable route", "# last", "- {name: added, match: {prefix: /api/x}, route: {cluster: canary}}", "route-shadowed:web/shop/added", "passes"},
		{"shadowing route", "# first", "- {name: added, match: {path: /api/x}, route: {cluster: canary}}", "shift:web/shop/added, moves 80%", "shift:web/shop/api, moves 80%"},
		{
			"error in front", "# first", "- {name: added, match: {path: /v2}, direct_response: {status: 503}}",
			"failures:web/shop/added, moves 100%", "unblocked:web/shop/v2",
		},
		{
			"small canary", "# first", "- {name: added, match: {path: /v2, runtime_fraction: {default_value: {numerator: 5}}}, route: {cluster: canary}}",
			"moves 5%", "moves 5%",
		},
		{"narrower match", "match: {prefix: /api}", "match: {prefix: /api/v1}", "failures:web/shop/api, moves 100%", "passes"},
		{"new host", "# host", "- {name: added, domains: [new.example], routes: [{match: {prefix: /}, route: {cluster: canary}}]}", "passes", "failures:web"},
		{"host within a wildcard", "# host", "- {name: added, domains: [a.shop.example], routes: [{match: {prefix: /}, route: {cluster: canary}}]}",
			"domains:web", "failures:web/added/prefix:/, domains:web, moves 100%"},
		{"listener", "# listener", "- {name: added, address: {socket_address: {address: 0.0.0.0, port_value: 81}}, filter_chains: [{" + tcpChain + "}]}", "passes", "removed:added"},
		{"listener on a used port", "# listener", "- {name: added, address: {socket_address: {address: 127.0.0.1, port_value: 80}}, filter_chains: [{" + tcpChain + "}]}", "listener_added:added", ""},
		{"chain for another name", "# chain", "- {filter_chain_match: {server_names: [new.example]}, " + tcpChain + "}", "passes", "removed:tls/new.example"},
		{"chain within a wildcard", "# chain", "- {filter_chain_match: {server_names: [a.db.example]}, " + tcpChain + "}", "filter_chains:tls/a.db.example", ""},
		{"TCP proxy", "tcp, cluster: sticky", "tcp, cluster: canary", "shift:tls, moves 100%", ""},
		{"unknown field in a bootstrap", "node: {id", "nodes: 1\nnode: {id", "rejected:envoy.yaml", "same"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			before, after := fileSet{"envoy.yaml": base}, fileSet{"envoy.yaml": strings.Replace(base, c.old, c.new, 1)}
			if after["envoy.yaml"] == base {
				t.Fatalf("the bootstrap has no %q", c.old)
			}
			if got := outcome(compareFiles(t, before, after)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			if c.reverse == "" {
				return
			}
			if got := outcome(compareFiles(t, after, before)); got != c.reverse {
				t.Errorf("undone: got %q, want %q", got, c.reverse)
			}
		})
	}
}

func TestFiles(t *testing.T) {
	t.Parallel()
	withFilter := func(config string) string {
		return strings.Replace(bootstrapText(t), "# filter", `- {name: f, typed_config: {"@type": type.googleapis.com/`+config+"}}", 1)
	}
	const (
		edsCluster = "node: {id: a, cluster: b}\nstatic_resources: {clusters: [{name: a, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: /etc/xds/eds.yaml}}}}]}"
		assignment = `resources: [{"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, cluster_name: a, endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /a}}}}]}]}]`
		template   = "static_resources:\n  clusters:\n  {{- range .Values.envoy.clusters }}\n  - name: {{ . }}\n  {{- end }}\n"
	)
	lua := withFilter("envoy.extensions.filters.http.lua.v3.Lua, default_source_code: {filename: /etc/envoy/f.lua}")
	dump := func(id string) fileSet {
		return fileSet{"d.json": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {"node": {"id": "` + id + `"}}}]}`}
	}
	chart := func(values string) fileSet {
		return fileSet{"Chart.yaml": "name: c", "templates/envoy.yaml": template, "values.yaml": values}
	}
	const endpoint = "{endpoint: {address: {pipe: {path: /a}}}}"
	with := func(setting string) fileSet {
		return fileSet{"a.yaml": strings.Replace(assignment, "{endpoint:", "{"+setting+", endpoint:", 1)}
	}
	labelled := func(label string) fileSet { return with("metadata: {filter_metadata: {envoy.lb: {" + label + "}}}") }
	guarded := func(routes ...string) fileSet { // pairs of a path and a third-party setting
		text := ""
		for pair := range slices.Chunk(routes, 2) {
			text += fmt.Sprintf("- {match: {prefix: %s}, route: {cluster: canary}, typed_per_filter_config: {f: {\"@type\": type.googleapis.com/acme.Auth, allow: %s}}}\n%14s", pair[0], pair[1], "")
		}
		return fileSet{"e.yaml": strings.Replace(bootstrapText(t), "# last", text, 1)}
	}
	rejected := func(cluster string) fileSet {
		return fileSet{"e.yaml": strings.Replace(bootstrapText(t), "tcp, cluster: sticky", "tcp, cluster: "+cluster, 1) + "nodes: 1"}
	}
	unmodelled := func(endpoints string) fileSet {
		return fileSet{"e.yaml": `static_resources: {clusters: [{name: a, load_assignment: {cluster_name: a, endpoints: [{lb_endpoints: [` + endpoints + `]}]},
  load_balancing_policy: {policies: [{typed_extension_config: {name: p, typed_config: {"@type": type.googleapis.com/acme.Balancer}}}]}}]}`}
	}
	withVersion := func(version string) fileSet {
		return fileSet{"e.yaml": "dynamic_resources: {cds_config: {ads: {}, resource_api_version: " + version + "}}"}
	}
	secret := func(key string) fileSet {
		return fileSet{"e.yaml": bootstrapText(t) + "\n---\n" + `resources: [{"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret, name: s, generic_secret: {secret: {inline_string: ` + key + "}}}]"}
	}
	deployed := func(named, actual string) fileSet {
		return fileSet{"e.yaml": strings.Replace(edsCluster, "xds/eds.yaml", named, 1), actual: assignment}
	}
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          string
	}{
		{"script", fileSet{"e.yaml": lua, "f.lua": "a"}, fileSet{"e.yaml": lua, "f.lua": "b"}, "referenced-file:f.lua"},
		{"line endings", fileSet{"e.yaml": lua, "f.lua": "a\n"}, fileSet{"e.yaml": lua, "f.lua": "a\r\n"}, "same"},
		{"deleted script", fileSet{"e.yaml": lua, "f.lua": "a"}, fileSet{"e.yaml": lua}, "missing-file:f.lua"},
		{"deleted EDS file", fileSet{"p/e.yaml": edsCluster, "xds/eds.yaml": assignment}, fileSet{"p/e.yaml": edsCluster}, "missing-file:e.yaml, removed:a"},
		{"EDS file renamed alone", deployed("xds/a.yaml", "a.yaml"), deployed("xds/a.yaml", "b.yaml"), "missing-file:e.yaml"},
		{"EDS file renamed with its path", deployed("xds/a.yaml", "a.yaml"), deployed("xds/b.yaml", "b.yaml"), "passes"},
		{"EDS path in another directory", deployed("xds/a.yaml", "a.yaml"), deployed("sdx/a.yaml", "a.yaml"), "eds_cluster_config:a"},
		{"EDS file moved alone", deployed("a.yaml", "a.yaml"), deployed("a.yaml", "xds/a.yaml"), "missing-file:e.yaml"},
		{"EDS file that was never found", deployed("xds/a.yaml", "b.yaml"), deployed("xds/a.yaml", "c.yaml"), "same"},
		{"last unhealthy host removed", with("health_status: UNHEALTHY"), fileSet{"a.yaml": strings.Replace(assignment, endpoint, "", 1)}, "failures:a, moves 100%"},
		{"label gone without a cluster", labelled("version: v1"), labelled("version: v2"), "removed:a"},
		{"label added without a cluster", labelled("version: v1"), labelled("version: v1, stage: a"), "passes"},
		{"hash key", labelled("hash_key: a"), labelled("hash_key: b"), "passes"},
		{"renamed bootstrap", fileSet{"a.yaml": lua}, fileSet{"b/c.yaml": lua}, "same"},
		{"two renamed bootstraps", fileSet{"a.yaml": lua, "b.yaml": bootstrapText(t)}, fileSet{"d.yaml": lua, "c.yaml": bootstrapText(t)}, "same"},
		{"two swapped bootstraps", fileSet{"a.yaml": lua, "b.yaml": bootstrapText(t)}, fileSet{"b.yaml": lua, "a.yaml": bootstrapText(t)}, "http_filters:web, http_filters:web"},
		{"new bootstrap", fileSet{"a.yaml": edsCluster}, fileSet{"a.yaml": edsCluster, "b.yaml": lua}, "passes"},
		{"deleted bootstrap", fileSet{"a.yaml": edsCluster, "b.yaml": lua}, fileSet{"a.yaml": edsCluster}, "removed:b.yaml"},
		{"renamed cluster", fileSet{"a.yaml": lua}, fileSet{"a.yaml": strings.ReplaceAll(lua, "stable", "main")}, "passes"},
		{"deleted assignment", fileSet{"a.yaml": assignment}, fileSet{}, "removed:a"},
		{"third-party type", fileSet{"e.yaml": withFilter("acme.Auth, deny: false")}, fileSet{"e.yaml": withFilter("acme.Auth, deny: true")}, "http_filters:web"},
		{"third-party key order", fileSet{"e.yaml": withFilter("acme.Auth, a: 1, b: 2")}, fileSet{"e.yaml": withFilter("acme.Auth, b: 2, a: 1")}, "same"},
		{"third-party settings reordered", guarded("/x", "all", "/y", "none"), guarded("/y", "none", "/x", "all"), "passes"},
		{"third-party settings swapped", guarded("/x", "all", "/y", "none"), guarded("/y", "all", "/x", "none"), "typed_per_filter_config:web/shop/prefix:/y, typed_per_filter_config:web/shop/prefix:/x"},
		{"third-party setting bypassed", guarded("/y", "none"), guarded("/y/z", "all", "/y", "none"), "per-filter-config-unused:web/shop/prefix:/y/z"},
		{"resource that is not read", secret("a"), secret("b"), "envoy.extensions.transport_sockets.tls.v3.Secret:s"},
		{"both versions rejected", rejected("sticky"), rejected("canary"), "shift:tls, moves 100%"},
		{"cluster without shares", unmodelled(endpoint), unmodelled(""), "removed:a"},
		{"first endpoint", fileSet{"a.yaml": strings.Replace(assignment, endpoint, "", 1)}, fileSet{"a.yaml": assignment}, "passes"},
		{"default API version", withVersion("V3"), withVersion("AUTO"), "no effect"},
		{"template", fileSet{"e.yaml": template}, fileSet{"e.yaml": template + "admin: {}\n"}, "template:e.yaml"},
		{"unchanged template", fileSet{"e.yaml": template}, fileSet{"e.yaml": template}, "same"},
		{"values of a template", chart("envoy: {clusters: [a]}"), chart("envoy: {clusters: [b]}"), "template:values.yaml"},
		{
			"values outside the chart", fileSet{"c/Chart.yaml": "name: c", "c/templates/e.yaml": template, "prod-values.yaml": "envoy: {clusters: [a]}"},
			fileSet{"c/Chart.yaml": "name: c", "c/templates/e.yaml": template, "prod-values.yaml": "envoy: {clusters: []}"}, "template:prod-values.yaml",
		},
		{"other values", chart("envoy: {clusters: [a]}\ntag: 1"), chart("envoy: {clusters: [a]}\ntag: 2"), "same"},
		{
			"Istio object", fileSet{"v.yaml": "apiVersion: networking.istio.io/v1\nkind: VirtualService\nspec: {hosts: [a]}"},
			fileSet{"v.yaml": "apiVersion: networking.istio.io/v1\nkind: VirtualService\nspec: {hosts: [b]}"}, "mesh-object:v.yaml",
		},
		{"node", fileSet{"e.yaml": lua}, fileSet{"e.yaml": strings.Replace(lua, "id: proxy", "id: other", 1)}, "node.id:bootstrap"},
		{"dumps of two nodes", dump("a"), dump("b"), "no effect"},
		{"unrelated file", fileSet{"v.yaml": "a: 1"}, fileSet{"v.yaml": "a: 2"}, "same"},
	} {
		if got := outcome(compareFiles(t, c.before, c.after)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
	if notes := compareFiles(t, fileSet{"a.yaml": bootstrapText(t)}, fileSet{"b.yaml": bootstrapText(t)}).Notes.Format(nil); !strings.Contains(fmt.Sprint(notes), "b.yaml for a.yaml") {
		t.Errorf("notes for a renamed bootstrap: %q", notes)
	}
	misspelt := compareFiles(t, fileSet{"a.yaml": assignment}, fileSet{"a.yaml": strings.Replace(assignment, "{endpoint:", "{health_staus: 1, endpoint:", 1)})
	if len(misspelt.Notes) != 1 || !strings.Contains(misspelt.Notes[0].Format(nil), "a.yaml:1: Envoy ignores this field") {
		t.Errorf("notes for a misspelt field: %q", misspelt.Notes.Format(nil))
	}
}

func TestFractionWithErrorResponse(t *testing.T) {
	t.Parallel()
	const forward, refuse, answer = "route: {cluster: canary}", "direct_response: {status: 503}", "direct_response: {status: 200}"
	for _, c := range []struct {
		action, fallback string
		from, to         int
		want             string
	}{
		{refuse, forward, 0, 5, "failures:web/shop/part, moves 5%"},
		{refuse, forward, 5, 0, "shift:web/shop/part, moves 5%"},
		{forward, refuse, 100, 95, "failures:web/shop/part, moves 5%"},
		{forward, refuse, 95, 100, "shift:web/shop/part, moves 5%"},
		{answer, forward, 0, 5, "moves 5%"},
		{forward, answer, 100, 95, "moves 5%"},
	} {
		with := func(percent int) fileSet {
			routes := fmt.Sprintf("- {name: part, match: {prefix: /x, runtime_fraction: {default_value: {numerator: %d}}}, %s}\n%14s- {match: {prefix: /}, %s}",
				percent, c.action, "", c.fallback)
			return fileSet{"e.yaml": strings.Replace(bootstrapText(t), "# last", routes, 1)}
		}
		if got := outcome(compareFiles(t, with(c.from), with(c.to))); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestNewRouteToUnknownCluster(t *testing.T) {
	t.Parallel()
	base := bootstrapText(t)
	for cluster, want := range map[string]bool{"canary": false, "remote": false, "cannery": true} {
		added := strings.Replace(base, "# last", "- {match: {prefix: /new}, route: {cluster: "+cluster+"}}", 1)
		notes := compareFiles(t, fileSet{"e.yaml": base}, fileSet{"e.yaml": added}).Notes.Format(nil)
		if got := strings.Contains(strings.Join(notes, "\n"), `unknown cluster "`+cluster+`"`); got != want {
			t.Errorf("notes for a route to %s: %q", cluster, notes)
		}
	}
}

func TestEditedRouteWithoutNameIsPaired(t *testing.T) {
	t.Parallel()
	withRoute := func(prefix string) fileSet {
		return fileSet{"e.yaml": strings.Replace(bootstrapText(t), "# last", "- {match: {prefix: "+prefix+"}, route: {cluster: canary}}", 1)}
	}
	got := changesOf(compareFiles(t, withRoute("/docs/a"), withRoute("/docs")).Results)
	if len(got) != 1 || got[0].Field != "match" || got[0].New != "prefix /docs" || got[0].Effect != diff.Computed {
		t.Errorf("got %+v, want one change of the match", got)
	}
}

func TestChangesHaveLinesAndNoSecrets(t *testing.T) {
	t.Parallel()
	base := bootstrapText(t)
	changed := strings.NewReplacer("CANARY", "CANARY2", "timeout: 1s", "timeout: 2s", "192.0.2.3", "192.0.2.33", "connect_timeout: 2s", "connect_timeout: 3s").Replace(base)
	report := compareFiles(t, fileSet{"envoy.yaml": base}, fileSet{"envoy.yaml": changed})
	var got []string
	for _, c := range changesOf(report.Results) {
		got = append(got, fmt.Sprintln(c.Kind, c.Field, c.Line, c.InOld, c.Effect))
	}
	want := []string{
		"removed  58 true computed\n", "added  58 false computed\n", "cluster connect_timeout 60 false not_computed\n",
		"route request_headers_to_add.header.value 25 false not_computed\n", "route route.timeout 28 false not_computed\n",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	data, err := json.Marshal([]any{report, gate.Judge(report, limitedTo(0))})
	if must(t, err); strings.Contains(string(data), "CANARY") {
		t.Errorf("a secret is shown: %s", data)
	}
}

func TestAcceptance(t *testing.T) {
	t.Parallel()
	base := bootstrapText(t)
	changed := strings.NewReplacer("timeout: 1s", "timeout: 0.5s", "load_balancing_weight: 3", "load_balancing_weight: 1").Replace(base)
	report := compareFiles(t, fileSet{"envoy.yaml": base}, fileSet{"envoy.yaml": changed})
	for text, want := range map[string]string{
		"shift": "route.timeout", "shift:stable": "route.timeout", "shift:st*": "route.timeout", "shift:st": "shift route.timeout",
		"timeout": "shift", "route.timeout:web > shop > admin": "shift", "not-computed": "shift", "time": "shift route.timeout",
		"timeout:web/shop/api": "shift route.timeout", "failures": "shift route.timeout",
	} {
		a, err := gate.ParseAcceptance(text)
		must(t, err)
		var kinds []string
		for _, r := range gate.Judge(report, limitedTo(0.1, a)).Reasons {
			kinds = append(kinds, r.Kind)
		}
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("--accept %s leaves %q, want %q", text, got, want)
		}
	}
	for _, text := range []string{"", ":a", "shift:", "a b"} {
		if _, err := gate.ParseAcceptance(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

// FuzzAcceptance checks that the printed argument approves its reason, whatever the names are.
func FuzzAcceptance(f *testing.F) {
	f.Add("route.timeout", "web > shop > routes[0]")
	f.Add("runtime key a:b", "outbound|80||a.b")
	f.Fuzz(func(t *testing.T, field, name string) {
		if field == "" || result.ShellWord(name) == "" || result.ShellWord(field) == "" {
			t.Skip()
		}
		reason := result.New(name, "", "").NotComputedReason(&diff.Change{Field: field})
		if a, err := gate.ParseAcceptance(reason.Accept); err != nil || !a.Approves(reason) {
			t.Errorf("%q does not approve %+v: %v", reason.Accept, reason, err)
		}
	})
}

func limitedTo(maxShift float64, accepted ...gate.Acceptance) gate.Policy {
	return gate.Policy{Mode: gate.Strict, MaxShift: &maxShift, Accepted: accepted}
}
