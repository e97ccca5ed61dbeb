// Package testsample shortens the tests that repeat one question over a large corpus. They take a fixed sample of it, unless the
// variable FULL is set, as it is in CI.
package testsample

import (
	"math/rand/v2"
	"os"
	"slices"
)

// Full reports whether tests use their whole corpus.
func Full() bool { return os.Getenv("FULL") != "" }

// Of returns n of the items in their original order, or all of them in a full run. The same seed gives the same sample.
func Of[T any](items []T, n int, seed uint64) []T {
	if Full() || len(items) <= n {
		return items
	}
	chosen := rand.New(rand.NewPCG(seed, 0)).Perm(len(items))[:n]
	slices.Sort(chosen)
	sample := make([]T, 0, n)
	for _, i := range chosen {
		sample = append(sample, items[i])
	}
	return sample
}

// Count chooses between the figure for a sample and that for a full run, such as a number of seeds.
func Count(sample, full int) int {
	if Full() {
		return full
	}
	return sample
}
