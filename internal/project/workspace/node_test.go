package workspace_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/workspace"
)

const (
	emptyBootstrap = "static_resources: {clusters: [{name: a, load_assignment: {cluster_name: a}}]}"
	configMap      = "kind: ConfigMap\ndata:\n  edge.yaml: |\n    " + emptyBootstrap + "\n---\n"
)

var nodeTests = []struct {
	name  string
	files files
	want  string // id/cluster/zone of each bootstrap
}{
	{"inline, in two containers", files{"x.yaml": "containers:\n- args: [--service-node, n, --service-cluster c, --config-yaml, '" + emptyBootstrap + "']\n" +
		"- args: [--config-yaml, '" + emptyBootstrap + "']\n"}, "n/c/ //"},
	{"ConfigMap and workload", files{"x.yaml": configMap + "containers:\n- command: [envoy, -c, /etc/edge.yaml]\n  args: [--service-node, n, --service-zone, a]\n"}, "n//a"},
	{"workload of another file", files{"x.yaml": configMap + "containers:\n- args: [-c, /etc/other.yaml, --service-node, n]\n"}, "//"},
	{"Compose", files{"envoy.yaml": emptyBootstrap, "compose.yml": "services: {proxy: {command: --service-cluster c --service-zone $ZONE}}"}, "/c/"},
	{"workload in any manifest", files{"x.yaml": configMap, "y.yaml": "args: [-c, /etc/edge.yaml, --service-node, n]"}, "n//"},
	{"renamed by a volume", files{"edge.yaml": emptyBootstrap, "envoy.yaml": emptyBootstrap,
		"compose.yml": "{command: --service-node n, volumes: ['./edge.yaml:/etc/envoy/envoy.yaml:ro']}"}, "n// //"},
	{"renamed by COPY", files{"edge.yaml": emptyBootstrap, "Dockerfile": "COPY edge.yaml /e.yaml\nCMD envoy -c /e.yaml --service-node n"}, "n//"},
	{"mounted from the parent", files{"a/envoy.yaml": emptyBootstrap, "b/envoy.yaml": emptyBootstrap,
		"run.sh": "docker run -v $(pwd)/b:/etc/envoy/ envoy --service-node n"}, "// n//"},
	{"through a shell", files{"envoy.yaml": emptyBootstrap, "compose.yml": "command: [sh, -c, envoy -c $CONF --service-node n]"}, "n//"},
	{"Dockerfile", files{"edge.yaml": emptyBootstrap, "Dockerfile": "# envoy -c edge.yaml --service-node old\nCMD [\"envoy\", \"-c\", \"/edge.yaml\", \\\n \"--service-node\", \"n\"]\n"}, "n//"},
}

func TestNodeFromCommandLines(t *testing.T) {
	t.Parallel()
	for _, tt := range nodeTests {
		t.Run(tt.name, func(t *testing.T) {
			w, dir := openWith(t, tt.files)
			assignments, err := w.Assignments(t.Context(), []string{dir})
			var nodes []string
			for _, a := range assignments {
				nodes = append(nodes, a.Bootstrap.NodeID+"/"+a.Bootstrap.NodeCluster+"/"+a.Bootstrap.NodeLocality.GetZone())
			}
			if got := strings.Join(nodes, " "); err != nil || got != tt.want {
				t.Errorf("got %q, %v; want %q", got, err, tt.want)
			}
		})
	}
}

// FuzzDeployment covers container command lines, references between the keys of a ConfigMap, and pairing.
func FuzzDeployment(f *testing.F) {
	for _, tt := range nodeTests {
		f.Add(tt.files["x.yaml"])
	}
	f.Add(weighted + "---\n" + endpoints)
	f.Add("data:\n  a.yaml: |\n    dynamic_resources: {cds_config: {path: b.yaml}}\n    " + emptyBootstrap + "\n  b.yaml: |\n" +
		"    resources: [{'@type': type.googleapis.com/envoy.config.cluster.v3.Cluster, name: b, type: EDS, eds_cluster_config: {eds_config: {path: b.yaml}}}]\n")
	w, err := workspace.Open(f.Context(), workspace.Config{PathMap: []workspace.PathMapping{{From: "/", To: f.TempDir()}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		report := w.Report(w.Parse("x.yaml", []byte(text), true).File, workspace.Profile{}, false)
		for _, finding := range report.Findings {
			if finding.ResourceIndex >= len(report.Resources) {
				t.Errorf("%s refers to resource %d of %d", finding.Rule, finding.ResourceIndex, len(report.Resources))
			}
		}
	})
}
