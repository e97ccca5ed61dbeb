package grouping

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestMapAndSet(t *testing.T) {
	items := []string{"a", "B", "b"}
	if got := Map(items, strings.ToLower); !slices.Equal(got, []string{"a", "b", "b"}) {
		t.Errorf("Map = %q", got)
	}
	if got := Set(items, strings.ToLower); !maps.Equal(got, map[string]bool{"a": true, "b": true}) {
		t.Errorf("Set = %v", got)
	}
}

func TestGrowth(t *testing.T) {
	got := Growth([]string{"gone", "kept", "more"}, []string{"KEPT", "more", "More", "new"}, strings.ToLower)
	if want := map[string]int{"gone": -1, "more": 1, "new": 1}; !maps.Equal(got, want) {
		t.Errorf("Growth = %v, want %v", got, want)
	}
}
