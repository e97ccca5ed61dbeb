package istio

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
)

func TestScan(t *testing.T) {
	const pod = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "namespace": "shop"}}`
	for _, tt := range []struct {
		name, text string
		want       []string
		complete   bool
	}{
		{"documents", "---\n# empty\n---\n" + pod + "\n---\napiVersion: v1\nkind: Node\nmetadata: {name: b}\n", []string{"Pod shop/a", "Node b"}, true},
		{"JSON values in a row", pod + "\n" + pod, []string{"Pod shop/a", "Pod shop/a"}, true},
		{"List", `{"apiVersion": "v1", "kind": "List", "items": [` + pod + `]}`, []string{"Pod shop/a"}, true},
		{"typed list", "apiVersion: v1\nkind: PodList\nitems: [{metadata: {name: a}}]", []string{"Pod a"}, true},
		{"merge key", "apiVersion: v1\nkind: Pod\nx: &m {name: a, namespace: b}\nmetadata: {<<: *m, name: c}", []string{"Pod b/c"}, true},
		{"braces for another program", "apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {alert: '{{ $value }}'}}", []string{"Pod a"}, true},
		{"template that parses", pod + "\n---\napiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .Name }}\n", []string{"Pod shop/a"}, false},
		{"quoted template", "apiVersion: v1\nkind: Pod\nmetadata: {name: '{{ .Name }}'}", nil, false},
		{"syntax error", pod + "\n---\napiVersion: v1\nkind: [", []string{"Pod shop/a"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := Scan("a.yaml", []byte(tt.text), document.Limits{})
			var got []string
			for _, o := range m.Objects {
				got = append(got, o.String())
			}
			if !slices.Equal(got, tt.want) || m.Complete() != tt.complete {
				t.Errorf("got %q, complete %t", got, m.Complete())
			}
		})
	}
	if m := Scan("README.yaml", []byte("text: every object has an apiVersion"), document.Limits{}); m != nil {
		t.Errorf("got %+v for a file without objects", m)
	}
}

func TestRouteWithoutItsGateway(t *testing.T) {
	m := manifest(t, "a.yaml", rule, `{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: edge}, spec: {gateways: [edge]}}`)
	if notes := findUnevaluated([]*Manifest{m}, &Translation{}).Notes("edsctl validate .").Format(nil); len(notes) != 1 || !strings.Contains(notes[0], "VirtualService edge (a.yaml:3)") {
		t.Errorf("got %q", notes)
	}
}

func FuzzTranslate(f *testing.F) {
	f.Add(strings.Join([]string{cartService, cartDeployment, livePod, liveSlice, node, rule}, "\n---\n"))
	f.Add(`{apiVersion: v1, kind: ConfigMap, metadata: {name: istio}, data: {mesh: "rootNamespace: a"}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if m := Scan("a.yaml", []byte(text), document.Limits{}); m != nil {
			_, _ = Translate(t.Context(), []*Manifest{m}, &Options{Companion: new(recorder).run, All: true, Callers: PossibleReplicas})
		}
	})
}
