package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/task/impact"
)

// What the gate's report shows without --show-all, besides maxReasons entries with a reason.
const (
	maxOtherChanges = 10
	maxUnder        = 6    // lines below an entry
	maxScriptLines  = 20   // changed lines of a script
	maxEntryLength  = 1000 // characters
)

// briefText is the gate's report without -v: the verdict, the consequences, what edsctl cannot judge, and the rest.
func briefText(d *Diff, o Options) blocks {
	b := brief{diffParts{medium: inText, showAll: o.ShowAll}, newOutline(d.Gate)}
	page := blocks{paragraph{text: painted(b.headline(), levelColours[b.Level]), wrap: wrapOnTerminal}, b.sections()}
	effects, remarks := b.effects(d)
	page.add(effects)
	if !d.Same() { // the command then prints them on standard error
		page.add(notes{texts: remarks, wrap: wrapOnTerminal})
	}
	return page
}

// briefMarkdown is briefText as a comment for a pull request.
func briefMarkdown(d *Diff, o Options) string {
	b := brief{diffParts{medium: inMarkdown, showAll: o.ShowAll}, newOutline(d.Gate)}
	m := markdownWriter{o.ShowAll}
	effects, remarks := b.effects(d)
	var eachNote blocks
	for _, note := range remarks {
		eachNote.add(notes{texts: []string{note}, marker: "- " + noteMarker})
	}
	tail := m.fit(eachNote, notesBytes, "note")
	head := m.render(heading{title: "edsctl diff", detail: b.headline()})
	body := m.fit(slices.Concat(b.sections(), effects), maxMarkdownBytes-len(head)-len(tail), "item")
	if len(effects) == 0 { // the notes continue the list
		return head + body + tail
	}
	return joinNonEmpty("\n", head+body, tail)
}

type brief struct {
	diffParts
	*outline
}

// headline states the verdict and counts the edits.
func (b brief) headline() string {
	if b.Level == impact.Pass {
		return "PASS: " + b.whyItPasses()
	}
	var harmful, blocking int
	open := slices.Concat(b.consequences.list, b.unjudged.list)
	for _, e := range open {
		if e.reasons[0].Level == impact.Fail {
			harmful++
		}
		if e.blocks() {
			blocking++
		}
	}
	text := "REVIEW: " + escape.Count(len(open), "edit") + " to review"
	switch {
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
	case b.Passed:
		text += " (not blocking)"
	case blocking == len(open):
		text += " (blocking)"
	default:
		text += fmt.Sprintf(" (%d blocking)", blocking)
	}
	if b.UnreadFiles > 0 {
		text += "; " + nothingCompared(b.Verdict)
	}
	return text
}

func (b brief) whyItPasses() string {
	approved := len(b.approved.list)
	switch {
	case approved > 0 && b.UnreadFiles > 0:
		return escape.Count(approved, "edit") + " approved; " + nothingCompared(b.Verdict)
	case b.UnreadFiles > 0:
		return nothingCompared(b.Verdict)
	case approved > 0:
		return escape.Count(approved, "edit") + " approved, and nothing else needs review"
	case len(b.others.list) == 0:
		return "no change found in the configuration that was read"
	}
	text := escape.Count(len(b.others.list), "edit") + "; no new failures"
	load := b.HighestLoad
	switch {
	case b.MaxShift != nil && b.LargestShift > roundingError:
		return fmt.Sprintf("%s, and the largest shift is %s (limit %s)", text, phrase.PercentColumn(b.LargestShift), phrase.ExactPercent(*b.MaxShift))
	case !slices.ContainsFunc(b.Subjects, func(s impact.Subject) bool { return largestMoveOf(&s) > roundingError }):
		return text + ", and no existing traffic moves"
	case load != nil && !load.Exceeds(1):
		return text + ", and no host gets more than its usual load"
	case load != nil && b.MaxLoad != nil:
		return fmt.Sprintf("%s, and no host gets more than %g times its usual load", text, *b.MaxLoad)
	}
	return text
}

func (e *entry) blocks() bool {
	return slices.ContainsFunc(e.reasons, func(r impact.Reason) bool { return r.Blocking })
}

// sections has one block for each entry. The first section needs no title, because the headline says what it is.
func (b brief) sections() (page blocks) {
	load := highestLoad(b.Verdict) // it follows the first section
	for _, s := range []struct {
		title string
		list  []*entry
		limit int
		open  bool
	}{
		{"", b.consequences.list, maxReasons, true},
		{"edsctl cannot judge", b.unjudged.list, maxReasons, true},
		{"Approved", b.approved.list, maxReasons, false},
		{"Other changes", b.others.list, maxOtherChanges, false},
	} {
		indent := ""
		if len(page) > 0 && len(s.list) > 0 {
			page.add(paragraph{marker: "- ", text: spans{strong(s.title + ":")}})
			indent = "  "
		}
		shown := shownOf(len(s.list), s.limit, b.showAll)
		for i, e := range s.list[:shown] {
			item := b.entry(e, indent, s.title == "")
			if s.open && e.blocks() && (i+1 == shown || !b.sameApproval(e, s.list[i+1])) {
				item.add(b.approval(e, indent, i > 0 && b.sameApproval(e, s.list[i-1])))
			}
			page.add(item)
		}
		if shown < len(s.list) {
			page.add(paragraph{prefix: "  ", marker: indent + "- ", text: plain(andMore(len(s.list)-shown, "edits"))})
		}
		if len(page) > 0 {
			page.add(load...)
			load = nil
		}
	}
	return page
}

func (b brief) sameApproval(e, other *entry) bool {
	return other.blocks() && slices.Equal(b.Approvals(e.reasons), b.Approvals(other.reasons))
}

// approval prints the arguments that approve an entry, and if they are shared, the entries above it.
func (b brief) approval(e *entry, indent string, shared bool) paragraph {
	lead := "to approve it: "
	if shared {
		lead = "to approve these: "
	}
	arguments := "--accept " + strings.Join(b.Approvals(e.reasons), " --accept ")
	return paragraph{prefix: "    ", marker: indent + "  - ", text: spans{{text: lead}, {text: arguments, markup: asCode}}}
}

// entry describes an edit. indent is that of Markdown. In a list of mixed levels, it says which entries only need review.
func (b brief) entry(e *entry, indent string, mixed bool) (item blocks) {
	below := func(text ...span) {
		item.add(paragraph{prefix: "    ", hang: 2, marker: indent + "  - ", text: text, wrap: wrapOnTerminal})
	}
	own, others := e.sites, []site(nil)
	if e.sentence {
		own = slices.DeleteFunc(slices.Clone(e.sites), func(s site) bool { return s.label != e.sites[0].label })
		others = slices.DeleteFunc(slices.Clone(e.sites), func(s site) bool { return s.label == e.sites[0].label })
	}
	text, script := b.words(e, own, "")
	if mixed && e.reasons[0].Level != b.Level {
		text = slices.Insert(text, 0, span{text: "to review: "})
	}
	item.add(paragraph{prefix: "  - ", marker: indent + "- ", text: text, wrap: wrapOnTerminal})
	shown := shownOf(len(script), maxScriptLines, b.showAll)
	for _, line := range script[:shown] {
		below(scriptLine(b.limited(line))...)
	}
	if shown < len(script) {
		below(span{text: andMore(len(script)-shown, "changed lines")})
	}
	shown = shownOf(len(e.under), maxUnder, b.showAll)
	for _, sub := range e.under[:shown] {
		text, _ := b.words(sub, sub.sites, e.sites[0].label)
		if len(sub.reasons) > 0 {
			text = slices.Insert(text, 0, span{text: "also: "})
		}
		if sub.sites[0] == e.sites[0] && len(sub.sites) == 1 {
			text = text[:len(text)-1] // the place
		}
		below(text...)
	}
	if shown < len(e.under) {
		below(span{text: andMore(len(e.under)-shown, "changes")})
	}
	if len(others) > 0 {
		below(span{text: "the same for " + labelsOf(others, b.showAll)}, placeSpan(placesOf(others, b.showAll)))
	}
	for _, advice := range e.advice() {
		below(span{text: advice})
	}
	return item
}

// advice returns the distinct advice of an entry and of those under it.
func (e *entry) advice() (texts []string) {
	for _, part := range slices.Concat([]*entry{e}, e.under) {
		if len(part.reasons) == 0 {
			continue
		}
		if text := part.reasons[0].Display.Advice; text != "" && !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return texts
}

// scriptLine shows a line that starts with "+ " or "- ".
func scriptLine(line string) spans {
	mark, code, _ := strings.Cut(line, " ")
	return spans{{mark, markColours[mark], asCode}, {text: " " + code}}
}

// words returns the first line of an entry, which ends in its places, and the changed lines of its script. It leaves out a
// subject that is known already.
func (b brief) words(e *entry, sites []site, known string) (text spans, script []string) {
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
	words := joinNonEmpty(": ", lead, joinNonEmpty(" ", listOf(e.hosts, b.showAll), b.limited(withoutHash(lines[0]))))
	return spans{{text: words}, placeSpan(placesOf(sites, b.showAll))}, lines[1:]
}

var pluralVerbs = strings.NewReplacer("loses its ", "lose their ", "gets ", "get ")

func (b brief) limited(text string) string {
	if runes := []rune(text); len(runes) > maxEntryLength && !b.showAll {
		return string(runes[:maxEntryLength]) + "... (--show-all)"
	}
	return text
}
