package diffview

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const weightedColumn = "if locality-weighted"

// traffic describes how one client's requests move.
func (p Parts) traffic(t *diff.Traffic) layout.Blocks {
	return layout.Blocks{layout.Gap{}, p.ShareTables(t, ""), layout.Notes{Texts: t.Notes.Format(nil), Indent: "  ", Wrap: layout.WrapAlways}}
}

// ShareTables shows both locality modes, if the cluster is unknown and they differ. detail is added to the title.
func (p Parts) ShareTables(t *diff.Traffic, detail string) layout.Blocks {
	if t.LocalityWeighted == nil {
		return p.shareTable(t, detail, shiftRows(t))
	}
	if rows, ok := rowsOfBothModes(t); ok && p.Medium != layout.InHTML {
		return p.shareTable(t, detail, rows)
	}
	flat, weighted := *t, t.LocalityWeighted
	flat.LocalityWeighted = nil
	return layout.Blocks{
		p.shareTable(&flat, layout.JoinNonEmpty(", ", detail, "locality weights ignored"), shiftRows(&flat)),
		layout.Gap{},
		p.shareTable(weighted, layout.JoinNonEmpty(", ", detail, "locality-weighted"), shiftRows(weighted)),
	}
}

func (p Parts) shareTable(t *diff.Traffic, detail string, rows []shiftRow) (page layout.Blocks) {
	const longestInHeader = 36 // a longer title would widen the table
	omitted := 0
	if !p.showsEverything() {
		rows, omitted = limitRows(mergeEqualHosts(rows))
	}
	table := shiftGrid(rows, t)

	if t.Unit == simulate.UnitConnections {
		detail = layout.JoinNonEmpty(", ", "new connections", detail)
	}
	client := report.ClientTitle(t.Client)
	if t.AsDocumented {
		client = report.DocumentedTitle(client)
	}
	client = layout.JoinNonEmpty(", ", client, policies(t), detail)

	verdict := verdictShift(t)
	switch title := "traffic (" + client + ")"; {
	case p.Medium == layout.InMarkdown:
		table.Header[0] = client
	case p.Medium == layout.InHTML:
		table.Title = layout.JoinNonEmpty(", ", "Traffic", detail)
		table.Header[0] = "destination"
	case verdict != "" || len(rows) == 0 || len(title) > longestInHeader:
		page.Add(layout.Paragraph{Text: layout.Plain(title), Hang: 2, Wrap: layout.WrapOnTerminal})
	default:
		table.Header[0] = title
	}

	if verdict != "" {
		page.Add(layout.Paragraph{Prefix: "  ", Text: layout.Plain(verdict), Wrap: layout.WrapAlways, Multiline: true, Problem: true})
	}
	switch {
	case len(rows) > 0:
		page.Add(table)
	case t.Others.Count > 0 || p.Medium != layout.InText:
	case t.Untraced.After > 0:
		page.Add(layout.Line("  ", "no known share changes, but traffic may move among the unknown hosts"))
	case p.notComputed:
		page.Add(layout.Line("  ", "shares are unchanged, apart from changes whose effect is not computed (below)"))
	default:
		page.Add(layout.Line("  ", "shares are unchanged"))
	}

	for _, remark := range remarksBelow(t, omitted) {
		page.Add(layout.Paragraph{Prefix: "  ", Text: layout.Plain(remark), Wrap: layout.WrapOnTerminal})
	}
	return page
}

func shiftGrid(rows []shiftRow, t *diff.Traffic) layout.Grid {
	g := layout.Grid{Overflow: layout.NamesAbove}
	column := layout.ColumnsOf(&g, rows)
	column("", func(r *shiftRow) layout.Cell {
		c := layout.TextCell(layout.EqualHostsName(r.name, r.more))
		c.Indented = true
		c.IsZone = r.kind == localityShift
		return c
	})
	column("before", func(r *shiftRow) layout.Cell { return layout.ShareCell(r.Before) })
	column("after", func(r *shiftRow) layout.Cell { return layout.ShareCell(r.After) })
	column("change", func(r *shiftRow) layout.Cell {
		c := layout.ChangeCell(r.Delta)
		c.Style = r.colour()
		return c
	})
	if dependsOnLoad(t) {
		column(simulateview.BusyTitle, (*shiftRow).busyCell)
	}
	if t.LocalityWeighted != nil {
		column(weightedColumn, func(r *shiftRow) layout.Cell {
			if math.Abs(r.weighted.Delta) < report.RoundingError {
				return layout.FigureCell("stays " + phrase.PercentColumn(r.weighted.After))
			}
			return layout.FigureCell(beforeAndAfter(r.weighted))
		})
	}
	return g
}

// colour is red if more requests are lost, and otherwise tells a gain from a loss of traffic.
func (r *shiftRow) colour() layout.Style {
	switch {
	case math.Abs(r.Delta) < report.RoundingError:
		return layout.Dim
	case r.kind == lossShift && r.Delta > 0:
		return layout.Bold | layout.Red
	case r.Delta > 0:
		return layout.Cyan
	}
	return layout.Yellow
}

func beforeAndAfter(s diff.Shift) string {
	return fmt.Sprintf("%s -> %s", phrase.PercentColumn(s.Before), phrase.PercentColumn(s.After))
}

// remarksBelow returns the lines below a traffic table from which some rows were omitted.
func remarksBelow(t *diff.Traffic, omitted int) (lines []string) {
	if omitted > 0 {
		lines = append(lines, escape.Count(omitted, "more row")+" not shown (-v)")
	}
	lines = append(lines, shiftRemarks(t)...)
	if t.LocalityWeighted == nil {
		return lines
	}
	for _, remark := range shiftRemarks(t.LocalityWeighted) {
		if !slices.Contains(lines, remark) {
			lines = append(lines, weightedColumn+", "+remark)
		}
	}
	return lines
}

func shiftRemarks(t *diff.Traffic) (lines []string) {
	if t.Others.Count > 0 {
		lines = append(lines, fmt.Sprintf("%s changed by under 0.005 points each (total %s)", escape.Count(t.Others.Count, "other endpoint"), layout.Signed(t.Others.Delta)))
	}
	if dependsOnLoad(t) && shares.BusyVisible(t.After) {
		lines = append(lines, shares.BusySummary(t.After))
	}
	if t.KeysMoved != nil {
		lines = append(lines, phrase.Share(*t.KeysMoved)+" of the hash keys move to another endpoint")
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
