package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxMatrixColumns is the number of zones that fit side by side. With more, the flows are listed instead.
const maxMatrixColumns = 6

// fleetBlocks returns the table of the callers and, in a detailed report, that of the traffic between zones. client follows the titles.
func fleetBlocks(m layout.Medium, f *simulate.Fleet, client string, o layout.Options) (page layout.Blocks) {
	if f == nil {
		return nil
	}
	callers, flows := callerGrid(f), matrixGrid(f)
	if m != layout.InHTML && (len(zonesCalled(f)) > maxMatrixColumns || flows.TotalWidth(flows.NaturalWidths()) > screenWidth) {
		flows = zoneFlowGrid(f).Ranking()
	}
	callers.Title += client
	flows.Title += client
	if m == layout.InHTML || o.ShowsEverything() {
		return layout.Blocks{callers, flows}
	}
	return layout.Blocks{callers}
}

func callerGrid(f *simulate.Fleet) layout.Grid {
	g := layout.Grid{Title: "Callers", Overflow: layout.FewerColumns}
	column := layout.ColumnsOf(&g, f.Callers)
	column("locality", func(c *simulate.Caller) layout.Cell { return layout.TextCell(report.LocalityLabel(c.Locality)) })
	column("sends", func(c *simulate.Caller) layout.Cell { return layout.ShareCell(c.Share) })
	column("cross-zone", func(c *simulate.Caller) layout.Cell { return layout.ShareCell(c.CrossZone) })
	if slices.ContainsFunc(f.Callers, func(c simulate.Caller) bool { return c.ZoneAware.Mode != "off" }) {
		column("zone-aware", func(c *simulate.Caller) layout.Cell { return layout.TextCell(zoneModeWords(c.ZoneAware.Mode)) })
	}
	if slices.ContainsFunc(f.Callers, func(c simulate.Caller) bool { return c.File != f.Callers[0].File }) {
		column("input", func(c *simulate.Caller) layout.Cell { return layout.TextCell(c.File) })
	}
	return g
}

func zonesCalled(f *simulate.Fleet) []string {
	zones := make([]string, len(f.Matrix))
	for i, flow := range f.Matrix {
		zones[i] = report.LocalityLabel(flow.To)
	}
	slices.Sort(zones)
	return slices.Compact(zones)
}

func matrixGrid(f *simulate.Fleet) layout.Grid {
	g := layout.Grid{Title: "Traffic between zones", Header: []string{"from"}, Overflow: layout.FewerColumns}
	zones := zonesCalled(f)
	for _, zone := range zones {
		g.Header = append(g.Header, "to "+zone)
	}
	for i, flow := range f.Matrix { // sorted by source
		if i == 0 || flow.From != f.Matrix[i-1].From {
			g.Rows = append(g.Rows, append([]layout.Cell{layout.TextCell(report.LocalityLabel(flow.From))}, slices.Repeat([]layout.Cell{layout.ShareCell(0)}, len(zones))...))
		}
		column, _ := slices.BinarySearch(zones, report.LocalityLabel(flow.To))
		g.Rows[len(g.Rows)-1][1+column] = layout.ShareCell(flow.Share)
	}
	return g
}

func zoneFlowGrid(f *simulate.Fleet) layout.Grid {
	g := layout.Grid{Title: "Traffic between zones, largest first", Header: []string{"from", "to", "share"}}
	for _, flow := range slices.SortedStableFunc(slices.Values(f.Matrix), func(a, b simulate.ZoneFlow) int { return cmp.Compare(b.Share, a.Share) }) {
		g.Rows = append(g.Rows, []layout.Cell{layout.TextCell(report.LocalityLabel(flow.From)), layout.TextCell(report.LocalityLabel(flow.To)), layout.ShareCell(flow.Share)})
	}
	return g
}
