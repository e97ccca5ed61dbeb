package envoy

import (
	"fmt"
	"strings"
	"testing"
)

// labelled is an endpoint per map of labels, all in one locality.
func labelled(labels ...map[string]any) []Group {
	g := Group{Locality: &Locality{Zone: "a"}}
	for i, l := range labels {
		g.Endpoints = append(g.Endpoints, Endpoint{Address: fmt.Sprint(i + 1), Metadata: l})
	}
	return []Group{g}
}

// selectors reads "a a,b" as two selectors, the second one with two keys.
func selectors(text string) []Selector {
	var out []Selector
	for word := range strings.FieldsSeq(text) {
		out = append(out, Selector{Keys: strings.Split(word, ",")})
	}
	return out
}

// served lists the addresses with a share as "1=0.5 2=0.5", and what finds no endpoint as "503=1".
func served(r *Result) string {
	var out []string
	for _, e := range r.Endpoints {
		if e.Share > 0 {
			out = append(out, fmt.Sprintf("%s=%.4g", e.Address, e.Share))
		}
	}
	if r.Unavailable > 0 {
		out = append(out, fmt.Sprintf("503=%.4g", r.Unavailable))
	}
	return strings.Join(out, " ")
}

// TestRedundantKeys: with allow_redundant_keys Envoy 1.40 sorts the selectors by number of keys. All was measured with 400
// requests each, but for a key that is written twice: Envoy's keys are a set.
func TestRedundantKeys(t *testing.T) {
	t.Parallel()
	labels := labelled(map[string]any{"a": "x"}, map[string]any{"a": "x", "b": "y"}, map[string]any{"b": "y", "c": "z"}, map[string]any{"c": "z"})
	all := map[string]any{"a": "x", "b": "y", "c": "z"}
	anyFallback := func(s []Selector) []Selector { s[0].Fallback = AnyEndpoint; return s }
	single := func(s []Selector) []Selector { s[1].SingleHostPerSubset = true; return s }
	tests := []struct {
		name      string
		selectors []Selector
		match     map[string]any
		ordered   bool // without the flag
		want      string
	}{
		{"the longer one comes first", selectors("a a,b"), all, false, "2=1"},
		{"whatever the order", selectors("a,b a"), all, false, "2=1"},
		{"equal ones stay in order", selectors("c b,c a a,b"), all, false, "3=1"},
		{"equal ones, the other order", selectors("c a,b b,c"), all, false, "2=1"},
		{"a key twice counts once", selectors("c,c a,b"), all, false, "2=1"},
		{"the longest has no host", selectors("a a,b"), map[string]any{"a": "x", "b": "no"}, false, "503=1"},
		{"the longest is not asked for", selectors("a a,b"), map[string]any{"a": "x", "q": "1"}, false, "1=0.5 2=0.5"},
		{"another option moves along", single(selectors("a a,b")), all, false, "2=1"},
		{"a longer one hides a fallback", anyFallback(selectors("a a,b")), map[string]any{"a": "no"}, false, "503=1"},
		{"without the flag it does not", anyFallback(selectors("a a,b")), map[string]any{"a": "no"}, true, "1=0.25 2=0.25 3=0.25 4=0.25"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			in := Input{Groups: labels, Match: tt.match, Policy: Policy{Subset: &Subset{Selectors: tt.selectors, AllowRedundantKeys: !tt.ordered}}}
			if got := served(in.build(t).Compute()); got != tt.want {
				t.Errorf("shares %q, want %q", got, tt.want)
			}
		})
	}
}

func TestSubsetNamesOfAHostAreBounded(t *testing.T) {
	t.Parallel()
	keys, metadata := strings.Split("abcdefghijkl", ""), map[string]any{}
	for _, key := range keys {
		metadata[key] = []any{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9"}
	}

	s := &Subset{ListAsAny: true}
	if few, many := len(s.subsetNames(keys[:3], metadata)), len(s.subsetNames(keys, metadata)); few != 1000 || many != maxSubsetNames {
		t.Errorf("got %d names for 3 keys and %d for 12", few, many)
	}
}
