package impact

import (
	"strings"
	"testing"
)

func TestUnparsedFiles(t *testing.T) {
	t.Parallel()
	web := webOf("", "1")
	broken := fileSet{"eds.yaml": web["eds.yaml"] + " x: [", "e.yaml": web["e.yaml"]}
	undecodable := web.edited("192.0.2.1, port_value: 80", "192.0.2.1, port_value: [80]")
	misspelt := fileSet{"envoy.yaml": "static_resources: {cluster: [{name: web}]}"}
	checkVerdicts(t, []verdictCase{
		{"broken and untouched", broken, broken, "pass"},
		{"broken and changed", broken, broken.edited("192.0.2.1,", "192.0.2.2,"), "review unparsed"},
		{"a value that is not decoded", undecodable, undecodable.edited("[80]", "[81]"), "review unparsed"},
		{"a change below an unknown field", misspelt, misspelt.edited("web", "api"), "review rejected"},
		{"a comment beside an unknown field", misspelt, misspelt.edited("]}", "]} # web"), "pass"},
	})
}

func TestReadKeysAreNoReferencedFiles(t *testing.T) {
	t.Parallel()
	source := func(name string) string { return "{path_config_source: {path: /etc/envoy/" + name + "}}" }
	const manager = `"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager`
	keys := fileSet{
		"envoy.yaml": "node: {id: a, cluster: a}\ndynamic_resources: {lds_config: " + source("lds.yaml") + "}\n",
		"lds.yaml": response("listener.v3.Listener", "{name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: "+
			"[{filters: [{name: http, typed_config: {"+manager+", stat_prefix: old, rds: {route_config_name: main, config_source: "+source("rds.yaml")+"}}}]}]}"),
		"rds.yaml": response("route.v3.RouteConfiguration",
			`{name: main, virtual_hosts: [{name: old, domains: ["*"], routes: [{match: {prefix: /}, direct_response: {status: 200}}]}]}`),
	}
	for _, objects := range []map[string][]string{
		{"all": {"envoy.yaml", "lds.yaml", "rds.yaml"}},
		{"proxy": {"envoy.yaml"}, "xds": {"lds.yaml", "rds.yaml"}},
		{"proxy": {"envoy.yaml"}, "listeners": {"lds.yaml"}, "routes": {"rds.yaml"}},
	} {
		before := fileSet{}
		for name, own := range objects {
			text := "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\ndata:\n"
			for _, key := range own {
				text += "  " + key + ": |\n    " + strings.ReplaceAll(keys[key], "\n", "\n    ") + "\n"
			}
			before[name+".yaml"] = text
		}

		report := compareFiles(t, before, before.edited(": old", ": new"))
		checkVerdict(t, "new names", report, "pass")
		if len(report.Other) != 2 {
			t.Errorf("%v: got %d changes without an effect, want one in each key", objects, len(report.Other))
		}
	}
}
