package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// rowKind is equal for the rows of an overview of which one can stand for the others.
type rowKind struct {
	own, shares claimKind
	isUneven    bool
}

func (a *answer) rowKind() rowKind {
	return rowKind{a.clusterRank().kind, a.claim.kind, hotness(a.Result) > 1}
}

// overviewTable has one row for each answer.
type overviewTable struct {
	layout.Grid
	answers []*answer
}

func (t *overviewTable) add(title string, cell func(*answer) layout.Cell) {
	t.Header = append(t.Header, title)
	for i, a := range t.answers {
		t.Rows[i] = append(t.Rows[i], cell(a))
	}
}

// addText adds a column if its texts differ, or in any case.
func (t *overviewTable) addText(title string, always bool, text func(*answer) string) {
	if always || len(layout.GroupBy(t.answers, text)) > 1 {
		t.add(title, func(a *answer) layout.Cell { return layout.TextCell(text(a)) })
	}
}

func (t *overviewTable) has(test func(*answer) bool) bool {
	return slices.ContainsFunc(t.answers, test)
}

func overviewGrid(m layout.Medium, answers []*answer) layout.Grid {
	t := overviewTable{answers: answers}
	t.Rows = make([][]layout.Cell, len(answers))
	t.Overflow = layout.FewerColumns
	t.Spare = []string{"healthy", "endpoints", "policy", "destination"}

	t.addText(subject(answers).noun(), true, (*answer).name)
	for _, namesakes := range layout.GroupBy(answers, (*answer).name) {
		if len(layout.GroupBy(namesakes, func(a *answer) string { return a.File })) > 1 {
			t.addText("file", true, func(a *answer) string { return a.File })
			break
		}
	}
	t.addText("environment", false, func(a *answer) string { return phrase.List(a.Environments, phrase.Few) })
	t.addText("client", false, func(a *answer) string { return report.ClientTitle(a.Client) })

	if answers[0].Route != nil {
		t.addText("match", m == layout.InHTML, func(a *answer) string { return routeMatch(a.Result) })
		t.addText("destination", true, func(a *answer) string { return destination(a.Result) })
	} else {
		t.addClusterColumns(m)
	}
	t.addLoadColumns()

	if t.has(func(a *answer) bool { return a.status() != "" }) {
		t.add("status", func(a *answer) layout.Cell { return layout.TextCell(a.status()).AlertIf(a.hasProblem()) })
	}
	return t.Grid
}

func (t *overviewTable) addClusterColumns(m layout.Medium) {
	if m == layout.InHTML || subject(t.answers).isSplit() {
		t.addText("policy", m == layout.InHTML, func(a *answer) string { return a.Policy })
	}

	switch {
	case t.has(func(a *answer) bool { return len(a.Endpoints) > 0 && !lacksHealth(a.Result) }):
		t.add("healthy", func(a *answer) layout.Cell { return healthyCell(a.Result) })
	case t.has(func(a *answer) bool { return hasShares(a.Result) }):
		t.add("endpoints", func(a *answer) layout.Cell { return hostsCell(a.Result) })
	}
}

// addLoadColumns adds the traffic between zones, and the load of the busiest endpoint.
func (t *overviewTable) addLoadColumns() {
	if t.has(func(a *answer) bool { return a.Fleet != nil && a.claim.kind != crossZones }) {
		t.add("cross-zone", func(a *answer) layout.Cell { return layout.ShareCell(a.measure(claim{kind: crossZones})) })
	}

	addLoad := func(title string, share func(*answer) float64) {
		t.add(title, func(a *answer) layout.Cell {
			if len(a.Endpoints) == 0 {
				return layout.NumberCell("-", 0)
			}
			return loadCell(share(a), a.RPS)
		})
	}
	peak := func(a *answer) float64 { return a.peak().share }

	switch {
	case t.has((*answer).isWhatIf):
		addLoad("busiest before", func(a *answer) float64 { return busiestShare(cmp.Or(a.before, a.Result)) })
		addLoad("after", peak)
	case t.has((*answer).asksForLoad), t.answers[0].Route == nil && subject(t.answers).isSplit():
		addLoad("busiest", peak)
	}
}

// overviewBlocks gives the first of the ranked subjects one row for each client, and lists their refusals. stated, which may be
// nil, is not repeated.
func overviewBlocks(m layout.Medium, subjects []subject, stated *objection) layout.Blocks {
	rows := slices.Concat(subjects...)
	limit := report.OverviewRows
	if withShares := len(rows.withShares()); len(rows)-withShares > limit { // the other rows say nothing but that
		limit = min(limit, layout.FewItems+withShares)
	}
	shown, rest := layout.Shortlist(rows, limit, (*answer).rowKind)
	if len(shown) > report.OverviewRows {
		shown, rest = shown[:report.OverviewRows], append(rest, shown[report.OverviewRows:]...)
	}

	table := overviewGrid(m, shown)
	if len(rest) > 0 || rows.isSplit() {
		noun, flag := unitOfAnswers(rows)
		troubled, _ := layout.Partition(rest, (*answer).hasProblem)
		table.Footer = report.OverviewFooter(len(rest), len(troubled), noun, flag)
	}
	return append(layout.Blocks{layout.Gap{}, table, layout.Gap{}}, refusalBlocks(rows, stated)...)
}

// refusalBlocks lists the refusals of some answers, except stated, which may be nil.
func refusalBlocks(rows []*answer, stated *objection) (page layout.Blocks) {
	var refusals []report.Remark
	for _, a := range rows {
		if f := a.refusal; f != nil && !f.is(stated) && !f.readsLike(stated) {
			refusals = append(refusals, report.Remark{Note: diag.Note{Code: cmp.Or(f.cause, &diag.Finding{Rule: string(a.Verdict)}).Rule, Text: f.String()}, Part: a.name()})
		}
	}

	for _, text := range report.FoldRemarks(refusals) {
		page.Add(layout.Paragraph{Text: layout.Plain(text), Hang: 2, Wrap: layout.WrapOnTerminal, Problem: true})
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
