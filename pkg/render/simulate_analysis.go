package render

import (
	"cmp"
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
	if m != inHTML && (len(zonesCalled(f)) > maxMatrixColumns || flows.totalWidth(flows.naturalWidths()) > screenWidth) {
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
	g := grid{title: "Callers", overflow: fewerColumns}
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
	g := grid{title: "Traffic between zones", header: []string{"from"}, overflow: fewerColumns}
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
