package testsample

import (
	"slices"
	"strconv"
	"testing"
)

func numbersBelow(n int) []int {
	var numbers []int
	for i := range n {
		numbers = append(numbers, i)
	}
	return numbers
}

func TestOf(t *testing.T) {
	items := numbersBelow(10)
	t.Setenv("FULL", "")
	sample := Of(items, 3, 1, strconv.Itoa)
	if len(sample) != 3 || !slices.IsSorted(sample) || !slices.Equal(sample, Of(items, 3, 1, strconv.Itoa)) {
		t.Errorf("got %v, want the same three items in order each time", sample)
	}
	if slices.Equal(sample, Of(items, 3, 2, strconv.Itoa)) {
		t.Errorf("two seeds both give %v", sample)
	}
	t.Setenv("FULL", "1")
	if all := Of(items, 3, 1, strconv.Itoa); !slices.Equal(all, items) {
		t.Errorf("a full run gets %v", all)
	}
}

func TestAddedItemReplacesAtMostOnePick(t *testing.T) {
	t.Setenv("FULL", "")
	items := numbersBelow(500)
	before := Of(items[1:], 100, 1, strconv.Itoa)

	kept := 0
	for _, item := range Of(items, 100, 1, strconv.Itoa) {
		if slices.Contains(before, item) {
			kept++
		}
	}
	if kept < 99 {
		t.Errorf("only %d of 100 picks were kept", kept)
	}
}
