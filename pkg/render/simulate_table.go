package render

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shareBlocks is the tree of shares. In text a row ends in the reason why it gets no requests, or in a bar.
func shareBlocks(columns []column, compared, showAll bool) blocks {
	rows, remarks := foldedTree(columns, compared, showAll)
	if len(rows) == 0 {
		return nil
	}
	g := grid{overflow: namesAbove, ends: make([]rowEnd, len(rows))}
	addShareColumns(columnsOf(&g, rows), columns, compared)
	last := columns[len(columns)-1].result
	for i, row := range rows {
		g.ends[i] = rowEnd{remark: row.reason, optional: strings.EqualFold(row.reason, row.health)}
		if len(columns) == 1 && onlyShares(last) {
			g.ends[i].bar = row.shares[0]
		}
	}
	if columns[0].result.Unit == simulate.UnitConnections {
		g.title = connectionsTitle
	}
	page := blocks{gap{}, g}
	for _, text := range remarks {
		page.add(paragraph{text: plain(text), hang: 2, wrap: wrapOnTerminal})
	}
	if compared {
		columns = columns[1:]
	}
	for _, c := range columns {
		if summary := busyshare.Summary(c.result); summary != "" {
			page.add(gap{}, paragraph{text: painted(summary, yellow), hang: 2, wrap: wrapOnTerminal})
		}
	}
	return page
}

const connectionsTitle = "Shares of new connections"

func rateTitle(r *simulate.Result) string {
	if r.Unit == simulate.UnitConnections {
		return "connections/s"
	}
	return "requests/s"
}

func addShareColumns(add func(string, func(*shareRow) gridCell), columns []column, compared bool) {
	add("endpoint", (*shareRow).nameCell)
	add("health", func(row *shareRow) gridCell { return textCell(row.health) })
	add("weight", (*shareRow).weightCell)
	for i, c := range columns {
		title := c.title
		if len(columns) == 1 {
			title = "share"
		}
		add(title, func(row *shareRow) gridCell {
			cell := row.rangeCell(func(r *shareRow) float64 { return r.shares[i] }, c.cell)
			if row.shares[i] == 0 {
				cell.style = dim
			}
			return cell
		})
		if busyshare.Visible(c.result) {
			add(busyTitle, func(row *shareRow) gridCell {
				return row.rangeCell(func(r *shareRow) float64 { return r.underLoad(i) }, c.cell)
			})
		}
	}
	last := len(columns) - 1
	r := columns[last].result
	if compared && onlyShares(r) {
		add("change", func(row *shareRow) gridCell {
			return row.rangeCell(func(r *shareRow) float64 { return r.shares[1] - r.shares[0] }, signed)
		})
	}
	if r.RPS > 0 {
		add(rateTitle(r), func(row *shareRow) gridCell { return row.rateCell(last, r.RPS) })
	}
	if r.Sample != nil {
		add("sampled", func(row *shareRow) gridCell {
			if row.members != nil {
				return row.rangeCell(func(r *shareRow) float64 { return r.endpoint.SampledShare }, phrase.PercentColumn)
			}
			return figureCell(sampledCell(row.endpoint, compared))
		})
	}
}

func (row *shareRow) weightCell() gridCell {
	if row.members == nil {
		return figureCell(row.weight)
	}
	weight := func(r *shareRow) float64 { return float64(r.endpoint.Weight) }
	return row.rangeCell(weight, func(w float64) string { return fmt.Sprintf("%.0f", w) })
}

func (row *shareRow) rateCell(column int, rps float64) gridCell {
	least, most := row.bounds(func(r *shareRow) float64 { return r.shares[column] })
	leastBusy, mostBusy := row.bounds(func(r *shareRow) float64 { return r.underLoad(column) })
	if least == most {
		return figureCell(rateRange(least, mostBusy, rps))
	}
	return figureCell(perSecond(min(least, leastBusy)*rps) + " to " + perSecond(max(most, mostBusy)*rps))
}

func (row *shareRow) nameCell() gridCell {
	c := textCell(row.name)
	c.depth = uint8(row.depth)
	c.isZone = row.endpoint == nil && !row.unserved
	switch {
	case row.depth == 0:
		c.span = strong(row.name)
	case c.isZone:
		c.markup = asEmphasis
	}
	return c
}

// onlyShares reports whether a result has no rates or samples, which leaves room for a bar or a difference.
func onlyShares(r *simulate.Result) bool { return r.RPS == 0 && r.Sample == nil }

// sampledCell is the sampled share of an endpoint, with its standard error where there is room; empty for what is none.
func sampledCell(e *simulate.Endpoint, narrow bool) string {
	switch {
	case e == nil || e.Sampled == nil:
		return ""
	case narrow:
		return phrase.PercentColumn(e.SampledShare)
	}
	return fmt.Sprintf("%s ±%s", phrase.PercentColumn(e.SampledShare), strings.TrimSuffix(phrase.PercentColumn(e.StandardError), "%"))
}
