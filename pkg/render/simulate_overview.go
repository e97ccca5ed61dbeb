package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ranked puts the worst problems first, and then the results with few healthy hosts or a hot one.
func ranked(answers []*answer) []*answer {
	return worstFirst(answers, func(a *answer) float64 {
		if a.mayNeedNoHosts() && !a.hasProblem() {
			return 0
		}

		harmsTraffic := a.hasProblem() && a.consequence.severity > 0
		if harmsTraffic || len(a.Endpoints) == 0 {
			return a.problem().severity - 1
		}
		return max(a.problem().severity-1, 0) - *healthyCell(a.Result).value/hotness(a.Result)
	})
}

// status is what a row of the overview says in text and Markdown, where no section has the details. Among many rows, one
// without anything notable only gives the range of its shares.
func (a *answer) status(amongMany bool) string {
	shares := a.consequence.details
	isLoss := a.consequence.severity >= drops && a.consequence.severity < violates
	isPresentLoss := isLoss && len(a.Failures) == 0
	hasShortForm := isPresentLoss || a.mayNeedNoHosts()
	switch times := hotness(a.Result); {
	case amongMany && hasShortForm:
		shares = a.consequence.status
	case a.notable || a.consequence.severity > 0 || !hasShares(a.Result):
	case times > 1:
		shares = fmt.Sprintf("one host gets %.0f times the mean", times)
	case amongMany:
		shares = shareRange(a.Result)
	case len(a.Endpoints) == 1:
		shares = "100% to " + a.Endpoints[0].Address
	}

	if a.refusal == nil {
		return withoutRepeatedRegion(shares)
	}
	return joinNonEmpty("; ", a.refusal.status, affixes{before: a.refusal.premise + ", "}.around(shares))
}

// rowKind is equal for the rows of an overview of which one can stand for the others.
type rowKind struct {
	problem, loss          string
	notable, hot, untraced bool
}

func (a *answer) kind() rowKind {
	return rowKind{a.problem().kind(), worstProblem(a.Result).kind(), a.notable, hotness(a.Result) > 1, a.isUntraced()}
}

// standsOut reports whether the status of a row adds to a headline that finds no lost requests.
func (a *answer) standsOut() bool {
	return a.hasProblem() || a.notable || a.isUntraced() || hotness(a.Result) > 1
}

// overviewGrid has one row for each answer. Text and Markdown have no section for it, so their rows have more figures.
func overviewGrid(m medium, rows []*answer, status func(*answer) string) grid {
	g := grid{overflow: wrapLastColumn}
	add := columnsOf(&g, rows)
	column := func(title string, cell func(*answer) gridCell) {
		add(title, func(a **answer) gridCell { return cell(*a) })
	}
	columnIfVaries := func(title string, always bool, text func(*answer) string) {
		if always || len(groupBy(rows, text)) > 1 {
			column(title, func(a *answer) gridCell { return textCell(text(a)) })
		}
	}

	name := func(a *answer) gridCell { return textCell(a.name()) }
	if slices.ContainsFunc(rows, func(a *answer) bool { return a.Route != nil }) {
		column("route", name)
		columnIfVaries("match", m == inHTML, func(a *answer) string { return routeMatch(a.Result) })
		column("destination", func(a *answer) gridCell { return textCell(destination(a.Result)) })
	} else {
		column("cluster", name)
		if m == inHTML || slices.ContainsFunc(rows, func(a *answer) bool { return len(a.Endpoints) > 1 }) {
			columnIfVaries("policy", m == inHTML, func(a *answer) string { return a.Policy })
		}
		switch withShares, _ := partition(rows, func(a *answer) bool { return hasShares(a.Result) }); {
		case slices.ContainsFunc(withShares, func(a *answer) bool { return len(a.Endpoints) > 0 && !lacksHealth(a.Result) }):
			column("healthy", func(a *answer) gridCell { return healthyCell(a.Result) })
		case len(withShares) > 0:
			column("hosts", func(a *answer) gridCell { return hostsCell(a.Result) })
		}
	}

	columnIfVaries("client", false, func(a *answer) string { return clientTitle(a.Client) })
	if m != inHTML {
		addRequestedFigures(column, rows)
	}
	if m == inHTML || len(rows) <= manyItems || slices.ContainsFunc(rows, (*answer).standsOut) {
		column("status", func(a *answer) gridCell { return textCell(status(a)).alertIf(a.hasProblem()) })
	} else {
		g.overflow = namesAbove
	}
	return g
}

// addRequestedFigures adds a column for each of --compare, --fleet and --rps.
func addRequestedFigures(column func(string, func(*answer) gridCell), rows []*answer) {
	if rows[0].before != nil {
		column("moved", func(a *answer) gridCell { return shareCell(diff.MovedTraffic(a.before, a.Result)) })
	}
	if slices.ContainsFunc(rows, func(a *answer) bool { return a.Fleet != nil }) {
		column("cross-zone", func(a *answer) gridCell { return shareCell(cmp.Or(a.Fleet, &simulate.Fleet{}).CrossZone) })
	}
	if slices.ContainsFunc(rows, func(a *answer) bool { return a.RPS > 0 }) {
		column("hottest host", func(a *answer) gridCell {
			most := 0.0
			for i := range a.Endpoints {
				most = max(most, a.Endpoints[i].Share, a.Endpoints[i].ShareUnderLoad())
			}
			return figureCell(perSecond(most*a.RPS) + "/s")
		})
	}
}

// overviewBlocks gives some of all answers one row each, and lists their refusals. stated, which may be nil, is not repeated.
func overviewBlocks(m medium, answers, all []*answer, stated *objection) (page blocks) {
	if len(answers) == 0 {
		return nil
	}

	rows := ranked(answers)
	withoutShares, _ := partition(rows, func(a *answer) bool { return !hasShares(a.Result) })
	limit := overviewRows
	switch {
	case len(withoutShares) > limit: // their rows say nothing but that
		limit = min(limit, fewItems+len(rows)-len(withoutShares))
	case len(rows) <= maxTreeRows:
		limit = 0
	}
	shown, rest := shortlist(rows, limit, (*answer).kind)

	table := overviewGrid(m, shown, func(a *answer) string {
		isAmbiguous := slices.ContainsFunc(all, func(other *answer) bool { return other.name() == a.name() && other.File != a.File })
		if isAmbiguous {
			return a.status(len(rows) > manyItems) + " (" + a.File + ")"
		}
		return a.status(len(rows) > manyItems)
	})
	if len(rows) > manyItems || !isSmall(rows) {
		noun, flag := unitOfAnswers(answers)
		troubled, _ := partition(rest, (*answer).hasProblem)
		table.footer = overviewFooter(len(rest), len(troubled), noun, flag)
	}
	page.add(gap{}, table, gap{})

	return append(page, refusalBlocks(rows, stated)...)
}

// refusalBlocks lists the refusals of some answers, except stated, which may be nil.
func refusalBlocks(rows []*answer, stated *objection) (page blocks) {
	var refusals []remark
	for _, a := range rows {
		if f := a.refusal; f != nil && !f.is(stated) {
			refusals = append(refusals, remark{diag.Note{Code: cmp.Or(f.cause, &diag.Finding{Rule: a.Verdict}).Rule, Text: f.String()}, a.name()})
		}
	}

	for _, text := range foldRemarks(refusals) {
		page.add(paragraph{text: plain(text), hang: 2, wrap: wrapOnTerminal, problem: true})
	}
	return page
}

// unitOfAnswers returns the noun for a result, and the flag that selects one.
func unitOfAnswers(answers []*answer) (noun, flag string) {
	noun, flag = "cluster", "--name NAME"
	if answers[0].Route != nil {
		noun, flag = "route", "--route HOST/PATH in place of --routes"
	}
	if slices.ContainsFunc(answers, func(a *answer) bool { return a.Client != answers[0].Client }) {
		noun = "result"
	}
	return noun, flag
}
