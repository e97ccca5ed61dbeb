package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/htmlreport"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func simulationHTML(w io.Writer, s *Simulation, o Options) error {
	page := htmlreport.Page{Title: "Traffic simulation", Version: o.Version, ShowAll: o.ShowAll, Notes: s.Notes}
	endpoints := 0
	for i, r := range s.Results {
		var before *simulate.Result
		if s.Before != nil {
			before = s.Before[i]
		}
		page.Sections = append(page.Sections, resultSection(r, before))
		endpoints += len(r.Endpoints)
	}
	page.Subtitle = plural(len(s.Results), "result") + ", " + plural(endpoints, "endpoint")
	return page.Write(w)
}

// resultSection describes a result. before may be nil.
func resultSection(r, before *simulate.Result) htmlreport.Section {
	s := htmlreport.Section{
		Title: cmp.Or(r.Name, "(no name)"), Subtitle: joinNonEmpty(" · ", clientTitle(r.Client), r.Policy, where(r)),
		Status: resultStatus(r), Notes: r.Notes,
	}
	if !r.Accepted() {
		s.Problems = []string{oneLine(headline(r))}
	}
	if before != nil {
		s.Frames = append(s.Frames, resultFrame("Before", before))
	}
	s.Frames = append(s.Frames, resultFrame("After", r))
	grids := []grid{failureGrid(r)}
	if r.Fleet != nil {
		grids = append(grids, callerGrid(r.Fleet), matrixGrid(r.Fleet))
	}
	s.Tables = htmlTables(append(grids, endpointGrid(r, before), keyGrid(r, before), stepGrid(r))...)
	for _, f := range factsOf(r, before) {
		s.Facts = append(s.Facts, f.text)
	}
	return s
}

func deadShare(r *simulate.Result) float64 {
	share := 0.0
	for i := range r.Endpoints {
		if isDead(&r.Endpoints[i]) {
			share += r.Endpoints[i].Share
		}
	}
	return share
}

// resultStatus names the most serious problem of a result, or its size if it has none.
func resultStatus(r *simulate.Result) htmlreport.Cell {
	alert := func(text string) htmlreport.Cell { return htmlreport.Cell{Text: text, Alert: true} }
	switch dead := deadShare(r); {
	case r.Verdict == string(diag.NotApplicable):
		return htmlreport.Cell{Text: "not simulated"}
	case !r.Accepted():
		return alert("verdict: " + r.Verdict)
	case r.Unavailable > 0:
		return alert(percent(r.Unavailable) + " unavailable")
	case dead > 0:
		return alert(percent(dead) + " to unhealthy endpoints")
	case r.Capacity != nil && r.Capacity.Overloaded > 0:
		return alert(plural(r.Capacity.Overloaded, "host") + " overloaded")
	case slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return f.Lost+f.ToDead > 0 }):
		return alert("one failure can lose requests")
	case slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return f.Overloaded > 0 }):
		return alert("one failure can overload a host")
	case r.Dropped > 0:
		return alert(percent(r.Dropped) + " dropped")
	}
	return htmlreport.Cell{Text: plural(len(r.Endpoints), "endpoint")}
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
		lossFigure("To unhealthy endpoints", deadShare(r), "share sent there by panic mode"),
	}}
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
	if r.RPS > 0 {
		column("requests/s", func(e endpoint) gridCell { return numberCell(perSecond(e.Rate), e.Rate) })
	}
	if r.Sample != nil {
		column("sampled", func(e endpoint) gridCell { return shareCell(cmp.Or(e.Sampled, &simulate.Sampled{}).SampledShare) })
	}
	column("why", func(e endpoint) gridCell { return textCell(e.Why) })
	return g
}

func keyGrid(r, before *simulate.Result) grid {
	g := grid{title: "Hash keys", header: []string{"key", "hash", "endpoint"}}
	for i, k := range r.Keys {
		g.rows = append(g.rows, []gridCell{textCell(k.Key), textCell(strconv.FormatUint(k.Hash, 10)), textCell(keyWay(r, before, i))})
	}
	return g
}

func stepGrid(r *simulate.Result) grid {
	g := grid{title: "Computation", header: []string{"step", "stage", "detail"}}
	for i, s := range r.Steps {
		g.rows = append(g.rows, []gridCell{countCell(i + 1), textCell(s.Stage), textCell(s.Text)})
	}
	return g
}
