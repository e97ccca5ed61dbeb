package layout

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Every report for people is shortened in the same way: it groups equal items, puts the worst first, shows some of each
// kind, and counts the rest.

// A list of more than ManyItems of one kind is shortened to FewItems.
const (
	ManyItems = 10
	FewItems  = 3
)

// MaxVariants is the number of different values that are still told apart among the items of one kind.
const MaxVariants = 5

// ShowsEverything reports whether the user has asked for a report that is not shortened.
func (o Options) ShowsEverything() bool { return o.ShowAll || o.Verbose }

func GroupBy[T any, K comparable](items []T, key func(T) K) [][]T { return grouping.By(items, key) }

// WorstFirst returns the items in descending order of a score, which it computes once for each. Equal ones keep their order.
func WorstFirst[T any, S cmp.Ordered](items []T, score func(T) S) []T {
	type scored struct {
		item  T
		score S
	}
	ranked := grouping.Map(items, func(item T) scored { return scored{item, score(item)} })
	slices.SortStableFunc(ranked, func(a, b scored) int { return cmp.Compare(b.score, a.score) })
	return grouping.Map(ranked, func(s scored) T { return s.item })
}

// Shortlist keeps the first item of every kind, so that a common problem cannot hide a rare one, and then the earliest
// others up to a limit.
func Shortlist[T any, K comparable](items []T, limit int, kind func(T) K) (shown, rest []T) {
	room := ShownOf(len(items), limit, false) - len(GroupBy(items, kind))
	seen := map[K]bool{}
	return Partition(items, func(item T) bool {
		if k := kind(item); !seen[k] {
			seen[k] = true
			return true
		}
		room--
		return room >= 0
	})
}

// Samples shortens a list of one kind to a limit. If the items have only a few variants, it keeps one of each.
func Samples[T any](items []T, limit int, variant func(T) string) (shown, rest []T) {
	if len(GroupBy(items, variant)) > MaxVariants {
		variant = func(T) string { return "" }
	}
	return Shortlist(items, limit, variant)
}

func Partition[T any](items []T, test func(T) bool) (passed, failed []T) {
	passes := grouping.Map(items, test)
	count := 0
	for _, ok := range passes {
		if ok {
			count++
		}
	}

	passed, failed = slices.Grow(passed, count), slices.Grow(failed, len(items)-count)
	for i, item := range items {
		if passes[i] {
			passed = append(passed, item)
		} else {
			failed = append(failed, item)
		}
	}
	return passed, failed
}

func PointersTo[T any](items []T) []*T {
	pointers := make([]*T, len(items))
	for i := range items {
		pointers[i] = &items[i]
	}
	return pointers
}

// Fold groups the items whose notes are equal, and more than a few whose notes are of one kind. Each group starts with its
// largest note. A kind that has only a few different texts, in however many places, keeps them apart.
func Fold[T any](items []T, note func(T) diag.Note) [][]T {
	type key struct{ kind, text, line string }
	type entry struct {
		item T
		size float64
		key
	}
	entries := PointersTo(grouping.Map(items, func(item T) entry {
		n := note(item)
		return entry{item, n.Size, key{n.Kind(), n.Text, n.Format(nil)}}
	}))

	for _, kind := range GroupBy(entries, func(e *entry) string { return e.kind }) {
		variants := GroupBy(kind, func(e *entry) string { return e.text })
		if len(variants) > FewItems {
			variants = [][]*entry{kind}
		}
		for _, similar := range variants {
			isMany := len(GroupBy(similar, func(e *entry) string { return e.line })) > FewItems
			for _, e := range similar {
				if isMany {
					e.key = similar[0].key
				} else {
					e.key = key{line: e.line}
				}
			}
		}
	}

	return grouping.Map(GroupBy(entries, func(e *entry) key { return e.key }), func(group []*entry) []T {
		largestFirst := WorstFirst(group, func(e *entry) float64 { return e.size })
		return grouping.Map(largestFirst, func(e *entry) T { return e.item })
	})
}

// ShownOf returns how many of n items are shown under a limit, if that is not 0. It never hides just one, since the line
// that says so would take its place.
func ShownOf(n, limit int, showAll bool) int {
	if showAll || limit == 0 || n <= limit+1 {
		return n
	}
	return limit
}

func AndMore(hidden int, unit string) string {
	return fmt.Sprintf("... and %d more %s (--show-all)", hidden, unit)
}

// EqualHostsName names the row of a host, which may also stand for more hosts with the same figures.
func EqualHostsName(address string, more int) string {
	if more == 0 {
		return address
	}
	return fmt.Sprintf("%s and %d more, each", address, more)
}
