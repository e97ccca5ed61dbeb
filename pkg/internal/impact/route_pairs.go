package impact

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/route"
)

// pair is a node on both sides. One is nil if the node was added or removed.
type pair struct{ was, now *route.Node }

// pairUp pairs the children of two nodes, by name first. The order is that of the new side, then what was removed.
func pairUp(before, after []*route.Node) []pair {
	if len(before) == 1 && len(after) == 1 && (before[0].Flow == nil) == (after[0].Flow == nil) {
		return []pair{{before[0], after[0]}}
	}
	pairs := make([]pair, len(after))
	for i, n := range after {
		pairs[i].now = n
	}
	before = slices.Clone(before)
	for _, keyOf := range []func(*route.Node) string{
		func(n *route.Node) string { return fmt.Sprint(n.Name, n.Settings) }, // names can repeat
		func(n *route.Node) string { return n.Name },
		func(n *route.Node) string { return fmt.Sprint(n.Settings) },
		func(n *route.Node) string { return cmp.Or(n.Settings[route.MatchSetting].Text, n.Selector) },
	} {
		waiting := map[string][]int{}
		for i, p := range pairs {
			if p.was == nil {
				key := keyOf(p.now)
				waiting[key] = append(waiting[key], i)
			}
		}
		delete(waiting, "")
		before = slices.DeleteFunc(before, func(n *route.Node) bool {
			key := keyOf(n)
			open := waiting[key]
			if len(open) > 0 {
				pairs[open[0]].was, waiting[key] = n, open[1:]
			}
			return len(open) > 0
		})
	}
	for _, n := range before {
		pairs = append(pairs, pair{was: n})
	}
	return pairs
}

// reordered reports the stretch in which the routes of both sides have a different order. That of virtual hosts has no effect.
func reordered(before []*route.Node, pairs []pair) []diff.Change {
	var now []*route.Node
	kept := map[*route.Node]bool{}
	for _, p := range pairs {
		if p.was != nil && p.now != nil && p.was.Flow != nil {
			now, kept[p.was] = append(now, p.was), true
		}
	}
	was := slices.DeleteFunc(slices.Clone(before), func(n *route.Node) bool { return !kept[n] })
	for len(was) > 0 && was[0] == now[0] {
		was, now = was[1:], now[1:]
	}
	if len(was) == 0 {
		return nil
	}
	for last := len(was) - 1; was[last] == now[last]; last-- {
		was, now = was[:last], now[:last]
	}
	return []diff.Change{{Kind: diff.Route, Field: "order", Old: labels(was), New: labels(now)}}
}

func labels(routes []*route.Node) string {
	names := make([]string, len(routes))
	for i, n := range routes {
		names[i] = cmp.Or(n.Name, "("+n.Selector+")")
	}
	return route.Abbreviate(names)
}
