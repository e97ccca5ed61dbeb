package simulateview

import (
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Each stop of a slider has its own diagram. To bound the size of a page, its sliders share maxFrames stops, but each
// gets at least minFrames.
const (
	maxFrames = 1500
	minFrames = 5
)

func (s *Sweeps) html(w io.Writer, o layout.Options) error {
	page := htmlreport.Page{Title: "Failure sweep", Subtitle: "Where requests go as the selected endpoints fail", Version: o.Version, ShowAll: o.ShowAll}
	sweeps, shared := s.headlined(o)
	page.Notes = s.Notes
	page.Assumptions = shared

	for _, sweep := range sweeps {
		section := sweepSection(sweep.Sweep, max(maxFrames/len(sweeps), minFrames))
		if len(sweeps)+len(s.Rejected) > 1 {
			section.Lead = sweep.html()
		}
		page.Sections = append(page.Sections, section)
	}

	unswept, leads := s.unswept(o)
	for _, a := range slices.Concat(unswept.all...) {
		page.Sections = append(page.Sections, a.section())
	}
	if leads {
		page.Lead = unswept.lead().html()
	} else {
		page.Lead = sweeps[0].html()
	}
	return report.WithGaps(page, o).Write(w)
}

func sweepSection(s *simulate.Sweep, frames int) htmlreport.Section {
	section := htmlreport.Section{
		Title: s.Name, Subtitle: layout.JoinNonEmpty(" · ", report.ClientTitle(s.Client), "failing "+s.Selector, s.File, environmentsOf(s.Environments)),
		Status: htmlreport.Cell{Text: "no panic"}, Chart: sweepChart(s),
	}
	layout.AddToHTML(&section, sweepBlocks(s, "Steps"))
	if ranges := panicRanges(s); len(ranges) > 0 {
		section.Status = htmlreport.Cell{Text: "panic at " + phrase.Share(ranges[0][0]/100) + " failed", Alert: true}
	}
	frames = min(frames, len(s.Points))
	for i := range frames {
		p := &s.Points[i*(len(s.Points)-1)/max(frames-1, 1)]
		frame := htmlreport.Frame{
			Label:   fmt.Sprintf("%d of %s failed (%s)", p.Failed, escape.Count(s.Selected, "endpoint"), phrase.Share(p.Percent/100)),
			When:    stepName(p.Failed, s.Selected),
			Percent: p.Percent,
			Flow:    sweepFlow(s.Name, p),
			Figures: []htmlreport.Figure{
				ShareFigure("To the selected endpoints", p.Selection, ""), lossFigure("Dropped", p.Dropped, ""),
				lossFigure("Unavailable", p.Unavailable, ""), lossFigure("To unhealthy endpoints", p.ToUnhealthy, ""),
				ShareFigure("Busiest endpoint", p.MaxEndpoint, ""),
			},
		}
		if p.CrossZone != nil {
			frame.Figures = append(frame.Figures, ShareFigure("Cross-zone", *p.CrossZone, ""))
		}
		section.Frames = append(section.Frames, frame)
	}
	return section
}

func sweepChart(s *simulate.Sweep) *htmlreport.Chart {
	chart := &htmlreport.Chart{Shaded: shadedRanges(s)}
	for i := range s.Points {
		chart.X = append(chart.X, s.Points[i].Percent)
	}
	for i, line := range seriesOf(s) {
		tone := htmlreport.Series(i)
		isRedTaken := slices.ContainsFunc(chart.Lines, func(l htmlreport.Line) bool { return l.Tone == htmlreport.Bad })
		switch {
		case line.name == noEndpointPart, line.name == toUnhealthyPart && !isRedTaken:
			tone = htmlreport.Bad
		case line.name == droppedPart:
			tone = htmlreport.Warning
		}
		chart.Lines = append(chart.Lines, htmlreport.Line{Name: line.name, Tone: tone, Values: line.values})
	}
	return chart
}
