package simulate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

func mustParse(t *testing.T, text string) selector.Selector {
	t.Helper()
	s, err := selector.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func places(refs []selector.Ref) string {
	var texts []string
	for _, r := range refs {
		texts = append(texts, fmt.Sprintf("%d.%d", r.Group, r.Index))
	}
	return strings.Join(texts, " ")
}

func TestSelectorLists(t *testing.T) {
	cla := assignment(t)
	for _, tt := range []struct{ text, want, unmatched string }{
		{"10.0.0.1,db.example", "0.0 1.2", ""},
		{"10.0.0.1,10.0.0.1,[2001:db8::1]:80", "0.0 1.0", ""},
		{"10.0.0.0/31,10.0.0.2/31", "0.0 0.1", ""},
		{"eu/a/1,us/b,health=UNKNOWN", "0.0 1.0 1.1 1.2", ""},
		{"version=v1,metadata.envoy.lb.version=2", "0.0 0.1", ""},
		{"10.0.0.0/8,10.0.0.1,10.0.0.2", "0.0 0.1", ""},
		{"10.0.0.0/8,10.0.0.1", "0.0 0.1", ""},
		{"address=10.0.0.0/31,address=10.0.0.0/8", "0.0 0.1", ""},

		// Each member must match together with the other terms.
		{"10.0.0.1,10.0.0.7", "0.0", "10.0.0.7"},
		{"zone=a,priority=0,zone=b", "0.0 0.1", "zone=b,priority=0"},
		{"zone=x,zone=y", "", "zone=x zone=y"},
		{"10.0.0.1,10.0.0.1:81", "0.0", "10.0.0.1:81"},
		{"db.example,db.example:1", "1.2", "db.example:1"},

		// These narrow.
		{"eu/a/1,10.0.0.2", "0.1", ""},
		{"us/b,/run/s.sock", "1.1", ""},
		{"us/b,db", "", "us/b,db"},
		{"address!=10.0.0.1,address!=db.example", "0.1 1.0 1.1", ""},
	} {
		refs, misses := selector.SelectEach(mustParse(t, tt.text), cla)
		var unmatched []string
		for _, err := range misses {
			unmatched = append(unmatched, selector.Unmatched(err))
		}
		if places(refs) != tt.want || strings.Join(unmatched, " ") != tt.unmatched {
			t.Errorf("%s picks %q and misses %q, want %q and %q", tt.text, places(refs), unmatched, tt.want, tt.unmatched)
		}
	}
}

func TestSocketThatLooksLikeALocalityNarrows(t *testing.T) {
	cla := assignment(t)
	cla.GetEndpoints()[1].GetLbEndpoints()[1].GetEndpoint().GetAddress().GetPipe().Path = "/run/s"
	if refs, err := mustParse(t, "us/b,/run/s").Select(cla); places(refs) != "1.1" {
		t.Errorf("got %v, %v; want only the socket", refs, err)
	}
}

func TestComplement(t *testing.T) {
	for text, want := range map[string][]string{
		"10.0.0.1,10.0.0.2":         {"address!=10.0.0.1,address!=10.0.0.2"},
		"zone=a,version!=v1,zone=b": {"version=v1", "zone!=a,zone!=b"},
		`eu/a,hostname="a,b"`:       {"locality!=eu/a", `hostname!="a,b"`},
		"cluster=a,zone=b":          nil,
	} {
		if got := selector.Complement(mustParse(t, text)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestClusterNameWinsOverAssignmentName(t *testing.T) {
	r := &eds.Resource{Name: "web", Assignment: assignment(t)}
	s := mustParse(t, "cluster=web,10.0.0.1")
	view := selector.View(r, "canary")
	if refs, err := s.Select(view); places(refs) != "0.0" {
		t.Errorf("alone: got %v, %v", refs, err)
	}

	view.Endpoints = append(view.Endpoints, selector.View(r, "web").GetEndpoints()...)
	if refs, err := s.Select(view); places(refs) != "2.0" {
		t.Errorf("beside the cluster web: got %v, %v", refs, err)
	}
}

func TestSecretValuesAreNotListed(t *testing.T) {
	labels, err := structpb.NewStruct(map[string]any{
		"api_token": "hunter2x", "api_keys": map[string]any{"gold": "hunter2x"}, "url": "https://me:hunter2x@example.com",
		"DB_PASS": "hunter2x", "bypass": "cache", "author": "ann",
	})
	if err != nil {
		t.Fatal(err)
	}
	cla := assignment(t)
	cla.GetEndpoints()[0].GetLbEndpoints()[0].GetMetadata().FilterMetadata["envoy.lb"] = labels
	cla.GetEndpoints()[0].GetLbEndpoints()[0].GetMetadata().FilterMetadata["api_keys"] = labels

	for prefix, want := range map[string]string{"bypass=": "[bypass=cache]", "author=": "[author=ann]"} {
		if got := fmt.Sprint(selector.Complete(prefix, cla)); got != want {
			t.Errorf("%s completes to %s, want %s", prefix, got, want)
		}
	}
	for _, prefix := range []string{"DB_PASS=", "metadata.api_keys.author=", "api_token=", "api_token!=", "api_keys.gold=", "metadata.envoy.lb.url="} {
		_, err := mustParse(t, prefix+"x").Select(cla)
		if shown := fmt.Sprint(err, selector.Complete(prefix, cla)); strings.Contains(shown, "hunter2x") || !strings.Contains(shown, "[redacted]") {
			t.Errorf("%s shows %s", prefix, shown)
		}
	}
}
