package diffview

import (
	"io"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// The most bytes that each part of a comment may take. The changes with a computed effect get what the others leave.
const (
	notComputedBytes = 20_000
	noEffectBytes    = 6_000
	notesBytes       = 4_000
)

// openSections is how many sections a comment may have for them to start open.
const openSections = 3

// diffMarkdown writes a comment for a pull request: a summary, then the details in collapsible sections.
func diffMarkdown(w io.Writer, d *Diff, o layout.Options) error {
	if d.Gate != nil {
		_, err := io.WriteString(w, briefMarkdown(d, o))
		return err
	}
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups(o)
	m := layout.MarkdownWriter{ShowAll: o.ShowAll}
	parts := Parts{Medium: layout.InMarkdown, showAll: o.ShowAll, Verbose: o.Verbose}
	group := func(title string, group []Assignment, open bool, room int) string {
		changes := parts.group(group)
		if len(changes) == 0 {
			return ""
		}
		title += ": " + escape.Count(countChanges(group), "change")
		return m.Render(layout.Collapsible{Title: title, Open: open, Body: m.Fit(changes, room, "change")})
	}
	summary := layout.Line("", "%s", groups.summary())
	var sections layout.Blocks
	if parts.needsOverview(groups.computed) {
		summary = groups.verdict()
		sections = diffOverview(groups.computed)
		groups.computed = nil
	}
	head := layout.JoinNonEmpty("\n", m.Render(layout.Heading{Title: "edsctl diff"}), m.Render(summary),
		group(notComputedHeading, groups.notComputed, true, notComputedBytes))

	var eachNote layout.Blocks
	for _, note := range report.FoldNotes(d.allNotes(), o.ShowsEverything()) {
		eachNote.Add(layout.Notes{Texts: []string{note}})
	}
	tail := layout.JoinNonEmpty("\n", group(noEffectHeading, groups.noEffect, false, noEffectBytes),
		m.Fit(eachNote, notesBytes, "note"))

	room := layout.MaxMarkdownBytes - len(head) - len(tail)
	for _, a := range byLargestMove(groups.computed) {
		items := parts.findings(a.Findings) // the changes come last, so that they are the first to be left out
		for i := range a.Traffic {
			items.Add(parts.traffic(&a.Traffic[i]))
		}
		items.Add(parts.changes("", a.Changes)...)
		open := len(groups.computed) <= openSections
		sections.Add(layout.Collapsible{Title: a.title() + ": " + a.summary(), Open: open, Body: m.Fit(items, room/2, "item")})
	}
	_, err := io.WriteString(w, layout.JoinNonEmpty("\n", head, m.Fit(sections, room, "section"), tail))
	return err
}
