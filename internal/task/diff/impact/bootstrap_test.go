package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/files"
	"github.com/edsctl/edsctl/pkg/diag"
)

// withLayers writes a bootstrap that splits requests evenly between two clusters, unless its runtime says otherwise.
func withLayers(layers ...string) fileSet {
	const split = "weighted_clusters: {runtime_key_prefix: split, clusters: [{name: web, weight: 50}, {name: next, weight: 50}]}"
	f := proxyWith(to("/", split), cluster("web", "", group("", "1")), cluster("next", "", group("", "2")))
	f["e.yaml"] += "layered_runtime:\n  layers:\n  - " + strings.Join(layers, "\n  - ") + "\n"
	return f
}

func TestVerdictsOnRuntime(t *testing.T) {
	t.Parallel()
	const even = "{name: base, static_layer: {split.web: 50, split.next: 50}}"
	const admin = "{name: admin, admin_layer: {}}"
	before := withLayers(even)
	checkVerdicts(t, []verdictCase{
		{"layer renamed", before, before.edited("name: base", "name: defaults"), "pass"},
		{"small shift", before, before.edited("web: 50", "web: 45", "next: 50", "next: 55"), "pass 5%"},
		{"large shift", before, before.edited("web: 50", "web: 20", "next: 50", "next: 80"), "fail shift 30%"},
		{"layer on disk", withLayers(even, admin), withLayers(even, admin, "{name: disk, disk_layer: {symlink_root: /srv}}"), "review layered_runtime.layers"},
	})
}

func TestRuntimeChangeIsAtItsKey(t *testing.T) {
	t.Parallel()
	const other = "{name: other, static_layer: {split.web: 50}}"
	for name, layers := range map[string][]string{
		"dotted":         {"name: a\n    static_layer:\n      x: 1\n      upstream.use_retry: 100", other},
		"nested":         {"name: a\n    static_layer:\n      upstream:\n        x: 1\n        use_retry: 100", other},
		"in every layer": {"{name: a, static_layer: {upstream.use_retry: 50}}", "{name: b, static_layer: {upstream.use_retry: 100}}"},
	} {
		before := withLayers(layers...)
		report := compareFiles(t, before, before.edited("use_retry: 100", "use_retry: 0"))
		checkLine(t, name, reasonOf(t, report, "runtime.key.upstream.use_retry"), "use_retry: 0")
	}
}

func TestNoteOnRenamedBootstrap(t *testing.T) {
	t.Parallel()
	bootstrap := tcpProxyWith()["e.yaml"]
	endpoints := edsFile(assignmentOf("db", group("", "1")))["eds.yaml"]
	for _, c := range []struct {
		name, before, after string
		want                bool
	}{
		{"bootstrap", bootstrap, bootstrap, true},
		{"assignment", endpoints, endpoints, false},
		{"first bootstrap", endpoints, bootstrap, false},
		{"last bootstrap", bootstrap, endpoints, false},
	} {
		checkNote(t, c.name, compareFiles(t, fileSet{"a.yaml": c.before}, fileSet{"b.yaml": c.after}), "whatever starts Envoy", c.want)
	}
}

func TestHasConfiguration(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, text string
		want       bool
	}{
		{"bootstrap", "admin: {}\nstatic_resources: {}\n", true},
		{"assignment", edsFile(assignmentOf("web"))["eds.yaml"], true},
		{"response without resources", "version_info: a\nresources: []\n", true},
		{"template", "static_resources:\n  clusters:\n  {{- range .Values.clusters }}\n  - name: {{ . }}\n  {{- end }}\n", true},
		{"Istio object", "apiVersion: networking.istio.io/v1\nkind: VirtualService\nspec: {hosts: [a]}\n", true},
		{"other YAML", "replicas: 2\n", false},
		{"empty file", "", false},
	} {
		if got := files.HasConfiguration(directoryWith(t, profileFor(diag.Envoy), fileSet{"a.yaml": c.text})); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
