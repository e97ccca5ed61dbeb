package convert

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

func TestOmitted(t *testing.T) {
	t.Parallel()
	const typed = `{"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, cluster_name: a}`
	const response = "version_info: v\nresources: [" + typed + "]\n"
	const bootstrap = "node: {id: i}\nstatic_resources:\n  listeners: [{name: l}]\n  clusters:\n  - {name: a, lb_policy: RANDOM, load_assignment: {cluster_name: a}}\n  - {name: b, type: ORIGINAL_DST}\n"
	for _, tt := range []struct {
		text  string
		shape eds.Shape
		want  string
	}{
		{"cluster_name: a # why", "", "comments"},
		{"cluster_name: 'a # b'", eds.ShapeResponse, ""},
		{"!ignore x: 1\ncluster_name: b\ncluster_name: a", "", "keys tagged !ignore; repeated keys"},
		{"cluster_name: a\n---\nkind: Service", eds.ShapeList, "other content (document 2)"},
		{"apiVersion: v1\nkind: ConfigMap\ndata: {a.yaml: \"cluster_name: a\\nendpoints: []\"}", eds.ShapeList, "the rest of the enclosing document"},
		{response, eds.ShapeAssignment, "response fields (version_info)"},
		{response, eds.ShapeDeltaResponse, ""},
		{"name: a\nttl: 5s\nresource: " + typed, eds.ShapeAny, "Resource fields (name, ttl)"},
		{bootstrap, eds.ShapeCDS, "bootstrap fields (listeners, node)"},
		{bootstrap, eds.ShapeList, "cluster fields (lb_policy, name); clusters without endpoints (b); bootstrap fields (listeners, node)"},
	} {
		out, err := Conversion{Format: eds.JSON, Shape: tt.shape}.Convert([]Input{load(eds.Options{}, "a.yaml", []byte(tt.text))})
		if err != nil {
			t.Errorf("%s: %v", tt.text, err)
			continue
		}
		var got []string
		for _, l := range out.Omitted {
			got = append(got, l.Message)
		}
		if strings.Join(got, "; ") != tt.want {
			t.Errorf("%s\nas %s: got %q, want %q", tt.text, tt.shape, got, tt.want)
		}
	}
}
