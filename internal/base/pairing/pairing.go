// Package pairing matches the items of an old and a new version by name and file.
package pairing

import (
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// Key identifies an item. Owner and File decide only between items of the same Name.
type Key struct{ Name, Owner, File string }

// Pair is an item before and after a change. The side that lacks it is nil.
type Pair[T any] struct{ Old, New *T }

// Match pairs items by name. Two sides with one item each are a pair whatever their names. Where a name is repeated, items
// with the same owner and the longest common path suffix are paired first, so that old/prod/eds.yaml is compared with
// new/prod/eds.yaml, and then files that were renamed within a directory. The order is that of the new side, followed by
// what only the old side has.
func Match[T any](before, after []*T, keyOf func(*T) Key) []Pair[T] {
	if len(before) == 1 && len(after) == 1 {
		return []Pair[T]{{before[0], after[0]}}
	}
	deepest := 0
	for _, item := range after {
		deepest = max(deepest, strings.Count(keyOf(item).File, "/")+1)
	}
	var keys []func(*T) Key
	matchBy := func(part func(*T) string) {
		for _, sameOwner := range []bool{true, false} {
			keys = append(keys, func(item *T) Key {
				key := keyOf(item)
				key.File = part(item)
				if !sameOwner {
					key.Owner = ""
				}
				return key
			})
		}
	}
	for depth := deepest; depth > 0; depth-- {
		matchBy(func(item *T) string { return pathSuffix(keyOf(item).File, depth) })
	}
	for depth := deepest - 1; depth > 0; depth-- {
		matchBy(func(item *T) string { return pathSuffix(path.Dir(keyOf(item).File), depth) })
	}
	matchBy(titleOrFolder(after, keyOf))
	matchBy(titleOrFolder(before, keyOf))
	matchBy(func(*T) string { return "" })
	return pairsOf(before, after, keys, func(Key) bool { return true })
}

// titleOrFolder pairs an item of the given side in eu.yaml with one of the other side in the directory eu.
func titleOrFolder[T any](side []*T, keyOf func(*T) Key) func(*T) string {
	isOnSide := grouping.Set(side, func(item *T) *T { return item })
	return func(item *T) string {
		if isOnSide[item] {
			return keyOf(item).title()
		}
		return keyOf(item).folder()
	}
}

// title returns the name of the file without its extension, or "" if that only repeats the item's name.
func (k Key) title() string {
	if title := strings.TrimSuffix(path.Base(k.File), path.Ext(k.File)); title != k.Name {
		return title
	}
	return ""
}

func (k Key) folder() string { return path.Base(path.Dir(k.File)) }

// By pairs the items that have the same key, trying each kind of key in turn. An empty key matches nothing. The order is
// that of Match.
func By[T any](before, after []*T, keys ...func(*T) string) []Pair[T] {
	return pairsOf(before, after, keys, func(key string) bool { return key != "" })
}

func pairsOf[T any, K comparable](before, after []*T, keys []func(*T) K, usable func(K) bool) []Pair[T] {
	partners := slices.Repeat([]int{-1}, len(after))
	left := make([]int, len(before))
	for i := range left {
		left[i] = i
	}
	for _, keyOf := range keys {
		left = Extend(partners, left, func(i int) K { return keyOf(before[i]) }, func(j int) (K, bool) {
			key := keyOf(after[j])
			return key, usable(key)
		})
	}
	pairs := make([]Pair[T], len(after))
	for j, i := range partners {
		pairs[j].New = after[j]
		if i >= 0 {
			pairs[j].Old = before[i]
		}
	}
	for _, i := range left {
		pairs = append(pairs, Pair[T]{Old: before[i]})
	}
	return pairs
}

// Extend gives each new item that has a key and no partner the first old item in left with the same key. partners has the
// old index of each new item, or -1. Extend returns what remains of left.
func Extend[K comparable](partners, left []int, oldKey func(int) K, newKey func(int) (K, bool)) []int {
	if len(left) == 0 {
		return left
	}
	waiting := map[K][]int{}
	for j, i := range partners {
		if i >= 0 {
			continue
		}
		if key, ok := newKey(j); ok {
			waiting[key] = append(waiting[key], j)
		}
	}
	return slices.DeleteFunc(left, func(i int) bool {
		key := oldKey(i)
		open := waiting[key]
		if len(open) > 0 {
			partners[open[0]] = i
			waiting[key] = open[1:]
		}
		return len(open) > 0
	})
}

// Fit is equal for the files between which Match can choose only by their order.
type Fit struct {
	file, dir int
	byTitle   bool
}

// FitOf says how well the path of an item fits that of a lone one.
func FitOf(item, lone Key) Fit {
	a, b := item.File, lone.File
	return Fit{commonSuffix(a, b), commonSuffix(path.Dir(a), path.Dir(b)), item.folder() == lone.title()}
}

// commonSuffix counts the elements with which both paths end.
func commonSuffix(a, b string) (elements int) {
	for elements <= strings.Count(a, "/") && pathSuffix(a, elements+1) == pathSuffix(b, elements+1) {
		elements++
	}
	return elements
}

func pathSuffix(name string, elements int) string {
	parts := strings.Split(name, "/")
	return strings.Join(parts[max(0, len(parts)-elements):], "/")
}
