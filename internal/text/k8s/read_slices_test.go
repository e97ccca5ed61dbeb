package k8s

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	sliceYAML = "kind: EndpointSlice\nports:\n- port: 80\n"
	sliceJSON = `{"kind": "EndpointSlice", "ports": [{"port": 80}]}`
)

var sliceTests = []struct {
	name, text string
	slices     int
	err        string
}{
	{"documents", "---\n" + sliceYAML + "--- # next\n" + sliceYAML + "---\n", 2, ""},
	{"JSON stream", "\ufeff" + sliceJSON + "\r\n" + sliceJSON, 2, ""},
	{"other kinds", "kind: List\nitems:\n- {kind: Other, ports: x}\n- " + sliceJSON, 1, ""},
	{"typed list", "kind: EndpointSliceList\nitems: [{ports: [{port: 80}]}]", 1, ""},
	{"merge key", "kind: EndpointSlice\nx: &p {port: 80}\nports: [{<<: *p}]", 1, ""},
	{"concatenated", sliceYAML + sliceYAML, 0, `line 4: key "kind" already set in map`},
	{"quoted port", sliceYAML + "---\n" + sliceYAML + "- port: \"81\"\n", 0, "line 8: ports[1].port: expected a number up to 65535, found string"},
	{"large port", sliceYAML + "- port: 70000\n", 0, "line 4: ports[1].port: expected a number up to 65535, found number 70000"},
	{"in a list", "kind: List\nitems:\n- kind: EndpointSlice\n  endpoints:\n  - addresses: [a]\n  - addresses: b\n", 0, "line 6: endpoints[1].addresses: expected a list, found string"},
	{"array", "[" + sliceJSON + "]", 1, ""},
	{"items of the wrong type", "kind: List\nitems: {a: b}", 0, "line 2: items: expected a list, found object"},
	{"syntax", sliceYAML + "---\na: b: c\n", 0, "line 5: illegal map value"},
}

func TestReadSlices(t *testing.T) {
	for _, tt := range sliceTests {
		got, err := ReadSlices([]byte(tt.text))
		if fmt.Sprint(err) != cmp.Or(tt.err, "<nil>") || len(got) != tt.slices {
			t.Errorf("%s: got %d slices and error %v, want %d and %q", tt.name, len(got), err, tt.slices, tt.err)
		}
		for _, s := range got {
			if !slices.Equal(s.Ports, []EndpointPort{{Port: 80}}) {
				t.Errorf("%s: got ports %v", tt.name, s.Ports)
			}
		}
	}
}

func TestHealth(t *testing.T) {
	for conditions, want := range map[string]string{
		"":                                "HEALTHY",
		"ready: false":                    "UNHEALTHY",
		"ready: false, terminating: true": "DRAINING",
		"ready: false, terminating: true, serving: false": "DRAINING",
	} {
		got, err := ReadSlices([]byte(sliceYAML + "endpoints: [{conditions: {" + conditions + "}}]"))
		if err != nil {
			t.Fatal(err)
		}
		if health := got[0].Endpoints[0].Health().String(); health != want {
			t.Errorf("{%s}: got %s, want %s", conditions, health, want)
		}
	}
}

func FuzzReadSlices(f *testing.F) {
	for _, tt := range sliceTests {
		f.Add(tt.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := ReadSlices([]byte(text)); err != nil && strings.Contains(err.Error(), "cannot unmarshal") {
			t.Errorf("the error shows Go types: %v", err)
		}
	})
}
