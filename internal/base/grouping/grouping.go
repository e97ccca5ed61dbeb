// Package grouping groups, converts and counts the items of lists.
package grouping

import (
	"maps"
	"slices"
)

// By collects the items that have the same key, in order of first appearance.
func By[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	positions := map[K]int{}
	groupOf := make([]int, len(items))
	var sizes []int
	for i, item := range items {
		k := key(item)
		at, found := positions[k]
		if !found {
			at = len(sizes)
			positions[k] = at
			sizes = append(sizes, 0)
		}
		groupOf[i] = at
		sizes[at]++
	}

	for _, size := range sizes { // a long list that grows is copied several times
		groups = append(groups, make([]T, 0, size))
	}
	for i, at := range groupOf {
		groups[at] = append(groups[at], items[i])
	}
	return groups
}

// Where returns the items that pass a test, in a new list.
func Where[T any](items []T, passes func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !passes(item) })
}

// Map converts each item.
func Map[T, U any](items []T, convert func(T) U) []U {
	converted := make([]U, len(items))
	for i, item := range items {
		converted[i] = convert(item)
	}
	return converted
}

// Set returns the keys that the items have.
func Set[T any, K comparable](items []T, key func(T) K) map[K]bool {
	keys := map[K]bool{}
	for _, item := range items {
		keys[key(item)] = true
	}
	return keys
}

// Growth returns by how much the number of items with each key grows from one list to the other. It leaves out the keys whose
// number stays the same.
func Growth[T any, K comparable](before, after []T, key func(T) K) map[K]int {
	growth := map[K]int{}
	for _, item := range after {
		growth[key(item)]++
	}
	for _, item := range before {
		growth[key(item)]--
	}
	maps.DeleteFunc(growth, func(_ K, n int) bool { return n == 0 })
	return growth
}

// Distinct returns the first of each set of equal items, in order. It returns nil only for nil.
func Distinct[T comparable](items []T) []T {
	distinct := items[:0:0]
	seen := map[T]bool{}
	for _, item := range items {
		if !seen[item] {
			seen[item] = true
			distinct = append(distinct, item)
		}
	}
	return distinct
}

// Sum adds up the values.
func Sum[N int64 | uint64 | float64](values []N) (sum N) {
	for _, value := range values {
		sum += value
	}
	return sum
}

// GCD returns the greatest common divisor of two counts or weights.
func GCD[N int | uint32 | uint64](a, b N) N {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// Preferring returns the items that pass a test, or all of them if none does.
func Preferring[T any](items []T, passes func(T) bool) []T {
	if some := Where(items, passes); len(some) > 0 {
		return some
	}
	return items
}

// Every reports whether all items pass a test.
func Every[T any](items []T, passes func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !passes(item) })
}

// Union returns a, followed by the elements of b that it lacks.
func Union[T comparable](a, b []T) []T {
	for _, item := range b {
		if !slices.Contains(a, item) {
			a = append(a, item)
		}
	}
	return a
}

// SumOf adds up a count of each item.
func SumOf[T any](items []T, count func(T) int64) (n int64) {
	for _, item := range items {
		n += count(item)
	}
	return n
}
