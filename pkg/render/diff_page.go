package render

import (
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/task/impact"
)

// diffText writes the verdict of the gate, the changes and their effect for people. Without a gate it writes nothing if the
// sides are the same.
func diffText(w io.Writer, d *Diff, o Options) error {
	if !o.Verbose {
		d = d.withoutSourceNotes()
	}
	if d.Gate != nil && !o.Verbose {
		return writeText(w, o, briefText(d, o))
	}
	d = d.withNotesOnce(o.ShowAll)
	groups := d.groups()
	parts := diffParts{medium: inText, showAll: o.ShowAll, verbose: o.Verbose, gated: d.Gate != nil, notComputed: len(groups.notComputed) > 0}
	var page blocks
	if d.Gate != nil {
		page.add(paragraph{text: painted(gateHeadline(d.Gate), levelColours[d.Gate.Level])}, parts.reasons(d.Gate))
	}
	for _, a := range groups.computed {
		page.add(heading{title: a.Name, detail: a.heading()}, parts.changes("  ", a.Changes))
		for i := range a.Traffic {
			page.add(parts.traffic(&a.Traffic[i]))
		}
		page.add(findingBlocks(a.Findings))
	}
	if len(groups.notComputed) > 0 {
		page.add(heading{title: notComputedHeading + ":"}, parts.group(groups.notComputed))
	}
	if len(groups.noEffect) > 0 {
		page.add(heading{title: noEffectHeading + ":"}, parts.group(groups.noEffect))
	}
	if !d.Same() {
		page.add(notes{texts: d.Notes(), wrap: wrapAlways})
	}
	return writeText(w, o, page)
}

// diffParts builds the parts of a diff, which each format puts in its own order. Lists are tables in HTML.
type diffParts struct {
	medium
	showAll     bool
	verbose     bool
	gated       bool // the changes are described by their summaries
	notComputed bool // there are changes that the shares do not show
}

// reasons has one block for each reason of the gate. Text leaves out those that were accepted.
func (p diffParts) reasons(v *impact.Verdict) (page blocks) {
	if p.medium == inHTML {
		return blocks{reasonGrid(v), highestLoad(v)}
	}
	reasons, rest := listedReasons(v, p.showAll)
	for _, r := range reasons {
		text := spans{{text: reasonText(&r.Reason)}, placeSpan(location(r.File, r.Line, r.InOld))}
		approval := spans{{text: r.approval(), markup: asCode}}
		if r.Level != v.Level {
			text = slices.Insert(text, 0, span{text: "to review: "})
		}
		item := blocks{paragraph{prefix: "  - ", marker: "- ", text: text, wrap: wrapOnTerminal}}
		for _, related := range relatedTexts(&r.Reason, p.showAll) {
			item.add(paragraph{prefix: "    also: ", marker: "  - Also: ", text: plain(related), wrap: wrapOnTerminal})
		}
		if len(r.alike) > 0 {
			item.add(paragraph{prefix: "    the same in ", marker: "  - The same in ", text: plain(r.alikeText()), wrap: wrapOnTerminal})
		}
		if r.Check != "" {
			item.add(paragraph{prefix: "    check that ", marker: "  - Check that ", text: plain(r.Check), wrap: wrapOnTerminal})
		}
		item.add(paragraph{prefix: "    to approve it: ", marker: "  - To approve it: ", text: approval})
		page.add(item)
	}
	if rest != "" {
		page.add(paragraph{prefix: "  ... ", marker: "- ", text: plain(rest)})
	}
	if p.medium == inMarkdown {
		for _, r := range v.Accepted {
			texts := append([]string{reasonText(&r)}, relatedTexts(&r, p.showAll)...)
			page.add(paragraph{marker: "- Accepted: ", text: plain(strings.Join(texts, "; "))})
		}
	}
	return append(page, highestLoad(v)...)
}

func highestLoad(v *impact.Verdict) blocks {
	sentence := loadSentence(v)
	if sentence == "" {
		return nil
	}
	return blocks{paragraph{prefix: "  ", marker: "- ", text: plain("highest load: " + sentence), wrap: wrapOnTerminal}}
}

func reasonGrid(v *impact.Verdict) grid {
	g := grid{title: "Reasons", header: []string{"state", "place", "approval", "reason"}}
	for i, r := range slices.Concat(v.Reasons, v.Accepted) {
		state := string(r.Level)
		if i >= len(v.Reasons) {
			state = "accepted"
		}
		text := fullReasonText(&r, ". ", true)
		g.rows = append(g.rows, textCells(state, location(r.File, r.Line, r.InOld), "--accept "+r.Accept, text))
	}
	return g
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
	for _, a := range group {
		if p.medium == inText {
			page.add(line("  ", "%s", a.Name))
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
	return page
}

var markColours = map[string]style{"+": green, "-": red, "~": yellow}

// paragraph describes a change, after the name of its owner unless that is empty.
func (c changeLine) paragraph(indent, owner string) blocks {
	text := spans{
		{c.mark, markColours[c.mark], asCode}, {text: " "},
		{text: c.subject, markup: asSubject}, {text: c.words}, placeSpan(c.place),
	}
	if owner != "" {
		text = slices.Insert(text, 2, strong(owner), span{text: " "})
	}
	item := blocks{paragraph{prefix: indent, marker: "- ", text: text}}
	for _, line := range c.script {
		item.add(paragraph{prefix: indent + "    ", marker: "  - ", text: scriptLine(line)})
	}
	return item
}

// findingBlocks has one block for each finding.
func findingBlocks(findings []DiffFinding) (page blocks) {
	for i, f := range findings {
		text := spans{severitySpan(f.Severity), {text: ": " + f.Message + " "}, ruleSpan(f.Rule)}
		page.add(blocks{gap{}, paragraph{text: text, problem: true}})
		repeatedNext := i+1 < len(findings) && findings[i+1].Hint == f.Hint
		if f.Hint != "" && !repeatedNext {
			page.add(paragraph{text: spans{{text: "hint: " + f.Hint}}})
		}
	}
	return page
}
