package render

import (
	"io"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// diffText writes the verdict of the gate, the changes and their effect for people. Without a gate it writes nothing if the
// sides are the same.
func diffText(w io.Writer, d *Diff, o Options) error {
	if d.Gate != nil {
		return writeText(w, o, briefText(d, o))
	}
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups(o)
	parts := diffParts{medium: inText, showAll: o.ShowAll, verbose: o.Verbose, notComputed: len(groups.notComputed) > 0}
	var page blocks
	var end block = closing(groups.verdict)
	if parts.needsOverview(groups.computed) {
		page.add(diffOverview(groups.computed))
		end = blocks{gap{}, groups.verdict()}
	} else {
		page = slices.Concat(grouping.Map(groups.computed, parts.details)...)
	}
	if len(groups.notComputed) > 0 {
		page.add(heading{title: notComputedHeading + ":"}, parts.group(groups.notComputed))
	}
	if len(groups.noEffect) > 0 {
		page.add(heading{title: noEffectHeading + ":"}, parts.group(groups.noEffect))
	}
	if !d.Same() {
		page.add(notes{texts: foldNotes(d.typedNotes(), o.showsEverything()), wrap: wrapAlways})
	}
	return writeText(w, o, page, end)
}

// diffParts builds the parts of a diff, which each format puts in its own order. Lists are tables in HTML.
type diffParts struct {
	medium
	showAll     bool
	verbose     bool
	notComputed bool // there are changes that the shares do not show
}

func (p diffParts) showsEverything() bool { return p.showAll || p.verbose }

// details describes one subject in text.
func (p diffParts) details(a DiffAssignment) blocks {
	page := blocks{heading{title: a.Name, detail: a.heading()}, p.changes("  ", a.Changes)}
	for i := range a.Traffic {
		page.add(p.traffic(&a.Traffic[i]))
	}
	return append(page, p.findings(a.Findings))
}

// changes has one block for each change of a subject.
func (p diffParts) changes(indent string, changes []diff.Change) (page blocks) {
	lines := p.changeLines(changes)
	if p.medium == inHTML {
		g := grid{title: "Changes", header: []string{"subject", "place", "change"}}
		for _, c := range lines {
			g.rows = append(g.rows, textCells(c.subject, c.place, c.words))
		}
		return blocks{g}
	}
	for _, c := range lines {
		page.add(c.paragraph(indent, ""))
	}
	return page
}

// group lists the changes of several subjects that have no traffic.
func (p diffParts) group(group []DiffAssignment) (page blocks) {
	table := grid{title: "Changes", header: []string{"name", "place", "subject", "change"}}
	hidden := 0
	if len(group) > manyItems && !p.showsEverything() {
		group, hidden = withEqualSubjectsMerged(group)
	}
	for _, a := range group {
		if p.medium == inText {
			page.add(paragraph{prefix: "  ", text: plain(a.Name), wrap: wrapOnTerminal})
		}
		for _, c := range p.changeLines(a.Changes) {
			switch p.medium {
			case inText:
				page.add(c.paragraph("    ", ""))
			case inMarkdown:
				page.add(c.paragraph("", a.Name))
			case inHTML:
				table.rows = append(table.rows, textCells(a.Name, c.place, c.subject, c.words))
			}
		}
	}
	if p.medium == inHTML {
		return blocks{table}
	}
	if hidden > 0 {
		page.add(line("  ", "%s", andMore(hidden, "resources")))
	}
	return page
}

// paragraph describes a change, after the name of its owner unless that is empty.
func (c changeLine) paragraph(indent, owner string) paragraph {
	text := spans{
		{text: c.mark, style: markColours[c.mark], markup: asCode}, {text: " "},
		{text: c.subject, markup: asSubject}, {text: c.words}, placeSpan(c.place),
	}
	if owner != "" {
		text = slices.Insert(text, 2, strong(owner), span{text: " "})
	}
	return paragraph{prefix: indent, marker: "- ", text: text}
}

// findings has one block for each finding. Many that say the same about different hosts share one.
func (p diffParts) findings(findings []DiffFinding) (page blocks) {
	if !p.showsEverything() {
		similar := fold(findings, func(f DiffFinding) diag.Note {
			return diag.Note{Code: f.Rule + " " + f.Severity.String(), Text: f.Message}
		})
		findings = grouping.Map(similar, func(same []DiffFinding) DiffFinding {
			f := same[0]
			f.Message += andSimilar(len(same)-1, "--show-all")
			return f
		})
	}
	for i, f := range findings {
		text := spans{severitySpan(f.Severity), {text: ": " + f.Message + " "}, ruleSpan(f.Rule)}
		page.add(blocks{gap{}, paragraph{text: text, hang: 2, wrap: wrapOnTerminal, problem: true}})
		repeatedNext := i+1 < len(findings) && findings[i+1].Hint == f.Hint
		if f.Hint != "" && !repeatedNext {
			page.add(paragraph{text: spans{{text: "hint: " + f.Hint}}})
		}
	}
	return page
}
