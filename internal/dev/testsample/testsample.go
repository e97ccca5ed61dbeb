// Package testsample shortens the tests that repeat one question over a large corpus. They take a fixed sample of it, unless the
// variable FULL is set, as it is in CI.
package testsample

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// Full reports whether tests use their whole corpus.
func Full() bool { return os.Getenv("FULL") != "" }

// Of returns n of the items in their original order, or all of them in a full run. It picks by a hash of the seed and each item's
// name, so an added item replaces at most one other.
func Of[T any](items []T, n int, seed uint64, name func(T) string) []T {
	if Full() || len(items) <= n {
		return items
	}

	ranked := make([]int, len(items))
	hashes := make([]uint64, len(items))
	for i, item := range items {
		ranked[i] = i
		hashes[i] = xxhash.Sum64String(fmt.Sprintf("%d %s", seed, name(item)))
	}
	slices.SortStableFunc(ranked, func(a, b int) int { return cmp.Compare(hashes[a], hashes[b]) })

	chosen := ranked[:n]
	slices.Sort(chosen)
	sample := make([]T, 0, n)
	for _, i := range chosen {
		sample = append(sample, items[i])
	}
	return sample
}

// OfNames is Of for items that are their own names.
func OfNames(names []string, n int, seed uint64) []string {
	return Of(names, n, seed, func(name string) string { return name })
}

// Count chooses between the figure for a sample and that for a full run, such as a number of seeds.
func Count(sample, full int) int {
	if Full() {
		return full
	}
	return sample
}
