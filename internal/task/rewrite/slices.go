package rewrite

import "slices"

func where[T any](all []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !test(v) })
}

// preferring returns the elements that pass a test, or all of them if none does.
func preferring[T any](all []T, test func(T) bool) []T {
	if some := where(all, test); len(some) > 0 {
		return some
	}
	return all
}

func every[T any](all []T, test func(T) bool) bool {
	return !slices.ContainsFunc(all, func(v T) bool { return !test(v) })
}
