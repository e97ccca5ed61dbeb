package simulateview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// showsRates reports whether rates take the place of the shares, because there is no room for both.
func (t shareTable) showsRates() bool { return len(t.described()) > 1 && t.main().result.RPS > 0 }

// described returns the columns whose state the rows show.
func (t shareTable) described() shareTable {
	described, _ := layout.Partition(t, func(c column) bool { return !c.isBefore })
	return described
}

// mainIndex is the position of the column that rates, samples and ranges refer to.
func (t shareTable) mainIndex() int {
	return slices.IndexFunc(t, func(c column) bool { return !c.isBefore })
}

func (t shareTable) main() column { return t[t.mainIndex()] }

// showsChange reports whether the table is one state before and after.
func (t shareTable) showsChange() bool { return len(t) == 2 && t[0].isBefore && hasShares(t[0].result) }

// blocks is the tree of shares. In text a row ends in its reason, or in a bar.
func (t shareTable) blocks(showAll bool) layout.Blocks {
	if !slices.ContainsFunc(t, func(c column) bool { return len(c.result.Endpoints)+len(c.result.Clusters) > 0 }) {
		return nil
	}
	rows, summarized := t.foldedRows(showAll)
	g := layout.Grid{Overflow: layout.FewerColumns, Spare: []string{"change", "weight"}, Ends: make([]layout.RowEnd, len(rows))}
	if t.main().result.Unit == simulate.UnitConnections {
		g.Title = connectionsTitle
	}
	add := layout.ColumnsOf(&g, rows)
	nameTitle, healthTitle := "endpoint", "health"
	if summarized {
		nameTitle, healthTitle = "endpoints", "healthy"
		g.Footer = layout.JoinNonEmpty("; ", unhealthyCounts(t.main().result), extremes(t.main().result), "--show-all lists every endpoint")
	}
	add(nameTitle, (*shareRow).nameCell)
	if slices.ContainsFunc(rows, func(row shareRow) bool { return row.health != "" }) {
		add(healthTitle, func(row *shareRow) layout.Cell { return layout.TextCell(row.health) })
	}
	if slices.ContainsFunc(rows, func(row shareRow) bool { return row.weight != "" }) {
		add("weight", func(row *shareRow) layout.Cell { return layout.FigureCell(row.weight) })
	}
	t.addShareColumns(layout.InText, add)
	t.addRateColumns(add)
	t.addSampleColumns(add)
	if summarized {
		add("per endpoint", t.rangeCell)
	}
	hasReasons := slices.ContainsFunc(rows, func(row shareRow) bool { return row.reason != "" })
	for i, row := range rows {
		g.Ends[i] = layout.RowEnd{Remark: row.reason, Optional: row.isMinor, AllOrNone: row.isOverloaded}
		if len(t) == 1 && onlyShares(t[0].result) && !hasReasons && !summarized {
			g.Ends[i].Bar = row.figures[0].share
		}
	}
	return layout.Blocks{layout.Gap{}, g}
}

const connectionsTitle = "Shares of new connections"

type addColumn = func(title string, cell func(*shareRow) layout.Cell)

func (t shareTable) addShareColumns(m layout.Medium, add addColumn) {
	rps := 0.0
	if t.showsRates() {
		rps = t.main().result.RPS
	}

	for i, c := range t {
		cell := func(row *shareRow) layout.Cell { return c.cell(row.figures[i].share, rps) }
		isJoined := c.isWeighted && c.client == "" && m != layout.InHTML // HTML keeps its columns sortable
		switch {
		case isJoined && c.isBefore:
			continue
		case isJoined && t[i-1].isBefore:
			add(weightedTitle, func(row *shareRow) layout.Cell { return arrowCell(t[i-1].cell(row.figures[i-1].share, rps), cell(row)) })
		case rps > 0 && c.title == shareTitle:
			add("rate", cell)
		default:
			add(c.title, cell)
		}

		if shares.BusyVisible(c.result) {
			add(BusyTitle, func(row *shareRow) layout.Cell { return c.cell(row.figures[i].busy, rps) })
		}
		if hasRetries(c.result) {
			add(attemptsTitle, func(row *shareRow) layout.Cell { return c.cell(row.figures[i].attempts, rps) })
		}
	}
	if t.showsChange() && onlyShares(t.main().result) {
		add("change", func(row *shareRow) layout.Cell {
			return layout.ChangeCell(visibleChange(row.figures[0].share, row.figures[1].share))
		})
	}
}

// arrowCell shows a figure before and after in one cell.
func arrowCell(before, after layout.Cell) layout.Cell {
	if before.Text == after.Text {
		after.Text = "stays " + after.Text
		return after
	}
	return layout.FigureCell(before.Text + " -> " + after.Text)
}

// addRateColumns adds the columns of --rps.
func (t shareTable) addRateColumns(add addColumn) {
	i := t.mainIndex()
	r := t[i].result
	if r.RPS == 0 || t.showsRates() {
		return
	}

	add(rateTitle(r), func(row *shareRow) layout.Cell {
		f := row.figures[i]
		return layout.NumberCell(rateRange(f.share, f.busy, r.RPS), f.share*r.RPS)
	})
	if hasRetries(r) {
		add("attempts/s", func(row *shareRow) layout.Cell {
			attempts := row.figures[i].attempts * r.RPS
			return layout.NumberCell(phrase.RateColumn(attempts), attempts)
		})
	}
}

// addSampleColumns adds the columns of --requests.
func (t shareTable) addSampleColumns(add addColumn) {
	for i, c := range t {
		if c.isBefore || c.result.Sample == nil {
			continue
		}

		title := "sampled"
		switch {
		case len(t.described()) == 1:
		case c.client != "":
			title += " " + c.title
		default:
			title += ", unweighted"
		}
		add(title, func(row *shareRow) layout.Cell { return layout.FigureCell(row.sampled(i)) })
	}
}

// attemptsTitle heads the column of all attempts, as a share of the requests.
const attemptsTitle = "with retries"

func hasRetries(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Attempts > e.Share+1e-9 })
}

func rateTitle(r *simulate.Result) string {
	if r.Unit == simulate.UnitConnections {
		return "connections/s"
	}
	return "requests/s"
}

// cell is a share in a column, or its rate unless rps is 0; "-" where the client does not take the assignment.
func (c column) cell(share float64, rps float64) layout.Cell {
	if !hasShares(c.result) {
		return layout.FigureCell("-")
	}
	cell := loadCell(share, rps)
	if share == 0 {
		cell.Style = layout.Dim
	}
	return cell
}

// rangeCell is the range of the shares or rates of a summarized row's hosts, apart from those that get nothing. If all
// get nothing, it says why.
func (t shareTable) rangeCell(row *shareRow) layout.Cell {
	i := t.mainIndex()
	shares := grouping.Map(row.hosts, func(host shareRow) float64 { return host.figures[i].share })
	shares = slices.DeleteFunc(shares, func(share float64) bool { return share == 0 })
	if len(shares) == 0 {
		reasons := grouping.Map(row.hosts, func(host shareRow) string { return host.reason })
		return layout.FigureCell(cmp.Or(reasons...))
	}
	format := phrase.PercentColumn
	if rps := t[i].result.RPS; rps > 0 {
		format = func(share float64) string { return phrase.Rate(share * rps) }
	}
	return layout.FigureCell(strings.Join(slices.Compact([]string{format(slices.Min(shares)), format(slices.Max(shares))}), " to "))
}

func (row *shareRow) nameCell() layout.Cell {
	c := layout.TextCell(row.name)
	c.Depth = uint8(row.depth)
	c.IsZone = row.isLevel
	switch {
	case row.isLevel && row.depth == 0:
		c.Span = layout.Strong(row.name)
	case row.isLevel:
		c.Markup = layout.AsEmphasis
	}
	return c
}

// onlyShares reports whether a result has no rates or samples, which leaves room for a bar or a difference.
func onlyShares(r *simulate.Result) bool { return r.RPS == 0 && r.Sample == nil }

// sampled is the sampled share in a column. That of a host has its standard error if there is only one column.
func (row *shareRow) sampled(column int) string {
	share := phrase.PercentColumn(row.figures[column].sampled)
	switch {
	case !row.isHost() && len(row.hosts) == 0:
		return ""
	case !row.isHost() || row.endpoint.Sampled == nil || len(row.figures) > 1:
		return share
	}
	return fmt.Sprintf("%s ±%s", share, strings.TrimSuffix(phrase.PercentColumn(row.endpoint.StandardError), "%"))
}

// visibleChange is the difference between two shares, or 0 if their columns read the same.
func visibleChange(before, after float64) float64 {
	if phrase.PercentColumn(before) == phrase.PercentColumn(after) {
		return 0
	}
	return after - before
}
