package route

import (
	"cmp"
	"maps"
	"slices"
)

// takers finds the first route that takes all requests of a set, without asking every route. Such a route's start begins that
// of the set, and each of its conditions is one of the set's, so it is filed under its start and its rarest condition.
type takers struct {
	routes  []*requestSet
	filed   map[takerKey][]int // ascending indexes
	lengths []int              // of the starts in filed, ascending
}

type takerKey struct{ start, condition string }

func newTakers(routes []*requestSet) *takers {
	uses := map[string]int{}
	for _, r := range routes {
		for _, condition := range r.conditions {
			uses[condition]++
		}
	}

	t := &takers{routes: routes, filed: map[takerKey][]int{}}
	lengths := map[int]bool{}
	for i, r := range routes {
		if r.partial {
			continue
		}

		var key takerKey
		if r.start != "/" { // every path has that start
			key.start = r.start
		}
		if len(r.conditions) > 0 {
			key.condition = slices.MinFunc(r.conditions, func(a, b string) int { return cmp.Compare(uses[a], uses[b]) })
		}
		t.filed[key] = append(t.filed[key], i)
		lengths[len(key.start)] = true
	}
	t.lengths = slices.Sorted(maps.Keys(lengths))
	return t
}

// first returns the lowest index below end of a route that takes a set, or else end. takes must imply requestSet.contains.
func (t *takers) first(set *requestSet, end int, takes func(route, set *requestSet) bool) int {
	conditions := slices.Concat([]string{""}, set.conditions, set.implied)
	for _, length := range t.lengths {
		if length > len(set.start) {
			break
		}
		for _, condition := range conditions {
			candidates := t.filed[takerKey{set.start[:length], condition}]
			ahead, _ := slices.BinarySearch(candidates, end)
			if i := slices.IndexFunc(candidates[:ahead], func(i int) bool { return takes(t.routes[i], set) }); i >= 0 {
				end = candidates[i]
			}
		}
	}
	return end
}

// lastChance returns the index of the first route that takes all of a set, or the number of routes if there is none.
func (t *takers) lastChance(set *requestSet) int {
	return t.first(set, len(t.routes), (*requestSet).contains)
}
