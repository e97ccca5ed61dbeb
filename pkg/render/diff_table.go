package render

import (
	"cmp"
	"fmt"
	"math"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// maxShifts bounds how many endpoints and localities the traffic of a text or markdown shows; JSON has all.
const maxShifts = 20

// traffic describes how one client's requests move.
func (p diffParts) traffic(t *diff.Traffic) blocks {
	var page blocks
	if t.LocalityWeighted == nil {
		page = p.shifts(t, "")
	} else {
		page = append(p.shifts(t, "locality weights ignored"), p.shifts(t.LocalityWeighted, "locality-weighted")...)
	}
	return append(page, notes{texts: t.Notes, indent: "  ", wrap: wrapAlways})
}

// shifts is the table of one client. mode names the locality mode if both are shown.
func (p diffParts) shifts(t *diff.Traffic, mode string) (page blocks) {
	client := t.Client + ", " + policies(t)
	title := "Traffic"
	if mode != "" {
		client += ", " + mode
		title += ", " + mode
	}
	shifts := grid{header: []string{"", "before", "after", "change"}, indent: "  ", overflow: namesAbove}
	switch p.medium {
	case inText:
		page.add(gap{}, line("", "traffic (%s)", client))
	case inMarkdown:
		shifts.header[0] = client
	case inHTML:
		shifts.title = title
		shifts.header[0] = "destination"
	}
	if verdict := verdictShift(t); verdict != "" {
		page.add(paragraph{prefix: "  ", text: plain(verdict), wrap: wrapAlways, multiline: true, problem: true})
	}
	rows, omitted := shiftRows(t, p.showAll || p.verbose)
	for _, r := range rows {
		cells := []gridCell{textCell(r.name), shareCell(r.Before), shareCell(r.After), changeCell(r.Delta)}
		shifts.rows = append(shifts.rows, cells)
	}
	switch {
	case len(rows) > 0:
		page.add(shifts)
	case t.Others.Count > 0 || p.medium != inText:
	case p.notComputed:
		page.add(line("  ", "shares are unchanged, apart from changes whose effect is not computed (below)"))
	default:
		page.add(line("  ", "shares are unchanged"))
	}
	for _, remark := range shiftRemarks(t, omitted) {
		page.add(line("  ", "%s", remark))
	}
	return page
}

// signed is a difference of shares in percentage points: two decimals, more for one that is smaller.
func signed(delta float64) string {
	switch abs := math.Abs(delta); {
	case abs < 1e-12:
		return "0"
	case abs < 0.00005:
		return fmt.Sprintf("%+.2g", delta*100)
	default:
		return fmt.Sprintf("%+.2f", delta*100)
	}
}

// shiftRemarks returns the lines below a traffic table from which some rows were omitted.
func shiftRemarks(t *diff.Traffic, omitted int) []string {
	var lines []string
	if omitted > 0 {
		lines = append(lines, escape.Count(omitted, "more row")+" not shown (--show-all)")
	}
	if t.Others.Count > 0 {
		lines = append(lines, fmt.Sprintf("%s changed by under 0.005 points each (total %s)", escape.Count(t.Others.Count, "other endpoint"), signed(t.Others.Delta)))
	}
	if t.KeysMoved != nil {
		lines = append(lines, phrase.PercentColumn(*t.KeysMoved)+" of the hash keys move to another endpoint")
	}
	return lines
}

// policies are the policy, or that before and after.
func policies(t *diff.Traffic) string {
	if t.OldPolicy == "" {
		return cmp.Or(t.Policy, "policy unknown")
	}
	return t.OldPolicy + " -> " + t.Policy
}

// shiftRow is one line of the traffic table.
type shiftRow struct {
	name string
	diff.Shift
}

// shiftRows are the lines of the traffic table, the sums first.
func shiftRows(t *diff.Traffic, showAll bool) (rows []shiftRow, omitted int) {
	add := func(name string, s diff.Shift) { rows = append(rows, shiftRow{name, s}) }
	if t.Dropped.Before != 0 || t.Dropped.After != 0 {
		add("dropped", t.Dropped)
	}
	if t.Unavailable.Before != 0 || t.Unavailable.After != 0 {
		add("unavailable", t.Unavailable)
	}
	if t.LocalReply.Delta != 0 {
		add("local reply", t.LocalReply)
	}
	if t.Untraced.Delta != 0 {
		add("untraced", t.Untraced)
	}
	for _, c := range t.Clusters {
		add("cluster "+c.Name, c.Shift)
	}
	for _, p := range t.Priorities {
		add(fmt.Sprintf("priority %d", p.Priority), p.Shift)
	}
	for i, l := range t.Localities {
		if i == maxShifts && !showAll {
			omitted = len(t.Localities) - i
			break
		}
		add(fmt.Sprintf("P%d %s", l.Priority, l.LocalityID), l.Shift)
	}
	for i, e := range t.Endpoints {
		if i == maxShifts && !showAll {
			return rows, omitted + len(t.Endpoints) - i
		}
		add(e.Address, e.Shift)
	}
	return rows, omitted
}
