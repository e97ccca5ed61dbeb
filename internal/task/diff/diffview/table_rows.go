package diffview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxShifts bounds how many rows of endpoints and of localities text and Markdown show; JSON has all.
const maxShifts = 20

// shiftKind is what a row of the traffic table is about, in the order of the table.
type shiftKind uint8

const (
	lossShift shiftKind = iota
	destinationShift
	priorityShift
	localityShift
	hostShift
)

// shiftRow is one line of the traffic table.
type shiftRow struct {
	kind shiftKind
	name string
	diff.Shift
	weighted diff.Shift // if the table has both locality modes
	busy     diff.Shift // of a host
	more     int        // further hosts with the same figures
}

// shiftRows are the lines of the traffic table, the sums first.
func shiftRows(t *diff.Traffic) (rows []shiftRow) {
	add := func(kind shiftKind, name string, s diff.Shift) {
		rows = append(rows, shiftRow{kind: kind, name: name, Shift: s})
	}
	if t.Dropped.Before != 0 || t.Dropped.After != 0 {
		add(lossShift, "dropped", t.Dropped)
	}
	if t.Unavailable.Before != 0 || t.Unavailable.After != 0 {
		add(lossShift, "unavailable", t.Unavailable)
	}
	if t.LocalReply.Delta != 0 {
		add(destinationShift, "local reply", t.LocalReply)
	}
	if t.Untraced.Delta != 0 {
		add(destinationShift, "untraced", t.Untraced)
	}
	for _, c := range t.Clusters {
		add(destinationShift, "cluster "+c.Name, c.Shift)
	}
	if mayHaveEndpoint(t, func(e simulate.Endpoint) bool { return e.Priority > 0 }) {
		for _, p := range t.Priorities {
			add(priorityShift, report.PriorityName(p.Priority), p.Shift)
		}
	}
	if mayHaveEndpoint(t, func(e simulate.Endpoint) bool { return e.Locality != simulate.LocalityID{} }) {
		for _, l := range t.Localities {
			add(localityShift, report.LocalityName(l.Priority, l.LocalityID), l.Shift)
		}
	}
	rows = slices.Grow(rows, len(t.Endpoints))
	for _, e := range t.Endpoints {
		rows = append(rows, shiftRow{kind: hostShift, name: e.Address, Shift: e.Shift, busy: e.UnderLoad()})
	}
	return rows
}

// mayHaveEndpoint reports whether either version has a matching endpoint. Traffic that was read from JSON does not list them.
func mayHaveEndpoint(t *diff.Traffic, matches func(simulate.Endpoint) bool) bool {
	if t.Before == nil || t.After == nil {
		return true
	}
	return slices.ContainsFunc(t.Before.Endpoints, matches) || slices.ContainsFunc(t.After.Endpoints, matches)
}

// rowsOfBothModes has a row for everything that moves in either locality mode. It fails if the modes cannot share a table.
func rowsOfBothModes(t *diff.Traffic) (rows []shiftRow, ok bool) {
	flat, flatOK := shiftsByName(t)
	weighted, weightedOK := shiftsByName(t.LocalityWeighted)
	if !flatOK || !weightedOK || slices.ContainsFunc(t.Modes(), dependsOnLoad) {
		return nil, false
	}
	seen := map[string]bool{}
	for _, row := range slices.Concat(shiftRows(t), shiftRows(t.LocalityWeighted)) {
		if !seen[row.name] {
			seen[row.name] = true
			rows = append(rows, shiftRow{kind: row.kind, name: row.name, Shift: flat[row.name], weighted: weighted[row.name]})
		}
	}
	slices.SortStableFunc(rows, func(a, b shiftRow) int { return cmp.Compare(a.kind, b.kind) })
	return rows, true
}

// shiftsByName returns the figures of every possible row of one cluster, including those that do not move. It fails if a
// version is not accepted or has an address twice.
func shiftsByName(t *diff.Traffic) (shifts map[string]diff.Shift, ok bool) {
	shifts = map[string]diff.Shift{"dropped": t.Dropped, "unavailable": t.Unavailable}
	collect := func(r *simulate.Result, before, after float64) bool {
		if r == nil || !r.Accepted() || len(r.Clusters) > 0 {
			return false
		}
		add := func(name string, share float64) {
			s := shifts[name]
			s.Before += before * share
			s.After += after * share
			s.Delta = s.After - s.Before
			shifts[name] = s
		}
		for _, p := range r.Priorities {
			add(report.PriorityName(p.Priority), p.Share)
			for _, l := range p.Localities {
				add(report.LocalityName(p.Priority, l.LocalityID), l.Share)
			}
		}
		addresses := map[string]bool{}
		for i := range r.Endpoints {
			addresses[r.Endpoints[i].Address] = true
			add(r.Endpoints[i].Address, r.Endpoints[i].Share)
		}
		return len(addresses) == len(r.Endpoints)
	}
	return shifts, collect(t.Before, 1, 0) && collect(t.After, 0, 1)
}

// mergeEqualHosts keeps the first of the hosts whose figures print alike, and counts the others in its row.
func mergeEqualHosts(rows []shiftRow) (merged []shiftRow) {
	hosts, merged := layout.Partition(rows, func(row shiftRow) bool { return row.kind == hostShift })
	printed := map[[3]diff.Shift][4]string{} // thousands of hosts may have only a few different shares
	figures := func(row shiftRow) [4]string {
		shifts := [...]diff.Shift{row.Shift, row.weighted, row.busy}
		texts, isKnown := printed[shifts]
		if !isKnown {
			texts = [...]string{beforeAndAfter(row.Shift), layout.Signed(row.Delta), beforeAndAfter(row.weighted), beforeAndAfter(row.busy)}
			printed[shifts] = texts
		}
		return texts
	}

	for _, equal := range layout.GroupBy(hosts, figures) {
		equal[0].more = len(equal) - 1
		merged = append(merged, equal[0])
	}
	return merged
}

// limitRows keeps the first of too many localities or hosts, and one that moves in each direction.
func limitRows(rows []shiftRow) (kept []shiftRow, omitted int) {
	direction := func(row shiftRow) [3]bool { return [...]bool{row.Before == 0, row.After == 0, row.Delta > 0} }
	for _, same := range layout.GroupBy(rows, func(row shiftRow) shiftKind { return row.kind }) {
		var rest []shiftRow
		if same[0].kind >= localityShift && len(same) > maxShifts {
			same, rest = layout.Shortlist(same, layout.ManyItems, direction)
		}
		kept = append(kept, same...)
		for _, row := range rest {
			omitted += 1 + row.more
		}
	}
	return kept, omitted
}
