package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
)

// startUpCopies is how many copies of each program are timed. Starting is mostly mapping the program's file, and what that
// costs depends on the pages that the file happens to have in the cache: with one file each, the same two programs gave
// ratios from 1.1 to 1.9, however often they ran. It is odd, so that one pair is in the middle.
const startUpCopies = 21

// startUp measures `edsctl version`: the least of the runs of each copy, and the pair of copies with the median ratio.
// Only copies that took turns are compared, since the speed of a machine drifts.
func startUp(ctx context.Context, w *tabwriter.Writer, o options, p programs) (missed int, err error) {
	r := row{name: "start-up, against linking endpoint/v3, grpc and cobra", bar: 1.6}
	if !o.wants(r.name) {
		return 0, nil
	}
	o.begins(r.name)
	// All copies stay until the end: a new one would get the pages of one that was removed.
	dir, err := os.MkdirTemp(o.dir, "copies")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	type pair struct{ edsctl, baseline float64 } // seconds
	var pairs []pair
	for i := range startUpCopies {
		edsctl, baseline := filepath.Join(dir, fmt.Sprint("edsctl", i)), filepath.Join(dir, fmt.Sprint("startup", i))
		if err := copyFile(edsctl, p.edsctl, 0o700); err != nil {
			return 0, err
		}
		if err := copyFile(baseline, p.startup, 0o700); err != nil {
			return 0, err
		}
		a, b, err := compare(ctx, 10*o.runs, command{edsctl, "version"}, command{baseline})
		if err != nil {
			return 0, err
		}
		pairs = append(pairs, pair{a.seconds, b.seconds})
	}
	slices.SortFunc(pairs, func(a, b pair) int { return cmp.Compare(a.edsctl/a.baseline, b.edsctl/b.baseline) })
	median := pairs[len(pairs)/2]
	return r.print(w, "", median.edsctl, median.baseline, "%.4g s", r.bar), nil
}
