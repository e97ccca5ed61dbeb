package eds

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
)

func TestTooManyEntries(t *testing.T) {
	text := "static_resources: {clusters: [&l [" + strings.Repeat("{},", 400) + "]" + strings.Repeat(",*l", 400) + "]}"
	resources := NewLoader(Options{}).Load("a.yaml", []byte(text), true).Resources
	if len(resources) != 1 || !hasRule(resources[0].Problems, "limit-exceeded") {
		t.Errorf("got %d resources, want one with limit-exceeded", len(resources))
	}
}

func TestProblemsAreAbridgedButCounted(t *testing.T) {
	key := strings.Repeat("k", 1<<20)
	text := "cluster_name: a\nendpoints: [{metadata: {filter_metadata: {? " + key + " : {" + strings.Repeat("a: 1,", 101) + "}}}}, {priority: x}]"
	problems := NewLoader(Options{}).Load("a.yaml", []byte(text), true).Resources[0].Problems
	if len(problems) != 101 {
		t.Fatalf("got %d problems, want 100 duplicate keys and one wrong type", len(problems))
	}
	for i, want := range map[int]bool{0: false, 99: true, 100: false} {
		if got := strings.HasPrefix(problems[i].Message, "details omitted"); got != want {
			t.Errorf("problem %d (%s): abridged = %v, want %v", i, problems[i].Rule, got, want)
		}
	}
}

func TestShareMetadata(t *testing.T) {
	const a, b = `"metadata": {"filter_metadata": {"a": {"v": 1}}}`, `"metadata": {"filter_metadata": {"b": {}}}`
	text := []byte(`{"cluster_name": "a", "endpoints": [{"priority": 1, "lb_endpoints": [{` + a + `}, {"health_status": "HEALTHY", ` + a +
		`, "load_balancing_weight": 2}, {` + a + `,` + b + `}, {` + b + `}, {}], "locality": {}}, {}], "policy": {}}`)
	want := NewLoader(Options{}).Load("a.json", text, true).Resources[0].Assignment
	got := NewLoader(Options{ShareMetadata: true}).Load("a.json", text, true).Resources[0].Assignment
	if !proto.Equal(got, want) {
		t.Fatalf("got  %v\nwant %v", got, want)
	}
	if e := got.Endpoints[0].LbEndpoints; e[0].Metadata != e[1].Metadata {
		t.Error("equal metadata is not shared")
	}
	if e := want.Endpoints[0].LbEndpoints; e[0].Metadata == e[1].Metadata {
		t.Error("metadata is shared by default")
	}
}
