package rewrite

import (
	"slices"
	"testing"
)

func TestRouteWeights(t *testing.T) {
	for _, tt := range []struct {
		before []int64
		share  float64 // of the first cluster
		want   []int64
	}{
		{[]int64{10, 990}, 0.25, []int64{250, 750}},
		{[]int64{1, 2}, 0.05, []int64{5, 95}},
		{[]int64{1, 1}, 0.001, []int64{1, 999}},
		{[]int64{0, 2, 1}, 0.05, []int64{3, 38, 19}},
		{[]int64{100, 0}, 0.07, []int64{7, 93}},
		{[]int64{5, 60, 35}, 1, []int64{100, 0, 0}},
		{[]int64{5, 95}, 0, []int64{0, 100}},
		{[]int64{1}, 0.5, nil},
		{[]int64{1, 0, 0}, 0.5, nil},
		{[]int64{1, -1}, 0.5, nil},
		{[]int64{1, 2147483647, 1}, 0.001, nil},
	} {
		s := RouteSplit{clusters: []string{"a", "b", "c"}[:len(tt.before)], weights: tt.before}
		if got, err := s.solve("a", tt.share); !slices.Equal(got, tt.want) || (err != nil) != (tt.want == nil) {
			t.Errorf("%v to %v: got %v, %v; want %v", tt.before, tt.share, got, err, tt.want)
		}
	}
}
