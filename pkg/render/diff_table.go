package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const weightedColumn = "if locality-weighted"

// traffic describes how one client's requests move.
func (p diffParts) traffic(t *diff.Traffic) blocks {
	return blocks{gap{}, p.shareTables(t, ""), notes{texts: t.Notes, indent: "  ", wrap: wrapAlways}}
}

// shareTables shows both locality modes, if the cluster is unknown and they differ. detail is added to the title.
func (p diffParts) shareTables(t *diff.Traffic, detail string) blocks {
	if t.LocalityWeighted == nil {
		return p.shareTable(t, detail, shiftRows(t))
	}
	if rows, ok := rowsOfBothModes(t); ok && p.medium != inHTML {
		return p.shareTable(t, detail, rows)
	}
	flat, weighted := *t, t.LocalityWeighted
	flat.LocalityWeighted = nil
	return blocks{
		p.shareTable(&flat, joinNonEmpty(", ", detail, "locality weights ignored"), shiftRows(&flat)),
		gap{},
		p.shareTable(weighted, joinNonEmpty(", ", detail, "locality-weighted"), shiftRows(weighted)),
	}
}

func (p diffParts) shareTable(t *diff.Traffic, detail string, rows []shiftRow) (page blocks) {
	const longestInHeader = 36 // a longer title would widen the table
	omitted := 0
	if !p.showsEverything() {
		rows, omitted = limitRows(mergeEqualHosts(rows))
	}
	table := shiftGrid(rows, t)

	if t.Unit == simulate.UnitConnections {
		detail = joinNonEmpty(", ", "new connections", detail)
	}
	client := clientTitle(t.Client)
	if t.AsDocumented {
		client = documentedTitle(client)
	}
	client = joinNonEmpty(", ", client, policies(t), detail)

	verdict := verdictShift(t)
	switch title := "traffic (" + client + ")"; {
	case p.medium == inMarkdown:
		table.header[0] = client
	case p.medium == inHTML:
		table.title = joinNonEmpty(", ", "Traffic", detail)
		table.header[0] = "destination"
	case verdict != "" || len(rows) == 0 || len(title) > longestInHeader:
		page.add(paragraph{text: plain(title), hang: 2, wrap: wrapOnTerminal})
	default:
		table.header[0] = title
	}

	if verdict != "" {
		page.add(paragraph{prefix: "  ", text: plain(verdict), wrap: wrapAlways, multiline: true, problem: true})
	}
	switch {
	case len(rows) > 0:
		page.add(table)
	case t.Others.Count > 0 || p.medium != inText:
	case p.notComputed:
		page.add(line("  ", "shares are unchanged, apart from changes whose effect is not computed (below)"))
	default:
		page.add(line("  ", "shares are unchanged"))
	}

	for _, remark := range remarksBelow(t, omitted) {
		page.add(paragraph{prefix: "  ", text: plain(remark), wrap: wrapOnTerminal})
	}
	return page
}

func shiftGrid(rows []shiftRow, t *diff.Traffic) grid {
	g := grid{overflow: namesAbove}
	column := columnsOf(&g, rows)
	column("", func(r *shiftRow) gridCell {
		c := textCell(equalHostsName(r.name, r.more))
		c.indented = true
		c.isZone = r.kind == localityShift
		return c
	})
	column("before", func(r *shiftRow) gridCell { return shareCell(r.Before) })
	column("after", func(r *shiftRow) gridCell { return shareCell(r.After) })
	column("change", func(r *shiftRow) gridCell {
		c := changeCell(r.Delta)
		c.style = r.colour()
		return c
	})
	if dependsOnLoad(t) {
		column(busyTitle, (*shiftRow).busyCell)
	}
	if t.LocalityWeighted != nil {
		column(weightedColumn, func(r *shiftRow) gridCell {
			if math.Abs(r.weighted.Delta) < roundingError {
				return figureCell("stays " + phrase.PercentColumn(r.weighted.After))
			}
			return figureCell(beforeAndAfter(r.weighted))
		})
	}
	return g
}

// colour is red if more requests are lost, and otherwise tells a gain from a loss of traffic.
func (r *shiftRow) colour() style {
	switch {
	case math.Abs(r.Delta) < roundingError:
		return dim
	case r.kind == lossShift && r.Delta > 0:
		return bold | red
	case r.Delta > 0:
		return cyan
	}
	return yellow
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
		lines = append(lines, fmt.Sprintf("%s changed by under 0.005 points each (total %s)", escape.Count(t.Others.Count, "other endpoint"), signed(t.Others.Delta)))
	}
	if dependsOnLoad(t) && busyshare.Visible(t.After) {
		lines = append(lines, busyshare.Summary(t.After))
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
