package render

import (
	"io"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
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
func diffMarkdown(w io.Writer, d *Diff, o Options) error {
	if d.Gate != nil {
		_, err := io.WriteString(w, briefMarkdown(d, o))
		return err
	}
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups(o)
	m := markdownWriter{showAll: o.ShowAll}
	parts := diffParts{medium: inMarkdown, showAll: o.ShowAll, verbose: o.Verbose}
	group := func(title string, group []DiffAssignment, open bool, room int) string {
		changes := parts.group(group)
		if len(changes) == 0 {
			return ""
		}
		title += ": " + escape.Count(countChanges(group), "change")
		return m.render(collapsible{title: title, open: open, body: m.fit(changes, room, "change")})
	}
	summary := line("", "%s", groups.summary())
	var sections blocks
	if parts.needsOverview(groups.computed) {
		summary = groups.verdict()
		sections = diffOverview(groups.computed)
		groups.computed = nil
	}
	head := joinNonEmpty("\n", m.render(heading{title: "edsctl diff"}), m.render(summary),
		group(notComputedHeading, groups.notComputed, true, notComputedBytes))

	var eachNote blocks
	for _, note := range foldNotes(d.typedNotes(), o.showsEverything()) {
		eachNote.add(notes{texts: []string{note}})
	}
	tail := joinNonEmpty("\n", group(noEffectHeading, groups.noEffect, false, noEffectBytes),
		m.fit(eachNote, notesBytes, "note"))

	room := maxMarkdownBytes - len(head) - len(tail)
	for _, a := range byLargestMove(groups.computed) {
		items := parts.findings(a.Findings) // the changes come last, so that they are the first to be left out
		for i := range a.Traffic {
			items.add(parts.traffic(&a.Traffic[i]))
		}
		items.add(parts.changes("", a.Changes)...)
		open := len(groups.computed) <= openSections
		sections.add(collapsible{title: a.Name + ": " + a.summary(), open: open, body: m.fit(items, room/2, "item")})
	}
	_, err := io.WriteString(w, joinNonEmpty("\n", head, m.fit(sections, room, "section"), tail))
	return err
}
