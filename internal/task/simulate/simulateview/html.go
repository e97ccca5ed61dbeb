package simulateview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// A page has sections with about maxPageRows table rows in all, which is 5 MB. A diagram counts as diagramRows.
const maxPageRows, diagramRows = 15_000, 30

func simulationHTML(w io.Writer, s *Simulation, o layout.Options) error {
	v := s.screen(o)
	changed, unchanged := layout.Partition(v.all, subject.isAffected)
	answers := slices.Concat(append(changed, unchanged...)...)
	own, shared := report.NotesOnce(notedAnswers(answers, o), o.ShowAll)
	for i, a := range answers {
		a.notes = own[i]
	}

	groups := groupResults(answers)
	page := htmlreport.Page{
		Title: "Traffic simulation", Subtitle: escape.Count(len(s.Results), "result"), Version: o.Version, ShowAll: o.ShowAll,
		Lead: v.lead().html(), Notes: slices.Clone(s.Notes), Assumptions: shared.Format(nil),
	}

	many := len(s.Results) > htmlreport.OpenSections
	rows, omitted := 0, 0
	for i, g := range groups {
		if many && rows > maxPageRows && !o.ShowAll {
			omitted += len(g.members)
			continue
		}

		section := g.section()
		if len(v.all) == 1 && v.preface == nil { // it is the lead of the page
			section.Lead = htmlreport.Lead{}
		}
		g.id = "section-" + strconv.Itoa(i)
		section.ID = g.id
		page.Sections = append(page.Sections, section)
		rows += heightInRows(&section)
	}

	if many {
		page.Overview = overview(groups)
	}
	if omitted > 0 {
		page.Notes = append(page.Notes, fmt.Sprintf("to keep this page small, it has no details for the last %s of the overview; "+
			"select one with --name or --route, or use --show-all", escape.Count(omitted, "result")))
	}
	return report.WithGaps(page, o).Write(w)
}

// heightInRows estimates the size of a section in rows of a table.
func heightInRows(section *htmlreport.Section) int {
	rows := diagramRows*len(section.Frames) + len(section.Facts)/4
	for _, t := range section.Tables {
		rows += len(t.Rows)
	}
	return rows
}

// section describes an answer in HTML.
func (a *answer) section() htmlreport.Section {
	r := a.Result
	s := htmlreport.Section{
		Title: a.name(), Subtitle: layout.JoinNonEmpty(" · ", routeMatch(r), report.ClientTitle(r.Client), r.Policy, filePlace(r), environmentsOf(r.Environments)),
		Status: a.statusCell(), Lead: subject{a}.headline(nil).html(), Assumptions: a.notes.Format(nil),
	}
	table := newShareTable(subject{a})
	if table == nil {
		return s
	}
	for i, c := range table {
		if i != table.mainIndex() {
			s.Frames = append(s.Frames, a.frame(c))
		}
	}
	s.Frames = append(s.Frames, a.frame(table.main())) // the last one is shown first
	layout.AddToHTML(&s, a.detailBlocks("", true), failureGrid(layout.InHTML, r), fleetBlocks(layout.InHTML, r.Fleet, "", layout.Options{}))
	layout.AddToHTML(&s, table.endpointGrid(), table.labelBlocks(layout.InHTML))
	if len(r.Keys) > 0 {
		layout.AddToHTML(&s, keyGrid(r, a.before, ""))
	}
	if len(r.Steps) > 0 {
		layout.AddToHTML(&s, stepBlocks(layout.InHTML, "Computation", r))
	}
	return s
}

// frame shows one column of the shares. It names its state if the headline may give the figures of another one.
func (a *answer) frame(c column) htmlreport.Frame {
	label := c.title
	if label == shareTitle && a.LocalityWeighted != nil {
		label = withoutLocalityWeights
	}

	f := resultFrame(capitalized(label), c.result)
	switch {
	case c.isBefore:
		f.When = "before the what-ifs"
	case len(a.Failures) > 0:
		f.State = "Traffic before any of the failures that are ranked below"
		f.When = "before the failure"
		if a.before != nil { // the what-ifs may include another failure
			f.When = "before the ranked failure"
		}
	case a.context.FailsHosts:
		f.State = "Traffic once the endpoints are marked unhealthy"
	case a.context.BeforeDetection != nil:
		f.State = "Traffic after detection"
	}
	return f
}

func ShareFigure(label string, share float64, detail string) htmlreport.Figure {
	return htmlreport.Figure{Label: label, Cell: layout.ShareCell(share).HTML(), Detail: detail}
}

// lossFigure is a share that should be zero.
func lossFigure(label string, share float64, detail string) htmlreport.Figure {
	f := ShareFigure(label, share, detail)
	f.Alert = share > 0
	return f
}

func resultFrame(label string, r *simulate.Result) htmlreport.Frame {
	if !hasShares(r) {
		return htmlreport.Frame{Label: label, Figures: []htmlreport.Figure{{Label: "No shares", Cell: ResultStatus(r)}}}
	}
	f := htmlreport.Frame{Label: label, Flow: resultFlow(r), Figures: []htmlreport.Figure{
		lossFigure("Dropped", r.Dropped, "share shed by drop_overloads"),
		lossFigure("Unavailable", r.Unavailable, "share that finds no endpoint"),
		lossFigure("To unhealthy endpoints", DeadShare(r), "share sent there by panic mode or for lack of detection"),
	}}
	if o := r.Outcome; o != nil {
		attempts := fmt.Sprintf("with %.2f attempts per request", o.AttemptsPerRequest)
		f.Figures = slices.Insert(f.Figures, 0, lossFigure("Failed", withoutDrops(r, o.Failed), attempts))
	}
	if r.Fleet != nil {
		f.Figures = append(f.Figures, ShareFigure("Cross-zone", r.Fleet.CrossZone, "over all callers"))
		if h := r.Fleet.Hottest; h != nil {
			f.Figures = append(f.Figures, ShareFigure("Busiest endpoint", h.Share, h.Address))
		}
	} else if len(r.Endpoints) > 0 {
		if e := slices.MaxFunc(r.Endpoints, func(a, b simulate.Endpoint) int { return cmp.Compare(a.Share, b.Share) }); e.Share > 0 {
			f.Figures = append(f.Figures, ShareFigure("Busiest endpoint", e.Share, e.Address+rate(e.Rate, r.RPS)))
		}
	}
	return f
}

// endpointGrid lists every endpoint, in a form that can be sorted.
func (t shareTable) endpointGrid() layout.Grid {
	type endpoint = *listedEndpoint
	r := t.main().result
	g := layout.Grid{Title: "Endpoints"}
	if r.Unit == simulate.UnitConnections {
		g.Title = connectionsTitle
	}

	listed := t.listEndpoints()
	column := layout.ColumnsOf(&g, listed)
	column("endpoint", func(e endpoint) layout.Cell { return layout.TextCell(e.Address) })
	if len(r.Clusters) > 0 {
		column("cluster", func(e endpoint) layout.Cell { return layout.TextCell(e.Cluster) })
	}
	if slices.ContainsFunc(listed, func(e listedEndpoint) bool { return e.Priority > 0 }) {
		column("priority", func(e endpoint) layout.Cell { return layout.CountCell(int(e.Priority)) })
	}
	if slices.ContainsFunc(listed, func(e listedEndpoint) bool { return e.Locality != simulate.LocalityID{} }) {
		column("locality", func(e endpoint) layout.Cell { return layout.TextCell(report.LocalityLabel(e.Locality)) })
	}
	column("health", func(e endpoint) layout.Cell { return layout.TextCell(e.Health).AlertIf(scenario.IsDead(e.Endpoint)) })
	column("weight", func(e endpoint) layout.Cell { return layout.NumberCell(e.weightText(), float64(e.Weight)) })

	for _, c := range t {
		if hasShares(c.result) {
			column(c.title, func(e endpoint) layout.Cell { return layout.ShareCell(c.shareOf(e)) })
		}
	}
	if t.showsChange() {
		column("change", func(e endpoint) layout.Cell { return layout.ChangeCell(visibleChange(t[0].shareOf(e), e.Share)) })
	}

	if shares.BusyVisible(r) {
		column(BusyTitle, func(e endpoint) layout.Cell { return layout.ShareCell(e.ShareUnderLoad()) })
	}
	if hasRetries(r) {
		column(attemptsTitle, func(e endpoint) layout.Cell { return layout.NumberCell(phrase.PercentColumn(e.Attempts), e.Attempts) })
	}
	if r.RPS > 0 {
		column(rateTitle(r), func(e endpoint) layout.Cell {
			return layout.NumberCell(rateRange(e.Share, e.ShareUnderLoad(), r.RPS), e.Rate)
		})
	}
	if r.Sample != nil {
		column("sampled", func(e endpoint) layout.Cell {
			return layout.ShareCell(cmp.Or(e.Sampled, &simulate.Sampled{}).SampledShare)
		})
	}

	column("why", func(e endpoint) layout.Cell { return layout.TextCell(e.remark(e.Why)) })
	return g
}

// shareOf returns what an endpoint of any column gets in this one.
func (c column) shareOf(e *listedEndpoint) float64 {
	if own := c.find(*e); own != nil {
		return own.Share
	}
	return 0
}

// statusCell has the claim in a few words, or else the number of endpoints.
func (a *answer) statusCell() htmlreport.Cell {
	return htmlreport.Cell{Text: cmp.Or(a.status(), escape.Count(len(a.Endpoints), "endpoint")), Alert: a.hasProblem()}
}

func ResultStatus(r *simulate.Result) htmlreport.Cell { return answerFor(r).statusCell() }
