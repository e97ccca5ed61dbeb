// Package grouping groups the items of a list in a stable order.
package grouping

// By collects the items that have the same key, in order of first appearance.
func By[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	positions := map[K]int{}
	for _, item := range items {
		k := key(item)
		at, found := positions[k]
		if !found {
			at = len(groups)
			positions[k] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], item)
	}
	return groups
}
