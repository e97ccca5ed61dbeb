package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// overviewRow is a result in the overview of a simulation.
type overviewRow struct {
	*simulate.Result
	before *simulate.Result // may be nil
	problem
}

func (r overviewRow) hasProblem() bool { return r.severity > 0 }

func (r overviewRow) isUntraced() bool { return r.Untraced > 0 || !r.Accepted() }

// statusInText says more than the status in HTML, where a section has the details.
func (r overviewRow) statusInText() string {
	switch {
	case r.hasProblem() && r.severity < drops: // one of --failures
		return withoutRepeatedRegion(r.details)
	case r.severity >= violates && r.severity < refused:
		return withoutRepeatedRegion(r.details)
	case r.hasProblem(), r.isUntraced(), len(r.Endpoints) == 0:
		return r.status
	case slices.ContainsFunc(r.Notes, func(note string) bool { return deniesFailover(r.Result, note) }):
		return "loses requests until hosts are marked down"
	case r.hotness() > 1:
		return fmt.Sprintf("no lost requests, but one host gets %.0f times the mean", r.hotness())
	case len(r.Failures) > 0:
		return "no single failure loses requests"
	}
	return "no lost requests"
}

// hotness returns the largest share of a host as a multiple of the mean, or 1 if that is not remarkable.
func (r overviewRow) hotness() float64 {
	const remarkable = 3
	if _, most, mean := spread(r.Result); most != nil && most.Share >= remarkable*mean {
		return most.Share / mean
	}
	return 1
}

// withViolation raises the problem of a result that fails --assert, --capacity or --max-failed.
func withViolation(p problem, r *simulate.Result) problem {
	for i, n := range r.TypedNotes() {
		if n.Code == scenario.ViolationNote && p.severity < refused {
			return problem{violates + p.severity/refused, r.Notes[i], joinNonEmpty("; ", r.Notes[i], p.details)}
		}
	}
	return p
}

// rankedResults puts the worst problems first, and then the results with few healthy hosts or a hot one.
func (s *Simulation) rankedResults() []overviewRow {
	rows := make([]overviewRow, len(s.Results))
	for i, r := range s.Results {
		rows[i] = overviewRow{Result: r, problem: withViolation(worstProblem(r), r)}
		if s.Before != nil {
			rows[i].before = s.Before[i]
		}
	}
	return worstFirst(rows, func(r overviewRow) float64 {
		if r.hasProblem() || len(r.Endpoints) == 0 {
			return r.severity - 1
		}
		return -*healthyCell(r.Result).value / r.hotness()
	})
}

// overviewGrid has one row for each result. Text and Markdown have no section for it, so their rows have more figures.
func overviewGrid(m medium, rows []overviewRow) grid {
	type row = overviewRow
	g := grid{title: "Overview, worst first", overflow: wrapLastColumn}
	column := columnsOf(&g, rows)
	columnIfVaries := func(title string, always bool, text func(*row) string) {
		if always || slices.ContainsFunc(rows, func(r row) bool { return text(&r) != text(&rows[0]) }) {
			column(title, func(r *row) gridCell { return textCell(text(r)) })
		}
	}
	name := func(r *row) gridCell { return textCell(cmp.Or(r.Name, "(no name)")) }
	if slices.ContainsFunc(rows, func(r row) bool { return r.Route != nil }) {
		column("route", name)
		columnIfVaries("match", m == inHTML, func(r *row) string { return routeMatch(r.Result) })
		column("destination", func(r *row) gridCell { return textCell(destination(r.Result)) })
	} else {
		column("cluster", name)
		columnIfVaries("policy", m == inHTML, func(r *row) string { return r.Policy })
		column("healthy", func(r *row) gridCell { return healthyCell(r.Result) })
	}
	columnIfVaries("client", false, func(r *row) string { return clientTitle(r.Client) })
	if m != inHTML {
		addRequestedFigures(column, rows)
	}
	column("status", func(r *row) gridCell { return textCell(r.status).alertIf(r.hasProblem()) })
	return g
}

// addRequestedFigures adds a column for each of --compare, --fleet and --rps.
func addRequestedFigures(column func(string, func(*overviewRow) gridCell), rows []overviewRow) {
	if rows[0].before != nil {
		column("moved", func(r *overviewRow) gridCell { return shareCell(diff.MovedTraffic(r.before, r.Result)) })
	}
	if slices.ContainsFunc(rows, func(r overviewRow) bool { return r.Fleet != nil }) {
		column("cross-zone", func(r *overviewRow) gridCell { return shareCell(cmp.Or(r.Fleet, &simulate.Fleet{}).CrossZone) })
	}
	if slices.ContainsFunc(rows, func(r overviewRow) bool { return r.RPS > 0 }) {
		column("hottest host", func(r *overviewRow) gridCell {
			most := 0.0
			for i := range r.Endpoints {
				most = max(most, r.Endpoints[i].Share, r.Endpoints[i].ShareUnderLoad())
			}
			return figureCell(perSecond(most*r.RPS) + "/s")
		})
	}
}

// overviewBlocks replaces the details of many results.
func (s *Simulation) overviewBlocks(m medium) (page blocks) {
	rows := s.rankedResults()
	if whatIfs := rows[0].WhatIfs; len(whatIfs) > 0 {
		page.add(paragraph{text: painted(whatIfLine(whatIfs), yellow), wrap: wrapOnTerminal})
	}
	refusals, _ := partition(rows, func(r overviewRow) bool { return r.severity == refused })
	reasons := foldRemarks(mapped(refusals, func(r overviewRow) remark { return remark{diag.Note{Code: r.Verdict, Text: r.details}, r.Name} }))
	limit := overviewRows
	if len(refusals) > limit { // their rows say nothing but that
		limit = fewItems
	}
	shown, rest := shortlist(rows, limit, func(r overviewRow) string {
		if r.hasProblem() {
			return r.kind() + worstProblem(r.Result).kind()
		}
		return withoutNumbers(r.statusInText())
	})
	for i, r := range shown {
		shown[i].status = r.statusInText()
		if slices.ContainsFunc(rows, func(other overviewRow) bool { return other.Name == r.Name && other.File != r.File }) {
			shown[i].status += " (" + r.File + ")"
		}
	}
	table := overviewGrid(m, shown)
	unit, flag := s.unit()
	troubled, _ := partition(rest, overviewRow.hasProblem)
	table.footer = overviewFooter(len(rest), len(troubled), unit, flag)
	page.add(table, gap{})
	if len(reasons) == 1 { // the verdict has it
		return page
	}
	for _, text := range reasons {
		page.add(paragraph{text: painted(text, red), hang: 2, wrap: wrapOnTerminal, problem: true})
	}
	return page
}

// unit returns the noun for a result, and the flag that selects one.
func (s *Simulation) unit() (noun, flag string) {
	noun, flag = "cluster", "--name NAME"
	if s.Results[0].Route != nil {
		noun, flag = "route", "--route HOST/PATH"
	}
	if slices.ContainsFunc(s.Results, func(r *simulate.Result) bool { return r.Client != s.Results[0].Client }) {
		noun = "result"
	}
	return noun, flag
}
