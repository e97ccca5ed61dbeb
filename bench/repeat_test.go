package main

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestMissedRowIsMeasuredAgain(t *testing.T) {
	for _, c := range []struct {
		name       string
		ratios     []float64
		wantRuns   []int
		wantMissed int
		wantRow    string
	}{
		{"met", []float64{1}, []int{5}, 0, "1 1 1.00 2 ok row"},
		{"missed by chance", []float64{3, 1}, []int{5, 15}, 0, "1 1 1.00 2 ok row (measured again with -runs 15)"},
		{"missed twice", []float64{3, 4}, []int{5, 15}, 1, "4 1 4.00 2 MISSED row (measured again with -runs 15)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var table strings.Builder
			var runs []int
			missed, err := measureWithRepeat(&table, options{runs: 5}, "row", func(w io.Writer, o options) (int, error) {
				ratio := c.ratios[len(runs)]
				runs = append(runs, o.runs)
				return row{name: "row"}.print(w, "", ratio, 1, "%g", 2), nil
			})
			if err != nil {
				t.Fatal(err)
			}
			written := strings.Join(strings.Fields(table.String()), " ")
			if missed != c.wantMissed || !slices.Equal(runs, c.wantRuns) || written != c.wantRow {
				t.Errorf("missed %d with runs %v and wrote %q, want %d, %v and %q", missed, runs, &table, c.wantMissed, c.wantRuns, c.wantRow)
			}
		})
	}
}
