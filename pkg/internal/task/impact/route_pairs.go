package impact

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

type nodePair = pairing.Pair[node]

// pairNodes pairs the children of two nodes by the requests that they match, and only then by name, because generated names
// contain indexes.
func pairNodes(before, after []*node) []nodePair {
	if len(before) == 1 && len(after) == 1 && (before[0].Flow == nil) == (after[0].Flow == nil) {
		return []nodePair{{Old: before[0], New: after[0]}}
	}
	match := func(n *node) string {
		_, partial := n.Settings[route.FractionSetting]
		return fmt.Sprint(cmp.Or(n.Settings[route.MatchSetting], route.Setting{Text: n.Selector}), partial)
	}
	return pairing.By(before, after,
		func(n *node) string { return fmt.Sprint(n.Name, n.Settings) }, // matches and names can repeat
		func(n *node) string { return fmt.Sprint(n.Settings) },
		func(n *node) string { return n.Name + match(n) },
		match,
		func(n *node) string { return n.Name },
		func(n *node) string { return cmp.Or(n.Settings[route.MatchSetting].Text, n.Selector) },
		func(n *node) string { // a route without a name whose conditions were edited
			if n.Flow == nil || n.Name != "" {
				return ""
			}
			return destination(*n)
		})
}

// reordered reports the stretch in which the routes of both sides have a different order. That of virtual hosts has no effect.
func reordered(before []*node, pairs []nodePair) []diff.Change {
	var now []*node
	kept := map[*node]bool{}
	for _, p := range pairs {
		if p.Old != nil && p.New != nil && p.Old.Flow != nil {
			now, kept[p.Old] = append(now, p.Old), true
		}
	}
	was := slices.DeleteFunc(slices.Clone(before), func(n *node) bool { return !kept[n] })
	for len(was) > 0 && was[0] == now[0] {
		was, now = was[1:], now[1:]
	}
	if len(was) == 0 {
		return nil
	}
	for last := len(was) - 1; was[last] == now[last]; last-- {
		was, now = was[:last], now[:last]
	}
	return []diff.Change{{Kind: diff.Route, Field: "order", Old: labels(was...), New: labels(now...)}}
}

func labels(routes ...*node) string {
	names := grouping.Map(routes, func(n *node) string { return cmp.Or(n.Name, "("+n.Selector+")") })
	return phrase.List(names, phrase.Many)
}
