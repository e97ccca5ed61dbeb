package admindump

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/text/document"
)

func fromYAML(t *testing.T, text string) *Dump {
	t.Helper()
	docs, err := document.ParseYAML([]byte(text), document.Limits{})
	if err != nil {
		t.Fatal(err)
	}
	return FromNode(docs[0].Root, len(text))
}

func TestFromNodeReadsPartsOfADump(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]contents{
		"configs: [{static_clusters: [{}, {}]}, {route_config: {}}]": {CDS: Section{Present: true}, Static: 2, Routes: 1},
		"{versionInfo: 7, dynamicListeners: [{name: http}]}":         {LDS: Section{true, "7"}, Listeners: 1},
		"{endpoint_config: {}, error_state: wrong type}":             {Endpoints: 1},
	} {
		if diff := cmp.Diff(want, contentsOf(fromYAML(t, text))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
	}
}

func TestFromNodeWritesJSON(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{a: yes, b: ~, c: 'x"y', d: [1, {}]}`:      `{"a":true,"b":null,"c":"x\"y","d":["1",{}]}`,
		`{clusterName: web, metadata: {a: b}}`:      `{"cluster_name":"web"}`,
		`{a: &shared {b: c}, d: *shared}`:           `{"a":{"b":"c"},"d":{"b":"c"}}`,
		`{lbEndpoints: [{endpoint: a}, {more: b}]}`: `{"lb_endpoints":[{}]}`,
		`{lb_endpoints: []}`:                        `{"lb_endpoints":[]}`,
	} {
		if got := fromYAML(t, "endpoint_config: "+text).Endpoints[0].Assignment; string(got) != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestFromNodeKeepsWhatPrecedesASyntaxError(t *testing.T) {
	t.Parallel()
	const want = `{"cluster_name":"web","policy":null}`
	for _, damaged := range []string{`tr`, `"cut`, `?`} {
		text := `{"endpoint_config": {"cluster_name": "web", "policy": ` + damaged
		_, err := document.ParseJSON([]byte(text), document.Limits{})
		syntax, ok := errors.AsType[*document.SyntaxError](err)
		if !ok {
			t.Fatalf("%s: got %v, want a syntax error", text, err)
		}
		got := FromNode(syntax.Read.Root, len(text)).Endpoints
		if len(got) != 1 || string(got[0].Assignment) != want {
			t.Errorf("%s: got %+v, want the assignment %s", text, got, want)
		}
	}
}

func TestFromNodeCutsDeepNesting(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ open, end string }{{"[", "]"}, {`{"a":`, "}"}} {
		nest := func(depth int, value string) string {
			return strings.Repeat(tt.open+" ", depth) + value + strings.Repeat(tt.end, depth)
		}
		want := strings.ReplaceAll(nest(64, "null"), " ", "")
		if got := fromYAML(t, "bootstrap: "+nest(70, "x")).Bootstrap; string(got) != want {
			t.Errorf("got %s, want 64 levels", got)
		}
	}
}

func TestFromNodeLimitsAliasesButNotSize(t *testing.T) {
	t.Parallel()
	const megabyte = 1 << 20
	large := fromYAML(t, "{bootstrap: "+strings.Repeat("x", 2*megabyte)+", last_updated: noon}")
	if large.Started != "noon" {
		t.Error("the end of a large dump was lost")
	}

	// Each line doubles the previous one, to 16 MB in all.
	text := "bootstrap:\n- &a0 " + strings.Repeat("x", 1024) + "\n"
	for i := range 13 {
		text += fmt.Sprintf("- &a%d [*a%d, *a%d]\n", i+1, i, i)
	}
	if size := len(fromYAML(t, text).Bootstrap); size == 0 || size > 2*megabyte {
		t.Errorf("the aliases expanded to %d bytes", size)
	}
}
