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

func TestDistinct(t *testing.T) {
	items := []int{2, 2, 1, 2, 3}
	if got := Distinct(items); !slices.Equal(got, []int{2, 1, 3}) {
		t.Errorf("Distinct = %v", got)
	}
	if !slices.Equal(items, []int{2, 2, 1, 2, 3}) {
		t.Errorf("the input became %v", items)
	}
	if Distinct([]int{}) == nil {
		t.Error("an empty list became nil")
	}
}
