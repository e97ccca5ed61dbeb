package diffview

import (
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// diffText writes the verdict of the gate, the changes and their effect for people. Without a gate it writes nothing if the
// sides are the same.
func diffText(w io.Writer, d *Diff, o layout.Options) error {
	if d.Gate != nil {
		return layout.WriteText(w, o, briefText(d, o))
	}
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups(o)
	parts := Parts{Medium: layout.InText, showAll: o.ShowAll, Verbose: o.Verbose, notComputed: len(groups.notComputed) > 0}
	var page layout.Blocks
	var end layout.Block = layout.Closing{Answer: groups.verdict}
	if parts.needsOverview(groups.computed) {
		page.Add(diffOverview(groups.computed))
		end = layout.Blocks{layout.Gap{}, groups.verdict()}
	} else {
		page = slices.Concat(grouping.Map(groups.computed, parts.details)...)
	}
	if len(groups.notComputed) > 0 {
		page.Add(layout.Heading{Title: notComputedHeading + ":"}, parts.group(groups.notComputed))
	}
	if len(groups.noEffect) > 0 {
		page.Add(layout.Heading{Title: noEffectHeading + ":"}, parts.group(groups.noEffect))
	}
	if !d.Same() {
		page.Add(layout.Notes{Texts: report.FoldNotes(d.allNotes(), o.ShowsEverything()), Wrap: layout.WrapAlways})
	}
	return layout.WriteText(w, o, page, end)
}

// Parts builds the parts of a diff, which each format puts in its own order. Lists are tables in HTML.
type Parts struct {
	layout.Medium
	showAll     bool
	Verbose     bool
	notComputed bool // there are changes that the shares do not show
}

func (p Parts) showsEverything() bool { return p.showAll || p.Verbose }

// details describes one subject in text.
func (p Parts) details(a Assignment) layout.Blocks {
	page := layout.Blocks{layout.Heading{Title: a.title(), Detail: a.heading()}, p.changes("  ", a.Changes)}
	for i := range a.Traffic {
		page.Add(p.traffic(&a.Traffic[i]))
	}
	return append(page, p.findings(a.Findings))
}

// changes has one block for each change of a subject.
func (p Parts) changes(indent string, changes []diff.Change) (page layout.Blocks) {
	lines := p.changeLines(changes)
	if p.Medium == layout.InHTML {
		g := layout.Grid{Title: "Changes", Header: []string{"subject", "place", "change"}}
		for _, c := range lines {
			g.Rows = append(g.Rows, layout.TextCells(c.subject, c.place, c.words))
		}
		return layout.Blocks{g}
	}
	for _, c := range lines {
		page.Add(c.paragraph(indent, ""))
	}
	return page
}

// group lists the changes of several subjects that have no traffic.
func (p Parts) group(group []Assignment) (page layout.Blocks) {
	table := layout.Grid{Title: "Changes", Header: []string{"name", "place", "subject", "change"}}
	hidden := 0
	if len(group) > layout.ManyItems && !p.showsEverything() {
		group, hidden = withEqualSubjectsMerged(group)
	}
	for _, a := range group {
		if p.Medium == layout.InText {
			page.Add(layout.Paragraph{Prefix: "  ", Text: layout.Plain(a.title()), Wrap: layout.WrapOnTerminal})
		}
		for _, c := range p.changeLines(a.Changes) {
			switch p.Medium {
			case layout.InText:
				page.Add(c.paragraph("    ", ""))
			case layout.InMarkdown:
				page.Add(c.paragraph("", a.title()))
			case layout.InHTML:
				table.Rows = append(table.Rows, layout.TextCells(a.title(), c.place, c.subject, c.words))
			}
		}
	}
	if p.Medium == layout.InHTML {
		return layout.Blocks{table}
	}
	if hidden > 0 {
		page.Add(layout.Line("  ", "%s", layout.AndMore(hidden, "resources")))
	}
	return page
}

// paragraph describes a change, after the name of its owner unless that is empty.
func (c changeLine) paragraph(indent, owner string) layout.Paragraph {
	text := layout.Spans{
		{Text: c.mark, Style: report.MarkColours[c.mark], Markup: layout.AsCode}, {Text: " "},
		{Text: c.subject, Markup: layout.AsSubject}, {Text: c.words}, layout.PlaceSpan(c.place),
	}
	if owner != "" {
		text = slices.Insert(text, 2, layout.Strong(owner), layout.Span{Text: " "})
	}
	return layout.Paragraph{Prefix: indent, Marker: "- ", Text: text, Hang: 4, Wrap: layout.WrapOnTerminal}
}

// findings has one block for each finding. Many that say the same about different hosts share one.
func (p Parts) findings(findings []report.UpdateFinding) (page layout.Blocks) {
	if !p.showsEverything() {
		similar := layout.Fold(findings, func(f report.UpdateFinding) diag.Note {
			return diag.Note{Code: f.Rule + " " + f.Severity.String(), Text: f.Message}
		})
		findings = grouping.Map(similar, func(same []report.UpdateFinding) report.UpdateFinding {
			f := same[0]
			f.Message += report.AndSimilar(len(same)-1, "--show-all")
			return f
		})
	}
	for i, f := range findings {
		text := layout.Spans{layout.SeveritySpan(f.Severity), {Text: ": " + f.Message + " "}, layout.RuleSpan(f.Rule)}
		page.Add(layout.Blocks{layout.Gap{}, layout.Paragraph{Text: text, Hang: 2, Wrap: layout.WrapOnTerminal, Problem: true}})
		repeatedNext := i+1 < len(findings) && findings[i+1].Hint == f.Hint
		if f.Hint != "" && !repeatedNext {
			page.Add(layout.Paragraph{Text: layout.Spans{{Text: "hint: " + f.Hint}}})
		}
	}
	return page
}
