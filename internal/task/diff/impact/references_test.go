package impact

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

const fileCluster = "{name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: /etc/envoy/eds.yaml}}}}"

// withScript writes a bootstrap whose Lua filter is in a file.
func withScript(name, webCluster string) string {
	filter := `{name: lua, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua, ` +
		"default_source_code: {filename: /etc/envoy/" + name + "}}}, "
	f := proxyWith(to("/", "cluster: web"), webCluster).edited("http_filters: [", "http_filters: ["+filter)
	return f["e.yaml"] + "node: {id: a, cluster: b}\n"
}

// configMapWith writes a ConfigMap with a key for each file.
func configMapWith(name string, content fileSet) string {
	text := "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\ndata:\n"
	for _, key := range slices.Sorted(maps.Keys(content)) {
		text += "  " + key + ": |\n    " + strings.ReplaceAll(strings.TrimSpace(content[key]), "\n", "\n    ") + "\n"
	}
	return text
}

func TestScriptChangeIsAtItsLine(t *testing.T) {
	t.Parallel()
	before := fileSet{"e.yaml": withScript("f.lua", cluster("web", "", group("", "1"))), "f.lua": "-- limits\nlocal a = 1\nlocal b = 2\n"}
	report := compareFiles(t, before, before.edited("a = 1", "a = 5"))
	checkLine(t, "second line", reasonOf(t, report, result.ReasonReferencedFile), "a = 5")
}

func TestVerdictsOnReferencedFiles(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	secure := cdsFile(cluster("web", strings.TrimSuffix(withTLS, "}}")+
		", common_tls_context: {validation_context: {trusted_ca: {filename: /etc/envoy/ca.pem}}}}}", group("", "1")))
	secure["ca.pem"] = "first authority"
	checkVerdicts(t, []verdictCase{
		{"certificate of a cluster", secure, secure.edited("first", "second"), "review referenced-file"},
		{
			"script that was not in use",
			fileSet{"e.yaml": withScript("f.lua", web), "f.lua": "a", "g.lua": "draft"},
			fileSet{"e.yaml": withScript("g.lua", web), "f.lua": "a", "g.lua": "final"},
			"review http_filters.default_source_code.filename",
		},
	})
}

func TestReferencesBetweenKeysOfAConfigMap(t *testing.T) {
	t.Parallel()
	with := func(script string, hosts ...string) fileSet {
		keys := edsFile(assignmentOf("web", group("", hosts...)))
		keys["envoy.yaml"] = withScript("f.lua", fileCluster)
		if script != "" {
			keys["f.lua"] = script
		}
		return fileSet{"k.yaml": configMapWith("proxy", keys)}
	}
	before := with("local a = 1", "1")
	for _, c := range []struct {
		name       string
		after      fileSet
		want, text string
	}{
		{"scale up", with("local a = 1", "1", "2"), "fail shift 50%", ""},
		{"script edited", with("local a = 2", "1"), "review referenced-file", "the key f.lua changed"},
		{"script removed", with("", "1"), "fail missing-file", "missing the key f.lua"},
	} {
		report := compareFiles(t, before, c.after)
		checkVerdict(t, c.name, report, c.want)
		if got := changesOf(report.Results); len(got) != 1 || !strings.HasPrefix(got[0].Text, c.text) {
			t.Errorf("%s: got %+v, want one change with %q", c.name, got, c.text)
		}
	}
}

func TestClustersInAKeyOfAConfigMap(t *testing.T) {
	t.Parallel()
	keys := cdsFile(remoteCluster("web", "connect_timeout: 1s"))
	keys["envoy.yaml"] = "node: {id: a, cluster: b}\ndynamic_resources:\n" +
		"  cds_config: {path_config_source: {path: /etc/envoy/cds.yaml}}\n" +
		"  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}\n" +
		"static_resources: {clusters: [" + cluster("xds", "", group("", "9")) + "]}\n"
	before := fileSet{"k.yaml": configMapWith("proxy", keys)}
	checkVerdicts(t, []verdictCase{{"longer timeout", before, before.edited("1s", "2s"), "pass"}})
}

func TestSeparateCopiesOfAnEDSFile(t *testing.T) {
	t.Parallel()
	before := edsFile(assignmentOf("web", group("", "1")))
	before["e.yaml"] = withScript("f.lua", fileCluster)
	checkNote(t, "two directories", compareFiles(t, before, before), "both versions refer to the same files", false)
}
