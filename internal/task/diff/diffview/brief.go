package diffview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// What the gate's report shows by default.
const (
	maxReasons      = 20 // entries with a reason, in each section
	maxOtherChanges = 10
	keptEntries     = 8    // of a section that exceeds its limit
	maxNamedHosts   = 20   // changes to hosts in a list; more are counted
	maxUnder        = 6    // lines below an entry
	maxScriptLines  = 20   // changed lines of a script
	maxEntryLength  = 1000 // characters
)

var levelColours = map[result.Level]layout.Style{result.Pass: layout.Green, result.Review: layout.Yellow, result.Fail: layout.Red}

// briefText is the gate's report: the verdict, the consequences, what edsctl cannot judge, and the rest.
func briefText(d *Diff, o layout.Options) layout.Blocks {
	b := newBrief(d.Gate, layout.InText, o)
	verdict := layout.Paragraph{Text: layout.Painted(b.headline(), levelColours[b.Level]), Wrap: layout.WrapOnTerminal}
	page := layout.Blocks{verdict, b.list()}
	effects, remarks := b.effects(d)
	page.Add(effects)
	if !d.Same() { // the command then prints them on standard error
		page.Add(layout.Notes{Texts: remarks, Wrap: layout.WrapOnTerminal})
	}
	return append(page, layout.Closing{Answer: func() layout.Paragraph { return verdict }})
}

// briefMarkdown is briefText as a comment for a pull request.
func briefMarkdown(d *Diff, o layout.Options) string {
	b := newBrief(d.Gate, layout.InMarkdown, o)
	m := layout.MarkdownWriter{ShowAll: o.ShowAll}
	effects, remarks := b.effects(d)
	var eachNote layout.Blocks
	for _, note := range remarks {
		eachNote.Add(layout.Notes{Texts: []string{note}, Marker: "- " + layout.NoteMarker})
	}
	tail := m.Fit(eachNote, notesBytes, "note")
	head := m.Render(layout.Heading{Title: "edsctl diff", Detail: b.headline()})
	body := m.Fit(slices.Concat(b.list(), effects), layout.MaxMarkdownBytes-len(head)-len(tail), "item")
	if len(effects) == 0 { // the notes continue the list
		return head + body + tail
	}
	return layout.JoinNonEmpty("\n", head+body, tail)
}

// brief words the headline and the entries of a verdict for every format but JSON.
type brief struct {
	Parts
	*outline
	isIncomplete bool // the run did not get all of its input
}

func newBrief(v *gate.Verdict, m layout.Medium, o layout.Options) brief {
	return brief{Parts{Medium: m, showAll: o.ShowAll, Verbose: o.Verbose}, newOutline(v), o.IsIncomplete()}
}

// shown returns how many of n entries, lines or tables the report has.
func (b brief) shown(n, limit int) int { return layout.ShownOf(n, limit, b.showsEverything()) }

// headline states the verdict, and what it does not cover.
func (b brief) headline() string { return b.verdictText() + NotChecked(b.Unchecked) }

// NotChecked continues a closing line with what the run had to skip, if anything.
func NotChecked(unread []string) string {
	if len(unread) == 0 {
		return ""
	}
	return " (not checked: " + phrase.List(unread, phrase.Many) + ")"
}

// verdictText states the verdict and counts the edits.
func (b brief) verdictText() string {
	if b.Level == result.Pass {
		return "PASS: " + b.whyItPasses() + idleCaveat(b.Subjects)
	}

	harmful := 0
	open := slices.Concat(b.consequences.list, b.unjudged.list)
	for _, e := range open {
		if e.reasons[0].Level == result.Fail {
			harmful++
		}
	}

	text := "REVIEW: " + escape.Count(len(open), "edit") + " to review"
	switch {
	case b.isIncomplete && len(open) == 0:
		return "REVIEW: the comparison is incomplete (blocking)"
	case harmful == len(open):
		text = "FAIL: " + escape.Count(harmful, "harmful edit")
	case harmful > 0:
		text = fmt.Sprintf("FAIL: %s, and %d to review", escape.Count(harmful, "harmful edit"), len(open)-harmful)
	case len(b.consequences.list) == 0:
		text = "REVIEW: " + escape.Count(len(open), "edit") + " that edsctl cannot judge"
	}
	if n := len(b.approved.list); n > 0 {
		text += fmt.Sprintf(", %d approved", n)
	}

	switch {
	case harmful > 0:
	case b.isIncomplete:
		text += ", and the comparison is incomplete (blocking)"
	case b.Passed:
		text += " (not blocking)"
	default:
		text += " (blocking)"
	}

	if b.UnreadFiles > 0 {
		text += ", and " + b.uncomparedFiles()
	}
	return text
}

func (b brief) whyItPasses() string {
	approved := len(b.approved.list)
	switch {
	case approved > 0 && b.UnreadFiles > 0:
		return escape.Count(approved, "edit") + " approved, but " + b.uncomparedFiles()
	case b.UnreadFiles > 0:
		return "no change found, but " + b.uncomparedFiles()
	case approved > 0:
		return escape.Count(approved, "edit") + " approved, and nothing else needs review"
	case len(b.others.list) == 0:
		return "no change found in the configuration that was read"
	}
	text := escape.Count(len(b.others.list), "edit") + " with no new failures"
	load := b.HighestLoad
	isAllShown := !slices.ContainsFunc(b.Subjects, func(s gate.Subject) bool { return s.HasUnshownTraffic })
	switch {
	case b.MaxShift != nil && b.LargestShift > report.RoundingError:
		return fmt.Sprintf("%s, and the largest shift is %s (limit %s)", text, phrase.Share(b.LargestShift), phrase.ExactPercent(*b.MaxShift))
	case isAllShown && !slices.ContainsFunc(b.Subjects, func(s gate.Subject) bool { return largestMoveOf(&s) > report.RoundingError }):
		return text + ", and no existing traffic moves"
	case len(b.Unchecked) > 0: // what was skipped may have a higher load
	case isAllShown && load != nil && !load.Exceeds(1):
		return text + ", and no endpoint gets more than its usual load"
	case load != nil && b.MaxLoad != nil:
		return fmt.Sprintf("%s, and no endpoint gets more than %g times its usual load", text, *b.MaxLoad)
	}
	return text
}

// uncomparedFiles counts the changed files if none is configuration that edsctl reads. It says nothing about the other files,
// which are compared if the settings move them, for example.
func (b brief) uncomparedFiles() string {
	if b.UnreadFiles == 1 {
		return "1 changed file was not compared"
	}
	return fmt.Sprintf("%d changed files were not compared", b.UnreadFiles)
}

// highestLoad names the host whose load rises most, unless a listed reason does. It is empty if no load rises.
func (b brief) highestLoad() string {
	load := b.HighestLoad
	statesIt := func(r result.Reason) bool { return r.Load != nil && *r.Load == *load }
	if load == nil || !load.Exceeds(1) || slices.ContainsFunc(result.WithRelated(b.Reasons), statesIt) {
		return ""
	}
	return "highest load: " + load.Sentence(*cmp.Or(b.MaxLoad, new(hostload.DefaultLimit)))
}

func (e *entry) blocks() bool {
	return slices.ContainsFunc(e.reasons, func(r result.Reason) bool { return r.Blocking })
}

// section is a list of entries. The report leaves out the title of the first, because the headline says what it is.
type section struct {
	title string
	list  []*entry
	limit int
	open  bool // its entries have reasons that are not approved
}

func (b brief) sections() []section {
	return slices.DeleteFunc([]section{
		{"", b.consequences.list, maxReasons, true},
		{"edsctl cannot judge", b.unjudged.list, maxReasons, true},
		{"Approved", b.approved.list, maxReasons, false},
		{"Other changes", b.others.list, maxOtherChanges, false},
	}, func(s section) bool { return len(s.list) == 0 })
}

// list has one block for each entry. Neighbours with the same approval state it once.
func (b brief) list() (page layout.Blocks) {
	if text := b.SetAsideSummary(); text != "" {
		page.Add(layout.Paragraph{Prefix: "  ", Marker: "- ", Text: layout.Plain(b.limited(text)), Wrap: layout.WrapOnTerminal})
	}

	counted := false
	for n, s := range b.sections() {
		indent := ""
		if n > 0 {
			page.Add(layout.Paragraph{Marker: "- ", Text: layout.Spans{layout.Strong(s.title + ":")}})
			indent = "  "
		}

		shown, hidden := b.shortList(s)
		for i, e := range shown {
			counted = counted || e.isCounted() || slices.ContainsFunc(e.under, (*entry).isCounted)
			approval := b.approval(s, e)
			sharedWith := func(j int) bool { return j >= 0 && j < len(shown) && b.approval(s, shown[j]) == approval }

			item := entryItem(b.lines(s, e), indent)
			if approval != "" && !sharedWith(i+1) {
				item.Add(layout.Paragraph{Prefix: "    ", Marker: indent + "  - ", Text: approvalLine(approval, sharedWith(i-1))})
			}
			page.Add(item)
		}

		if len(hidden) > 0 {
			page.Add(layout.Paragraph{Prefix: "  ", Marker: indent + "- ", Text: layout.Plain(countHidden(hidden))})
		}
		if load := b.highestLoad(); n == 0 && load != "" {
			page.Add(layout.Paragraph{Prefix: "  ", Marker: "- ", Text: layout.Plain(load), Wrap: layout.WrapOnTerminal})
		}
	}

	if text := b.standingApproval(); text != nil {
		page.Add(layout.Paragraph{Prefix: "  ", Marker: "- ", Text: text})
	}
	if counted {
		page.Add(layout.Paragraph{Prefix: "  ", Marker: "- ", Text: layout.Plain(b.hostsLine()), Wrap: layout.WrapOnTerminal})
	}
	return page
}

// entryItem makes a list item of the first line, and nests the others below it.
func entryItem(lines []layout.Spans, indent string) layout.Blocks {
	item := layout.Blocks{layout.Paragraph{Prefix: "  - ", Marker: indent + "- ", Text: lines[0], Wrap: layout.WrapOnTerminal}}
	for _, text := range lines[1:] {
		item.Add(layout.Paragraph{Prefix: "    ", Hang: 2, Marker: indent + "  - ", Text: text, Wrap: layout.WrapOnTerminal})
	}
	return item
}

// shortList returns the entries of a section that text and Markdown show, and those that they leave out.
func (b brief) shortList(s section) (shown, hidden []*entry) {
	if b.showsEverything() {
		return s.list, nil
	}
	named := maxNamedHosts
	shown = withHostsCounted(s.list, named)
	if b.shown(len(shown), s.limit) < len(shown) {
		shown, hidden = worstEntries(shown, keptEntries)
	}
	if len(s.list) > layout.ManyItems || len(b.others.list) > maxNamedHosts {
		named = 1
	}
	return grouping.Map(shown, func(e *entry) *entry {
		e = new(*e)
		e.under = withHostsCounted(e.under, named)
		return e
	}), hidden
}

func (e *entry) isCounted() bool { return e.merged > 0 }

// approval returns the arguments that approve an entry. Without -v it is empty unless the entry blocks.
func (b brief) approval(s section, e *entry) string {
	if wanted := b.Verbose || e.blocks(); !wanted || !s.open {
		return ""
	}
	return "--accept " + strings.Join(b.Approvals(e.reasons), " --accept ")
}

func approvalLine(arguments string, shared bool) layout.Spans {
	lead := "to approve it: "
	if shared {
		lead = "to approve these: "
	}
	return layout.Spans{{Text: lead}, {Text: arguments, Markup: layout.AsCode}}
}

// plainLines describes an entry with its approval, for the formats that show each entry on its own.
func (b brief) plainLines(s section, e *entry) (texts []string) {
	for _, text := range b.lines(s, e) {
		texts = append(texts, text.String())
	}
	if approval := b.approval(s, e); approval != "" {
		texts = append(texts, approvalLine(approval, false).String())
	}
	return texts
}

// lines describes an edit, and then its details. Among harmful edits, it says which ones only need review.
func (b brief) lines(in section, e *entry) (lines []layout.Spans) {
	below := func(text ...layout.Span) { lines = append(lines, text) }
	own, others := e.sites, []site(nil)
	if e.sentence {
		own, others = layout.Partition(e.sites, func(s site) bool { return s.label == e.sites[0].label })
	}

	text, script := b.words(e, own, "")
	if in.title == "" && e.reasons[0].Level != b.Level {
		text = slices.Insert(text, 0, layout.Span{Text: "to review: "})
	}
	lines = []layout.Spans{text}

	shown := b.shown(len(script), maxScriptLines)
	for _, line := range script[:shown] {
		below(scriptLine(b.limited(line))...)
	}
	if shown < len(script) {
		below(layout.Span{Text: layout.AndMore(len(script)-shown, "changed lines")})
	}

	shown = b.shown(len(e.under), maxUnder)
	for _, sub := range e.under[:shown] {
		text, _ := b.words(sub, sub.sites, e.sites[0].label)
		if len(sub.reasons) > 0 {
			text = slices.Insert(text, 0, layout.Span{Text: "also: "})
		}
		if sub.sites[0] == e.sites[0] && len(sub.sites) == 1 {
			text = text[:len(text)-1] // the place
		}
		below(text...)
		if len(sub.reasons) > 0 {
			for _, advice := range adviceLines(sub.reasons[0].Display.OwnAdvice) {
				below(layout.Span{Text: "  " + advice})
			}
		}
	}
	if shown < len(e.under) {
		below(layout.Span{Text: layout.AndMore(len(e.under)-shown, "changes")})
	}

	if len(others) > 0 {
		below(layout.Span{Text: "the same for " + labelsOf(others, b.showAll)}, layout.PlaceSpan(placesOf(others, b.showAll)))
	}
	for _, advice := range e.advice(b.Verbose) {
		below(layout.Span{Text: advice})
	}
	return lines
}

// advice returns the distinct advice of an entry and of those under it. withChecks adds what to check where there is none.
func (e *entry) advice(withChecks bool) (texts []string) {
	for _, part := range slices.Concat([]*entry{e}, e.under) {
		if len(part.reasons) == 0 {
			continue
		}
		text := part.reasons[0].Display.Advice
		if check := part.reasons[0].Check; withChecks && check != "" {
			text = cmp.Or(text, "check that "+check)
		}
		texts = append(texts, adviceLines(text)...)
	}
	return grouping.Distinct(texts)
}

func adviceLines(advice string) []string {
	if advice == "" {
		return nil
	}
	first, further := phrase.Facts(advice)
	return append([]string{first}, further...)
}

// scriptLine shows a line that starts with "+ " or "- ".
func scriptLine(line string) layout.Spans {
	mark, code, _ := strings.Cut(line, " ")
	return layout.Spans{{Text: mark, Style: report.MarkColours[mark], Markup: layout.AsCode}, {Text: " " + code}}
}

// words returns the first line of an entry, which ends in its places, and the changed lines of its script. It leaves out a
// subject that is known already.
func (b brief) words(e *entry, sites []site, known string) (text layout.Spans, script []string) {
	lines := []string{e.words}
	if !e.sentence {
		lines = strings.Split(e.words, "\n")
	}
	lead := ""
	if labels := labelsOf(sites, b.showAll); !e.sentence && labels != known {
		lead = labels
	}
	switch isPlural := slices.ContainsFunc(sites, func(s site) bool { return s.label != sites[0].label }); {
	case e.loss != "" && isPlural:
		lead += " " + pluralVerbs.Replace(e.loss)
	case e.loss != "":
		lead = cmp.Or(lead, "it") + " " + e.loss
	}
	words := layout.JoinNonEmpty(": ", lead, layout.JoinNonEmpty(" ", listOf(e.hosts, b.showAll), b.limited(withoutHash(lines[0]))))
	return layout.Spans{{Text: words}, layout.PlaceSpan(placesOf(sites, b.showAll))}, lines[1:]
}

var pluralVerbs = strings.NewReplacer("loses its ", "lose their ", "gets ", "get ")

func (b brief) limited(text string) string {
	if runes := []rune(text); len(runes) > maxEntryLength && !b.showAll {
		return string(runes[:maxEntryLength]) + "... (--show-all)"
	}
	return text
}
