package diffview

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// diffHTML writes the verdict, a section for each changed subject and client, and one for each group of other changes.
func diffHTML(w io.Writer, d *Diff, o layout.Options) error {
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups(o)
	page := htmlreport.Page{
		Title: "Traffic diff", Subtitle: fmt.Sprintf("%s → %s: %s", d.Old, d.New, groups.summary()),
		Version: o.Version, ShowAll: o.ShowAll, Notes: d.Notes(),
	}
	if d.Gate != nil {
		newBrief(d.Gate, layout.InHTML, o).addTo(&page)
		page.Subtitle = d.Old + " → " + d.New
		groups = diffGroups{computed: groups.computed} // the entries list the other changes
	}

	for _, a := range byLargestMove(groups.computed) {
		if len(a.Traffic) == 0 && d.Gate == nil {
			page.Sections = append(page.Sections, changeSection(&a))
		}
		for i := range a.Traffic {
			page.Sections = append(page.Sections, trafficSection(&a, &a.Traffic[i], d.Gate))
		}
	}
	if len(groups.notComputed) > 0 {
		page.Sections = append(page.Sections, groupSection(notComputedHeading, groups.notComputed, true))
	}
	if len(groups.noEffect) > 0 {
		page.Sections = append(page.Sections, groupSection(noEffectHeading, groups.noEffect, false))
	}

	if d.Gate == nil {
		page.Lead = firstAlert(page.Sections)
	}
	return report.WithGaps(page, o).Write(w)
}

// firstAlert makes a lead of the first section with an alert. It is empty if there is none.
func firstAlert(sections []htmlreport.Section) htmlreport.Lead {
	at := slices.IndexFunc(sections, func(s htmlreport.Section) bool { return s.Status.Alert })
	if at < 0 {
		return htmlreport.Lead{}
	}

	worst := sections[at]
	lead := htmlreport.Lead{Text: worst.Title + ": " + worst.Status.Text, Alert: true}
	if len(worst.Problems) > 0 {
		lead.Detail = worst.Problems[0]
	}
	return lead
}

// htmlParts has every row, because the browser folds long tables.
var htmlParts = Parts{Medium: layout.InHTML, showAll: true}

func (b brief) addTo(page *htmlreport.Page) {
	page.Lead = htmlreport.Lead{Text: b.headline(), Detail: b.highestLoad(), Alert: !b.Passed}
	for _, s := range b.sections() {
		list := htmlreport.List{Title: s.title}
		for _, e := range s.list {
			list.Items = append(list.Items, b.plainLines(s, e))
		}
		page.Lists = append(page.Lists, list)
	}
	if text := b.standingApproval(); text != nil {
		page.Notes = append(page.Notes, text.String())
	}
}

func groupSection(title string, group []Assignment, alert bool) htmlreport.Section {
	s := htmlreport.Section{Title: title}
	s.Status = htmlreport.Cell{Text: escape.Count(countChanges(group), "change"), Alert: alert}
	layout.AddToHTML(&s, htmlParts.group(group))
	return s
}

func changeSection(a *Assignment) htmlreport.Section {
	s := htmlreport.Section{Title: a.title(), Status: htmlreport.Cell{Text: a.heading(), Alert: len(a.Findings) > 0}}
	layout.AddToHTML(&s, htmlParts.changes("", a.Changes), htmlParts.findings(a.Findings))
	return s
}

// trafficSection emphasises what the change makes worse, and what the gate objects to. The gate may be nil.
func trafficSection(a *Assignment, t *diff.Traffic, gate *gate.Verdict) htmlreport.Section {
	s := changeSection(a)
	s.Subtitle = layout.JoinNonEmpty(" · ", report.ClientTitle(t.Client), policies(t))
	layout.AddToHTML(&s, htmlParts.traffic(t))
	s.Status.Alert = len(s.Problems) > 0
	if t.Before != nil && t.After != nil {
		largest := slices.MaxFunc(t.Modes(), func(a, b *diff.Traffic) int { return cmp.Compare(MovedTraffic(a), MovedTraffic(b)) })
		if largest == t.LocalityWeighted {
			s.Subtitle += " · figures if the cluster is locality-weighted"
		}
		moved := simulateview.ShareFigure("Requests that go elsewhere", MovedTraffic(largest), "share of all requests")
		if gate != nil && gate.LimitsShiftOf(a.Name) {
			moved.Alert = true
			moved.Detail = "the gate does not allow this shift"
		}
		s.Frames = []htmlreport.Frame{comparedFrame(largest, moved)}
		s.Status.Alert = s.Status.Alert || moved.Alert
		if status := simulateview.ResultStatus(t.After); status.Alert && (!t.After.Accepted() || losesMore(largest)) {
			s.Status = htmlreport.Cell{Text: s.Status.Text + ", " + status.Text, Alert: true}
		}
	}
	return s
}

// losesMore reports whether any kind of loss grows.
func losesMore(t *diff.Traffic) bool {
	growth := max(t.After.Dropped-t.Before.Dropped, t.After.Unavailable-t.Before.Unavailable, simulateview.DeadShare(t.After)-simulateview.DeadShare(t.Before))
	return growth > report.RoundingError
}

// comparedFrame shows the traffic before and after in one set of tiles and one diagram.
func comparedFrame(t *diff.Traffic, moved htmlreport.Figure) htmlreport.Frame {
	loss := func(label string, before, after float64, detail string) htmlreport.Figure {
		f := simulateview.ShareFigure(label, after, detail)
		delta := after - before
		f.Alert = delta > report.RoundingError
		if math.Abs(delta) > report.RoundingError {
			f.Text = phrase.PercentColumn(before) + " → " + f.Text
			f.Detail = layout.Signed(delta) + " points, " + detail
		} else if after > 0 {
			f.Detail = "unchanged, " + detail
		}
		return f
	}
	f := htmlreport.Frame{Label: "Before and after", Figures: []htmlreport.Figure{
		moved,
		loss("Dropped", t.Before.Dropped, t.After.Dropped, "shed by drop_overloads"),
		loss("Unavailable", t.Before.Unavailable, t.After.Unavailable, "no endpoint is found"),
		loss("To unhealthy endpoints", simulateview.DeadShare(t.Before), simulateview.DeadShare(t.After), "sent there by panic mode"),
	}}
	if t.KeysMoved != nil {
		f.Figures = append(f.Figures, simulateview.ShareFigure("Hash keys moved", *t.KeysMoved, "to another endpoint"))
	}
	tree := simulateview.ResultTree(t.After)
	tree.AddBefore(simulateview.ResultTree(t.Before))
	f.Flow = tree.Diagram()
	emphasiseMoves(f.Flow)
	return f
}

// emphasiseMoves marks the nodes whose share changes by at least half as much as that of any other in their column.
func emphasiseMoves(root *htmlreport.Node) {
	move := func(n *htmlreport.Node) float64 { return math.Abs(n.Share - *n.Before) }
	for column := root.Children; len(column) > 0; {
		largest := diff.Threshold
		var next []*htmlreport.Node
		for _, n := range column {
			largest, next = max(largest, move(n)), append(next, n.Children...)
		}
		for _, n := range column {
			if move(n) >= diff.Threshold {
				n.ShareText = phrase.PercentColumn(*n.Before) + " → " + n.ShareText
				n.Emphasis = move(n) >= largest/2
			}
		}
		column = next
	}
}
