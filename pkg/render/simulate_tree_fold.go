package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxTreeRows is the size beyond which a tree of shares gives ranges in place of exact figures.
const maxTreeRows = 60

// foldedTree is tree with one row for the equal hosts of a locality, unless showAll is set. If too many rows remain, it
// merges the hosts that are in the same state, and then localities; remarks say so.
func foldedTree(columns []column, compared, showAll bool) (rows []shareRow, remarks []string) {
	const leastEqual = 3 // naming the second of two hosts costs only a line
	all := tree(columns, compared)
	if compared {
		columns = columns[1:]
	}
	addIdleReasons(all, columns)
	if showAll {
		return all, nil
	}
	rows = mergeHosts(all, leastEqual, (*shareRow).figures)
	if len(rows) <= maxTreeRows {
		return rows, nil
	}
	rows = mergeHosts(all, 2, (*shareRow).state)
	if len(rows) > maxTreeRows {
		rows = mergeLocalities(rows)
	}
	for _, c := range columns {
		if text := extremes(c.result); text != "" && len(columns) > 1 {
			remarks = append(remarks, c.title+": "+text)
		} else if text != "" {
			remarks = append(remarks, text)
		}
	}
	return rows, append(remarks, "--show-all lists every host")
}

// state keeps the hosts that get requests apart from those that get none.
func (row *shareRow) state() string {
	return fmt.Sprintln(row.health, row.reason, mapped(row.shares, func(share float64) bool { return share > 0 }))
}

func (row *shareRow) figures() string {
	if row.endpoint.Sampled != nil {
		return row.name
	}
	return fmt.Sprintln(row.health, row.reason, row.weight, row.shares, row.busy)
}

// mergeHosts gives one row to the hosts of a locality that have the same key, if there are at least a number of them.
func mergeHosts(rows []shareRow, least int, key func(*shareRow) string) (merged []shareRow) {
	for _, run := range splitBefore(rows, func(row *shareRow) bool { return row.endpoint == nil }) {
		parent, hosts := run[0], run[1:]
		peers := make(map[*simulate.Endpoint][]shareRow, len(hosts))
		for _, group := range groupBy(hosts, func(row shareRow) string { return key(&row) }) {
			for _, row := range group {
				peers[row.endpoint] = group
			}
		}
		merged = append(merged, parent)
		for _, row := range hosts {
			switch group := peers[row.endpoint]; {
			case len(group) < least:
				merged = append(merged, row)
			case group[0].endpoint == row.endpoint:
				row.name = equalHostsName(row.name, len(group)-1)
				row.members = group
				merged = append(merged, row)
			}
		}
	}
	return merged
}

// mergeLocalities keeps the largest localities of each priority, and one for each combination of the states of hosts.
func mergeLocalities(rows []shareRow) (merged []shareRow) {
	isLocality := func(row *shareRow) bool { return row.endpoint == nil && row.busy != nil }
	states := func(locality []shareRow) string {
		each := mapped(locality[1:], func(host shareRow) string { return host.state() })
		slices.Sort(each)
		return fmt.Sprint(each)
	}
	for _, run := range splitBefore(rows, func(row *shareRow) bool { return row.busy == nil }) {
		localities := worstFirst(splitBefore(run[1:], isLocality), func(l []shareRow) float32 { return float32(slices.Max(l[0].shares)) })
		shown, rest := shortlist(localities, manyItems, states)
		merged = append(merged, run[0])
		merged = append(merged, slices.Concat(shown...)...)
		if len(rest) == 0 {
			continue
		}
		sum := shareRow{depth: run[0].depth + 1, name: fmt.Sprintf("... and %d more, together", len(rest))}
		sum.shares = make([]float64, len(run[0].shares))
		sum.busy = make([]float64, len(run[0].shares))
		for _, locality := range rest {
			for i := range sum.shares {
				sum.shares[i] += locality[0].shares[i]
				sum.busy[i] += locality[0].busy[i]
			}
		}
		merged = append(merged, sum)
	}
	return merged
}

// splitBefore cuts the rows before each one that starts a part of the tree.
func splitBefore(rows []shareRow, starts func(*shareRow) bool) (runs [][]shareRow) {
	start := 0
	for i := 1; i <= len(rows); i++ {
		if i == len(rows) || starts(&rows[i]) {
			runs = append(runs, rows[start:i])
			start = i
		}
	}
	return runs
}

// rangeCell shows a figure of a row, or its range if the hosts of the row differ.
func (row *shareRow) rangeCell(figure func(*shareRow) float64, format func(float64) string) gridCell {
	least, most := row.bounds(figure)
	if format(least) == format(most) {
		return figureCell(format(least))
	}
	return figureCell(format(least) + " to " + format(most))
}

func (row *shareRow) bounds(figure func(*shareRow) float64) (least, most float64) {
	least = figure(row)
	most = least
	for i := range row.members {
		least = min(least, figure(&row.members[i]))
		most = max(most, figure(&row.members[i]))
	}
	return least, most
}

// spread returns the hosts with the smallest and the largest share, and the mean, among those that get requests. The hosts are
// nil if none does.
func spread(r *simulate.Result) (least, most *simulate.Endpoint, mean float64) {
	var sum, count float64
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if e.Share == 0 {
			continue
		}
		sum += e.Share
		count++
		if most = cmp.Or(most, e); e.Share > most.Share {
			most = e
		}
		if least = cmp.Or(least, e); e.Share < least.Share {
			least = e
		}
	}
	return least, most, sum / max(count, 1)
}

// extremes describes the spread. It is empty if the shares are equal.
func extremes(r *simulate.Result) string {
	least, most, mean := spread(r)
	if most == nil || most.Share-least.Share < roundingError {
		return ""
	}
	return fmt.Sprintf("largest share: %s, %s (%.1f times the mean); smallest: %s, %s",
		most.Address, phrase.PercentColumn(most.Share), most.Share/mean, least.Address, phrase.PercentColumn(least.Share))
}
