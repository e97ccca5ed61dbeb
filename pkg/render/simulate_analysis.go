package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxMatrixColumns is the number of zones that fit side by side. With more, the flows are listed instead.
const maxMatrixColumns = 6

// fleetBlocks returns the table of the callers and, in a detailed report, that of the traffic between zones. client follows the titles.
func fleetBlocks(m medium, f *simulate.Fleet, client string, o Options) (page blocks) {
	if f == nil {
		return nil
	}
	callers, flows := callerGrid(f), matrixGrid(f)
	if m != inHTML && (len(zonesCalled(f)) > maxMatrixColumns || !flows.fits(pageWidth)) {
		flows = zoneFlowGrid(f).ranking()
	}
	callers.title += client
	flows.title += client
	if m == inHTML || o.showsEverything() {
		return blocks{callers, flows}
	}
	return blocks{callers}
}

func callerGrid(f *simulate.Fleet) grid {
	g := grid{title: "Callers"}
	column := columnsOf(&g, f.Callers)
	column("locality", func(c *simulate.Caller) gridCell { return textCell(localityLabel(c.Locality)) })
	column("sends", func(c *simulate.Caller) gridCell { return shareCell(c.Share) })
	column("cross-zone", func(c *simulate.Caller) gridCell { return shareCell(c.CrossZone) })
	if slices.ContainsFunc(f.Callers, func(c simulate.Caller) bool { return c.ZoneAware.Mode != "off" }) {
		column("zone-aware", func(c *simulate.Caller) gridCell { return textCell(zoneModeWords(c.ZoneAware.Mode)) })
	}
	if slices.ContainsFunc(f.Callers, func(c simulate.Caller) bool { return c.File != f.Callers[0].File }) {
		column("input", func(c *simulate.Caller) gridCell { return textCell(c.File) })
	}
	return g
}

func zonesCalled(f *simulate.Fleet) []string {
	zones := make([]string, len(f.Matrix))
	for i, flow := range f.Matrix {
		zones[i] = localityLabel(flow.To)
	}
	slices.Sort(zones)
	return slices.Compact(zones)
}

func matrixGrid(f *simulate.Fleet) grid {
	g := grid{title: "Traffic between zones", header: []string{"from"}}
	zones := zonesCalled(f)
	for _, zone := range zones {
		g.header = append(g.header, "to "+zone)
	}
	for i, flow := range f.Matrix { // sorted by source
		if i == 0 || flow.From != f.Matrix[i-1].From {
			g.rows = append(g.rows, append([]gridCell{textCell(localityLabel(flow.From))}, slices.Repeat([]gridCell{shareCell(0)}, len(zones))...))
		}
		column, _ := slices.BinarySearch(zones, localityLabel(flow.To))
		g.rows[len(g.rows)-1][1+column] = shareCell(flow.Share)
	}
	return g
}

func zoneFlowGrid(f *simulate.Fleet) grid {
	g := grid{title: "Traffic between zones, largest first", header: []string{"from", "to", "share"}}
	for _, flow := range slices.SortedStableFunc(slices.Values(f.Matrix), func(a, b simulate.ZoneFlow) int { return cmp.Compare(b.Share, a.Share) }) {
		g.rows = append(g.rows, []gridCell{textCell(localityLabel(flow.From)), textCell(localityLabel(flow.To)), shareCell(flow.Share)})
	}
	return g
}

func failureGrid(r *simulate.Result) grid {
	g := grid{title: "Failures, worst first", header: []string{"failure", "lost", "to dead hosts", "fail if not marked down", "hottest survivor", "share"}}
	if r.RPS > 0 {
		g.header[len(g.header)-1] = rateTitle(r)
	}
	if r.Capacity != nil {
		g.header = append(g.header, "overloaded")
	}
	untraced := slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return f.Untraced > 0 })
	if untraced {
		g.header = append(g.header, "untraced")
	}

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
			shareCell(f.FailUnreported).alertIf(f.FailUnreported > 0), textCell(hottest.Address), load.alertIf(f.Overloaded > 0),
		}
		if r.Capacity != nil {
			row = append(row, countCell(f.Overloaded).alertIf(f.Overloaded > 0))
		}
		if untraced {
			row = append(row, shareCell(f.Untraced))
		}
		g.rows = append(g.rows, row)
	}
	return g
}
