package workspace_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	endpoints = `cluster_name: orders
endpoints:
- {locality: {zone: a}, load_balancing_weight: 9, lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}
- {locality: {zone: b}, load_balancing_weight: 1, lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}]}
`
	plain    = "name: orders\ntype: EDS\neds_cluster_config: {service_name: orders, eds_config: {ads: {}}}\n"
	weighted = plain + "common_lb_config: {locality_weighted_lb_config: {}}\n"
)

type files = map[string]string

// openWith writes files into a new directory and returns it with a workspace.
func openWith(t *testing.T, contents files) (*workspace.Workspace, string) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range contents {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	w, err := workspace.Open(t.Context(), workspace.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return w, dir
}

func simulateFiles(t *testing.T, contents files) (results []*simulate.Result) {
	t.Helper()
	w, dir := openWith(t, contents)
	assignments, err := w.Assignments(t.Context(), []string{dir})
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range assignments {
		result, err := simulate.FromResource(a.Resource, diag.Envoy, a.SimulationOptions(nil))
		if err != nil || !result.Accepted() {
			t.Fatalf("%s: %v, %+v", a.File, err, result)
		}
		results = append(results, result)
	}
	return results
}

func inNamespace(namespace, text string) string {
	return fmt.Sprintf("---\nkind: ConfigMap\nmetadata: {namespace: %s}\ndata: {x.yaml: %q}\n", namespace, text)
}

func TestPairing(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name  string
		files files
		want  []string // per result: zone a's percentage, "none" or "ambiguous"
	}{
		{"named pairs", files{"a.clusters.yaml": weighted, "a.endpoints.yaml": endpoints, "b.clusters.yaml": plain, "b.endpoints.yaml": endpoints}, []string{"90", "50"}},
		{"same file before directory", files{"all.yaml": weighted + "---\n" + endpoints, "cds.yaml": plain, "eds.yaml": endpoints}, []string{"90", "50"}},
		{"spare assignment", files{"a.clusters.yaml": weighted, "a.endpoints.yaml": endpoints, "eds.yaml": endpoints}, []string{"90", "90"}},
		{"spare cluster", files{"clusters/a.yaml": weighted, "clusters/b.yaml": plain, "endpoints/a.yaml": endpoints}, []string{"90", "50"}},
		{"parent directory", files{"cds.yaml": weighted, "prod/eds.yaml": endpoints}, []string{"90"}},
		{"sibling directory", files{"staging/cds.yaml": weighted, "prod/eds.yaml": endpoints}, []string{"90"}},
		{"base and overlays", files{"base/cds.yaml": weighted, "overlays/a/eds.yaml": endpoints, "overlays/b/cds.yaml": plain, "overlays/b/eds.yaml": endpoints}, []string{"90", "50"}},
		{"pairs in directories", files{"envoy/cds.yaml": weighted, "envoy/eds.yaml": endpoints, "xds/cds.yaml": plain, "xds/eds.yaml": endpoints}, []string{"90", "50"}},
		{"namespaces", files{"all.yaml": inNamespace("a", weighted) + inNamespace("b", plain) + inNamespace("a", endpoints) + inNamespace("c", endpoints)}, []string{"90", "none"}},
		{"equally near and different", files{"x.yaml": weighted, "y.yaml": plain, "eds.yaml": endpoints}, []string{"90", "50"}},
		{"equally near and equal", files{"x.yaml": weighted, "y.yaml": weighted, "eds.yaml": endpoints}, []string{"90"}},
		{"shared service name", files{"cds.yaml": weighted + "---\n" + strings.Replace(plain, "orders", "other", 1), "eds.yaml": endpoints}, []string{"90", "50"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, r := range simulateFiles(t, tt.files) {
				switch notes := strings.Join(r.Notes.Format(nil), "\n"); {
				case strings.Contains(notes, "ambiguous"):
					got = append(got, "ambiguous")
				case strings.Contains(notes, "no cluster was given"):
					got = append(got, "none")
				default:
					got = append(got, fmt.Sprintf("%.0f", 100*r.Endpoints[0].Share))
				}
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestIgnoreCommentInPairedCluster(t *testing.T) {
	t.Parallel()
	w, dir := openWith(t, files{
		"cds.yaml": weighted + "lb_polcy: RANDOM # edsctl:ignore unknown-field\n", "eds.yaml": endpoints, "eds-next.yaml": endpoints,
	})
	v, err := w.Validate(t.Context(), []string{dir})
	if err != nil || len(v.Findings) != 0 || v.Ignored != 1 {
		t.Errorf("got %v, %d ignored and findings %+v; want one ignored finding", err, v.Ignored, v.Findings)
	}
}

func TestMissingFileInAnotherDirectory(t *testing.T) {
	t.Parallel()
	w, dir := openWith(t, files{"staging/eds.yaml": endpoints})
	if name, _, err := w.ReadReferenced(dir+"/staging/envoy.yaml", "../prod/eds.yaml"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %s, %v; want no file", name, err)
	}
}
