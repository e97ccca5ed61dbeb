package textedit

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
)

// TestYAMLFromJSON keeps the order of the keys and every value, as another library reads them.
func TestYAMLFromJSON(t *testing.T) {
	t.Parallel()
	const in = `{"b":[],"a":{"z":null,"y":"yes","x":"1"},"list":[{"k":1e-7,"s":"a: b # c"},[true,"two\nlines\n"," \u2028\u0007\u007fé"]],"empty":{}}`
	const want = `b: []
a:
  z: null
  "y": "yes"
  x: "1"
list:
- k: 1e-7
  s: "a: b # c"
- - true
  - "two\nlines\n"
  - " \u2028\u0007\u007fé"
empty: {}
`
	got, err := yamlFromJSON([]byte(in))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	sameInYAML(t.Errorf, []byte(in))
	for _, bad := range []string{"", "{", "a: 1"} {
		if out, err := yamlFromJSON([]byte(bad)); err == nil {
			t.Errorf("%q gives %q", bad, out)
		}
	}
}

// TestYAMLFromJSONAnyStrings does the same for whatever keys and texts there are.
func TestYAMLFromJSONAnyStrings(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		in, err := json.Marshal(map[string]any{
			"map":  rapid.MapOf(rapid.String(), rapid.String()).Draw(t, "map"),
			"list": rapid.SliceOf(rapid.Float64Range(-1e12, 1e12)).Draw(t, "list"),
		})
		if err != nil {
			t.Fatal(err)
		}
		sameInYAML(t.Errorf, in)
	})
}

func sameInYAML(errorf func(string, ...any), in []byte) {
	text, err := yamlFromJSON(in)
	if err != nil {
		errorf("%s: %v", in, err)
		return
	}
	var want, got any
	if err := json.Unmarshal(in, &want); err != nil {
		errorf("%v", err)
	}
	if err := sigsyaml.Unmarshal(text, &got); err != nil {
		errorf("%s\nis not YAML: %v", text, err)
		return
	}
	if diff := cmp.Diff(want, got); diff != "" {
		errorf("%s\n(-want +got):\n%s", text, diff)
	}
}

func TestQuoteEscapesBidirectionalControls(t *testing.T) {
	t.Parallel()
	if got, want := Quote("ü\u202e"), `"ü\u202e"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// yamlFromJSON writes a JSON document as YAML in block style, the keys in their order. Errors: data is not JSON.
func yamlFromJSON(data []byte) ([]byte, error) {
	doc, err := document.ParseJSON(data, document.Limits{MaxBytes: len(data)})
	if err != nil {
		return nil, err
	}
	l, err := literal.FromNode(doc.Root)
	if err != nil {
		return nil, err
	}
	s := &style{eol: "\n", step: 2}
	return []byte(strings.Join(s.inBlock(l, document.Node{}, 0), "\n") + "\n"), nil
}
