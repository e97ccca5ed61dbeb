package testsample

import (
	"slices"
	"testing"
)

func TestOf(t *testing.T) {
	items := []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
	t.Setenv("FULL", "")
	sample := Of(items, 3, 1)
	if len(sample) != 3 || !slices.IsSorted(sample) || !slices.Equal(sample, Of(items, 3, 1)) {
		t.Errorf("got %v, want the same three items in order each time", sample)
	}
	if slices.Equal(sample, Of(items, 3, 2)) {
		t.Errorf("two seeds both give %v", sample)
	}
	t.Setenv("FULL", "1")
	if all := Of(items, 3, 1); !slices.Equal(all, items) {
		t.Errorf("a full run gets %v", all)
	}
}
