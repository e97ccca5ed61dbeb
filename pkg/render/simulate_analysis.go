package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxMatrixColumns is the number of zones that fit side by side. With more, the flows are listed instead.
const maxMatrixColumns = 6

// analysisBlocks returns the tables of --unreachable, --fleet and --failures. client follows their titles.
func analysisBlocks(m medium, r *simulate.Result, client string) (page blocks) {
	add := func(g grid) {
		if len(g.rows) > 0 {
			g.title += client
			page.add(g)
		}
	}
	if m == inHTML { // the lead of the page is about them
		add(failureGrid(r))
	}
	add(attemptGrid(r).ranking())
	if f := r.Fleet; f != nil {
		add(callerGrid(f))
		if m == inHTML || len(destinations(f)) <= maxMatrixColumns && matrixGrid(f).fits(pageWidth) {
			add(matrixGrid(f))
		} else {
			add(zoneFlowGrid(f).ranking())
		}
	}
	if m != inHTML {
		add(failureGrid(r).ranking())
	}
	return page
}

func callerGrid(f *simulate.Fleet) grid {
	g := grid{title: "Callers", header: []string{"locality", "sends", "cross-zone", "zone-aware"}}
	ownFiles := slices.ContainsFunc(f.Callers, func(c simulate.Caller) bool { return c.File != f.Callers[0].File })
	if ownFiles {
		g.header = append(g.header, "input")
	}
	for _, c := range f.Callers {
		row := []gridCell{textCell(c.Locality.String()), shareCell(c.Share), shareCell(c.CrossZone), textCell(zoneModeWords(c.ZoneAware.Mode))}
		if ownFiles {
			row = append(row, textCell(c.File))
		}
		g.rows = append(g.rows, row)
	}
	return g
}

func destinations(f *simulate.Fleet) []string {
	zones := make([]string, len(f.Matrix))
	for i, flow := range f.Matrix {
		zones[i] = flow.To.String()
	}
	slices.Sort(zones)
	return slices.Compact(zones)
}

func matrixGrid(f *simulate.Fleet) grid {
	g := grid{title: "Traffic between zones", header: []string{"from"}}
	zones := destinations(f)
	for _, zone := range zones {
		g.header = append(g.header, "to "+zone)
	}
	for i, flow := range f.Matrix { // sorted by source
		if i == 0 || flow.From != f.Matrix[i-1].From {
			g.rows = append(g.rows, append([]gridCell{textCell(flow.From.String())}, slices.Repeat([]gridCell{shareCell(0)}, len(zones))...))
		}
		column, _ := slices.BinarySearch(zones, flow.To.String())
		g.rows[len(g.rows)-1][1+column] = shareCell(flow.Share)
	}
	return g
}

func zoneFlowGrid(f *simulate.Fleet) grid {
	g := grid{title: "Traffic between zones, largest first", header: []string{"from", "to", "share"}}
	for _, flow := range slices.SortedStableFunc(slices.Values(f.Matrix), func(a, b simulate.ZoneFlow) int { return cmp.Compare(b.Share, a.Share) }) {
		g.rows = append(g.rows, []gridCell{textCell(flow.From.String()), textCell(flow.To.String()), shareCell(flow.Share)})
	}
	return g
}

func failureGrid(r *simulate.Result) grid {
	g := grid{title: "Failures, worst first", header: []string{"failure", "lost", "to dead hosts", "hottest survivor", "share"}}
	if r.RPS > 0 {
		g.header[4] = rateTitle(r)
	}
	if r.Capacity != nil {
		g.header = append(g.header, "overloaded")
	}
	untraced := slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return f.Untraced > 0 })
	if untraced {
		g.header = append(g.header, "untraced")
	}
	g.header = append(g.header, "fail if not marked down")
	for _, f := range r.Failures {
		name := f.Name
		if len(f.Equivalent) > 0 {
			name += fmt.Sprintf(" (1 of %d)", len(f.Equivalent)+1)
		}
		hottest := cmp.Or(f.Hottest, &simulate.HostLoad{Address: "none"})
		load := shareCell(hottest.Share)
		if r.RPS > 0 {
			load = numberCell(perSecond(hottest.Rate), hottest.Rate)
		}
		row := []gridCell{
			textCell(name), shareCell(f.Lost).alertIf(f.Lost > 0), shareCell(f.ToDead).alertIf(f.ToDead > 0),
			textCell(hottest.Address), load.alertIf(f.Overloaded > 0),
		}
		if r.Capacity != nil {
			row = append(row, countCell(f.Overloaded).alertIf(f.Overloaded > 0))
		}
		if untraced {
			row = append(row, shareCell(f.Untraced))
		}
		g.rows = append(g.rows, append(row, shareCell(f.FailUnreported).alertIf(f.FailUnreported > 0)))
	}
	return g
}
