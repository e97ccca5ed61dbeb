package k8s

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
)

const podJSON = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "namespace": "shop"}}`

var objectTests = []struct {
	name, text string
	want       []string // group, label and lines
}{
	{"documents", "---\n# empty\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: b\n---\n" + podJSON, []string{"apps Deployment b 4-7", " Pod shop/a 9-9"}},
	{"JSON values in a row", podJSON + "\n" + podJSON, []string{" Pod shop/a 1-1", " Pod shop/a 2-2"}},
	{"array", "[\n" + podJSON + ", 1, {}]", []string{" Pod shop/a 2-2"}},
	{"nested Lists", "kind: List\nitems:\n- kind: List\n  items:\n  - " + podJSON, []string{" Pod shop/a 5-5"}},
	{"typed list", "apiVersion: apps/v1\nkind: DaemonSetList\nitems: [{metadata: {name: a}}]", []string{"apps DaemonSet a 3-3"}},
	{"empty list", "apiVersion: v1\nkind: PodList\nitems: null", nil},
	{"kind that ends in List", "{apiVersion: example.com/v1, kind: AllowList, metadata: {name: a}}", []string{"example.com AllowList a 1-1"}},
	{"merge key", "kind: Pod\nx: &m {name: a, namespace: b}\nmetadata: {<<: *m, name: c}", []string{" Pod b/c 1-3"}},
	{"no object", "cluster_name: a", nil},
}

func TestObjects(t *testing.T) {
	for _, tt := range objectTests {
		docs, err := Parse([]byte(tt.text), document.Limits{})
		var got []string
		for _, o := range Objects(docs...) {
			got = append(got, fmt.Sprintf("%s %s %d-%d", o.Group, o, o.Span().Start.Line, o.Span().End.Line))
		}
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestScalars(t *testing.T) {
	docs, err := document.ParseYAML([]byte(`[yes, "yes", Off, 0x10, 010, 1.5, 10s, 192.0.2.1, ~, !!str 1, -Inf]`), document.Limits{})
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(Value(docs[0].Root))
	if want := `[true,"yes",false,16,8,1.5,"10s","192.0.2.1",null,"1","-Inf"]`; err != nil || string(got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func FuzzObjects(f *testing.F) {
	for _, tt := range objectTests {
		f.Add([]byte(tt.text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		docs, _ := Parse(text, document.Limits{}) // the documents before an error count
		for _, o := range Objects(docs...) {
			if _, err := json.Marshal(Value(o.Node)); err != nil || !o.Span().IsKnown() {
				t.Errorf("%s at %v: %v", o, o.Span(), err)
			}
		}
	})
}
