package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
	"github.com/edsctl/edsctl/pkg/render/internal/htmlreport"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// A page has sections with about maxPageRows table rows in all, which is 5 MB. A diagram counts as diagramRows.
const maxPageRows, diagramRows = 15_000, 30

func simulationHTML(w io.Writer, s *Simulation, o Options) error {
	s, shared := s.withNotesOnce(o)
	groups := groupResults(s)
	page := htmlreport.Page{
		Title: "Traffic simulation", Subtitle: escape.Count(len(s.Results), "result"), Version: o.Version, ShowAll: o.ShowAll,
		Lead: simulationLead(s, groups, shared), Notes: slices.Clone(s.Notes),
		Assumptions: shared,
	}
	if len(s.Results) > 0 {
		page.Lead = underWhatIfs(page.Lead, s.Results[0].WhatIfs)
	}
	many, rows, omitted := len(s.Results) > htmlreport.OpenSections, 0, 0
	for i, g := range groups {
		if many && rows > maxPageRows && !o.ShowAll {
			omitted += len(g.members)
			continue
		}
		section := g.section()
		g.id = "section-" + strconv.Itoa(i)
		section.ID, rows = g.id, rows+diagramRows*len(section.Frames)+len(section.Facts)/4
		for _, t := range section.Tables {
			rows += len(t.Rows)
		}
		page.Sections = append(page.Sections, section)
	}
	if many {
		page.Overview = overview(groups)
	}
	if omitted > 0 {
		page.Notes = append(page.Notes, fmt.Sprintf("to keep this page small, it has no details for the last %s of the overview; "+
			"select one with --name or --route, or use --show-all", escape.Count(omitted, "result")))
	}
	return page.Write(w)
}

// resultSection describes a result. before may be nil.
func resultSection(r, before *simulate.Result) htmlreport.Section {
	s := htmlreport.Section{
		Title: cmp.Or(r.Name, "(no name)"), Subtitle: joinNonEmpty(" · ", routeMatch(r), clientTitle(r.Client), r.Policy, where(r)),
		Status: resultStatus(r),
	}
	if before != nil {
		s.Frames = append(s.Frames, resultFrame("Before", before))
	}
	s.Frames = append(s.Frames, resultFrame("After", r))
	if summary := busyshare.Summary(r); summary != "" {
		s.Assumptions = append(s.Assumptions, summary)
	}
	addToHTML(&s, summaryBlocks(r, before), analysisBlocks(inHTML, r, ""))
	addToHTML(&s, endpointGrid(r, before), traceBlocks(inHTML, r, before, ""))
	if r.LocalityWeighted != nil {
		if before != nil {
			before = cmp.Or(before.LocalityWeighted, before)
		}
		weighted := endpointGrid(r.LocalityWeighted, before)
		weighted.title = localityWeightedTitle
		addToHTML(&s, weighted)
	}
	return s
}

func shareFigure(label string, share float64, detail string) htmlreport.Figure {
	return htmlreport.Figure{Label: label, Cell: shareCell(share).html(), Detail: detail}
}

// lossFigure is a share that should be zero.
func lossFigure(label string, share float64, detail string) htmlreport.Figure {
	f := shareFigure(label, share, detail)
	f.Alert = share > 0
	return f
}

func resultFrame(label string, r *simulate.Result) htmlreport.Frame {
	if !r.Accepted() && len(r.Endpoints) == 0 {
		return htmlreport.Frame{Label: label, Figures: []htmlreport.Figure{{Label: "No shares", Cell: resultStatus(r)}}}
	}
	f := htmlreport.Frame{Label: label, Flow: resultFlow(r), Figures: []htmlreport.Figure{
		lossFigure("Dropped", r.Dropped, "share shed by drop_overloads"),
		lossFigure("Unavailable", r.Unavailable, "share that finds no endpoint"),
		lossFigure("To unhealthy endpoints", deadShare(r), "share sent there by panic mode or for lack of detection"),
	}}
	if o := r.Outcome; o != nil {
		f.Figures = slices.Insert(f.Figures, 0, lossFigure("Failed", o.Failed, fmt.Sprintf("with %.2f attempts per request", o.AttemptsPerRequest)))
	}
	if r.Fleet != nil {
		f.Figures = append(f.Figures, shareFigure("Cross-zone", r.Fleet.CrossZone, "over all callers"))
		if h := r.Fleet.Hottest; h != nil {
			f.Figures = append(f.Figures, shareFigure("Hottest host", h.Share, fmt.Sprintf("%s, %.2f× the mean", h.Address, h.RelativeToMean)))
		}
	} else if len(r.Endpoints) > 0 {
		if e := slices.MaxFunc(r.Endpoints, func(a, b simulate.Endpoint) int { return cmp.Compare(a.Share, b.Share) }); e.Share > 0 {
			f.Figures = append(f.Figures, shareFigure("Hottest endpoint", e.Share, e.Address+rate(e.Rate, r.RPS)))
		}
	}
	return f
}

func endpointGrid(r, before *simulate.Result) grid {
	type endpoint = *simulate.Endpoint
	g := grid{title: "Endpoints"}
	if r.Unit == simulate.UnitConnections {
		g.title = connectionsTitle
	}
	column := columnsOf(&g, r.Endpoints)
	column("endpoint", func(e endpoint) gridCell { return textCell(e.Address) })
	if len(r.Clusters) > 0 {
		column("cluster", func(e endpoint) gridCell { return textCell(e.Cluster) })
	}
	column("priority", func(e endpoint) gridCell { return countCell(int(e.Priority)) })
	column("locality", func(e endpoint) gridCell { return textCell(e.Locality.String()) })
	column("health", func(e endpoint) gridCell { return textCell(e.Health).alertIf(isDead(e)) })
	column("weight", func(e endpoint) gridCell { return numberCell(fmt.Sprint(e.Weight), float64(e.Weight)) })
	share := func(e endpoint) gridCell { return shareCell(e.Share) }
	if before != nil && len(before.Endpoints) > 0 {
		was := sharesOf(before)
		column("before", func(e endpoint) gridCell { return shareCell(was[keyOf(e)]) })
		column("after", share)
		column("change", func(e endpoint) gridCell { return changeCell(e.Share - was[keyOf(e)]) })
	} else {
		column("share", share)
	}
	if busyshare.Visible(r) {
		column(busyTitle, func(e endpoint) gridCell { return shareCell(e.ShareUnderLoad()) })
	}
	if r.RPS > 0 {
		column(rateTitle(r), func(e endpoint) gridCell { return numberCell(rateRange(e.Share, e.ShareUnderLoad(), r.RPS), e.Rate) })
	}
	if r.Sample != nil {
		column("sampled", func(e endpoint) gridCell { return shareCell(cmp.Or(e.Sampled, &simulate.Sampled{}).SampledShare) })
	}
	column("why", func(e endpoint) gridCell { return textCell(e.Why) })
	return g
}
