package simulateview

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The rows of a table with exact figures. A large service gets fewer, because its localities matter more than its hosts.
const (
	maxTreeRows      = 30
	maxLargeTreeRows = 16
)

// foldedRows flattens the tree, with one row for the equal hosts of a locality. If too many rows remain, it summarizes the
// hosts of each locality.
func (t shareTable) foldedRows(showAll bool) (rows []shareRow, summarized bool) {
	tree := t.tree()
	if showAll {
		return flatten(tree, 0), false
	}
	hosts := max(len(t.main().keys), len(t[0].keys))
	limit := maxTreeRows
	if hosts > report.LargeInput {
		limit = maxLargeTreeRows
	}
	isShort := hosts <= layout.ManyItems
	if isShort || countLevels(tree) <= limit { // merging leaves every level its row
		if rows = flatten(mergeEqualRows(tree), 0); isShort || len(rows) <= limit {
			return rows, false
		}
	}
	if own, others := layout.Partition(tree, shareRow.isHost); len(own) > 0 {
		tree = append(others, levelRow("all endpoints", own))
	}
	tree = summarize(tree)
	if rows = flatten(tree, 0); len(rows) > maxTreeRows {
		rows = flatten(mergeLocalities(tree), 0)
	}
	return rows, true
}

func (row shareRow) isHost() bool { return row.endpoint != nil }

func countLevels(tree []shareRow) (n int) {
	for i := range tree {
		if row := &tree[i]; row.endpoint == nil {
			n += 1 + countLevels(row.children)
		}
	}
	return n
}

// appendEndpoints adds those of the hosts at any depth of a tree.
func appendEndpoints(endpoints []*simulate.Endpoint, tree []shareRow) []*simulate.Endpoint {
	for i := range tree {
		if e := tree[i].endpoint; e != nil {
			endpoints = append(endpoints, e)
		}
		endpoints = appendEndpoints(endpoints, tree[i].children)
	}
	return endpoints
}

func flatten(tree []shareRow, depth int) (rows []shareRow) {
	for _, row := range tree {
		row.depth = depth
		rows = append(rows, row)
		rows = append(rows, flatten(row.children, depth+1)...)
	}
	return rows
}

// mergeEqualRows gives one row to the hosts of a level that have the same figures.
func mergeEqualRows(tree []shareRow) (merged []shareRow) {
	const leastEqual = 3 // naming the second of two hosts costs only a line
	keys := grouping.Map(tree, func(row shareRow) string {
		if !row.isHost() || row.endpoint.Sampled != nil {
			return ""
		}
		return fmt.Sprintln(row.health, row.reason, row.weight, row.figures)
	})
	counts, isShown := map[string]int{}, map[string]bool{}
	for _, key := range keys {
		counts[key]++
	}
	for i, row := range tree {
		switch key := keys[i]; {
		case key == "" || counts[key] < leastEqual:
			row.children = mergeEqualRows(row.children)
			merged = append(merged, row)
		case !isShown[key]:
			isShown[key] = true
			row.name = layout.EqualHostsName(row.name, counts[key]-1)
			merged = append(merged, row)
		}
	}
	return merged
}

// summarize replaces the rows of hosts with their number in the rows above.
func summarize(tree []shareRow) []shareRow {
	return grouping.Map(tree, func(row shareRow) shareRow {
		if endpoints := appendEndpoints(nil, row.children); len(endpoints) > 0 {
			row.health, row.reason = countHealth(endpoints).text(""), ""
		}
		row.hosts, row.children = layout.Partition(row.children, shareRow.isHost)
		row.children = summarize(row.children)
		return row
	})
}

// mergeLocalities keeps the largest summarized rows of each level, and one in each state of health.
func mergeLocalities(tree []shareRow) []shareRow {
	isLocality := func(row shareRow) bool { return len(row.hosts) > 0 && len(row.children) == 0 }
	localities, others := layout.Partition(tree, isLocality)
	if len(localities) <= layout.ManyItems {
		return grouping.Map(tree, func(row shareRow) shareRow {
			row.children = mergeLocalities(row.children)
			return row
		})
	}
	largest := func(row shareRow) float32 {
		return float32(slices.Max(grouping.Map(row.figures, func(f figures) float64 { return f.share })))
	}
	shown, rest := layout.Shortlist(layout.WorstFirst(localities, largest), layout.ManyItems, func(row shareRow) [2]bool {
		hasHealthy := slices.ContainsFunc(row.hosts, func(host shareRow) bool { return isHealthy(host.endpoint) })
		hasOthers := slices.ContainsFunc(row.hosts, func(host shareRow) bool { return !isHealthy(host.endpoint) })
		return [2]bool{hasHealthy, hasOthers}
	})
	if len(rest) > 0 {
		sum := levelRow(fmt.Sprintf("... and %d more, together", len(rest)), rest)
		sum.children = nil
		shown = append(shown, sum)
	}
	return append(mergeLocalities(others), shown...)
}
