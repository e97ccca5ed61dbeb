package validate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// TestFollowedKeepsVerdict: what is wrong with a bootstrap or a CDS file is the same whether its good EDS file is at hand
// or not.
func TestFollowedKeepsVerdict(t *testing.T) {
	t.Parallel()
	const source = "path_config_source: {path: ./eds.yaml}"
	const v3 = "envoy.config.cluster.v3.Cluster"
	good := fromFile(source)
	cluster := func(field string) string { return strings.Replace(good, "type: EDS", "type: EDS, "+field, 1) }
	cds := func(message, field string) string {
		return `resources: [{"@type": type.googleapis.com/` + message + ", name: v, type: EDS, eds_cluster_config: {eds_config: {" + source + "}}, " + field + "}]"
	}
	read := func(string, string) (string, []byte, error) {
		return "eds.yaml", []byte(`resources: [{"@type": ` + envoyapi.AssignmentURL(envoyapi.V3) + ", cluster_name: v}]"), nil
	}
	tests := []struct {
		name, file, text string
		kind             diag.VerdictKind
		rule             string
	}{
		{"an unknown field of the cluster", "b.yaml", cluster("conect_timeout: 1s"), diag.Rejected, "unknown-field"},
		{"an unknown name of an enum", "b.yaml", cluster("lb_policy: FASTEST"), diag.Rejected, "enum-name-unknown"},
		{"a merge key", "b.yaml", cluster("<<: {connect_timeout: 1s}"), diag.Rejected, "merge-key"},
		{"an unknown field of the bootstrap", "b.yaml", good + "admn: {}", diag.Rejected, "unknown-field"},
		{"an unknown type", "b.yaml", good + `stats_sinks: [{typed_config: {"@type": type.googleapis.com/envoy.config.metrics.v3.No}}]`, diag.Rejected, "any-type-unknown"},
		{"YAML under another name", "b.conf", good, diag.Rejected, "file-extension-mismatch"},
		{"a template", "b.yaml", cluster(`connect_timeout: "${TIMEOUT}"`), diag.Rejected, "template-unrendered"},
		{"in a second document", "b.yaml", "admin: {}\n---\n" + good, diag.Ignored, "multi-document"},
		{"before a second document", "b.yaml", good + "---\nadmin: {}", diag.Accept, ""},
		{"an unknown field by CDS", "cds.yaml", cds(v3, "conect_timeout: 1s"), diag.Accept, ""},
		{"a cluster of v2", "cds.yaml", cds("envoy.api.v2.Cluster", "connect_timeout: 1s"), diag.Rejected, "any-type-unknown"},
		{"one name twice by CDS", "cds.yaml", strings.Replace(cds(v3, ""), "[", `[{"@type": type.googleapis.com/`+v3+", name: v}, ", 1), diag.Rejected, "cluster-name-duplicate"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			judge := func(o eds.Options) (said []string) {
				report := validate.Run(eds.NewLoader(o).Load(tt.file, []byte(tt.text), true).Resources, validate.Options{})
				last := report.Resources[len(report.Resources)-1]
				got := last.Verdicts[diag.Envoy]
				if got.Kind != tt.kind || got.Rule != tt.rule {
					t.Errorf("%s: verdict %+v, want %s by %s", last.File, got, tt.kind, tt.rule)
				}
				for _, f := range report.Findings {
					if f.File == tt.file {
						said = append(said, fmt.Sprint(f.Span, f.Severity, f.Rule, f.Clients[diag.Envoy]))
					}
				}
				return append(said, got.Message)
			}
			if diff := cmp.Diff(judge(eds.Options{}), judge(eds.Options{ReadFile: read})); diff != "" {
				t.Errorf("(-without +with the EDS file):\n%s", diff)
			}
		})
	}
}
