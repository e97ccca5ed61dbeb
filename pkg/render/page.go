package render

import (
	"fmt"
	"strings"
)

// A report for people is a list of blocks. The report says what they contain; textWriter, markdownWriter and addToHTML
// escape them and lay them out. No text in a block is escaped or painted yet.
type block interface{ isBlock() }

// blocks is a list of blocks. As an item of another list, it is kept or left out as a whole.
type blocks []block

func (b *blocks) add(more ...block) { *b = append(*b, more...) }

// heading starts a part of a report. HTML leaves it out, because its sections have titles.
type heading struct {
	title, detail string
	place         string // shown only in text
}

// paragraph is a sentence, or an item of a list.
type paragraph struct {
	text      spans
	prefix    string // in text: the indent and any label; later lines start after it
	hang      int    // in text: how much further later lines are indented
	wrap      wrapping
	multiline bool   // in text: keep line breaks, as in another program's message
	keepLast  bool   // in text: move the last span to the next line as a whole, if it does not fit
	marker    string // in Markdown: what starts the line, such as "- "
	problem   bool   // Markdown quotes it unless it has a marker, and HTML puts it first
}

// wrapping says when a paragraph of text is broken into lines.
type wrapping uint8

const (
	wrapNever      wrapping = iota
	wrapOnTerminal          // if the width is known; in a pipe, a search finds the whole text on one line
	wrapAlways              // within pageWidth
)

// notes are limits of a result.
type notes struct {
	texts  []string
	indent string
	wrap   wrapping
	marker string // as in paragraph; noteMarker if empty
}

// facts are labelled lines below a title. Text aligns them, and wraps them on a terminal.
type facts []fact

// fact is a label with a text, or with a list. A list is joined by commas, and is broken between its items if possible.
type fact struct {
	label string
	items []string
}

// add appends a fact without its empty items, unless all are empty.
func (f *facts) add(label string, items ...string) {
	if kept, _ := partition(items, func(item string) bool { return item != "" }); len(kept) > 0 {
		*f = append(*f, fact{label, kept})
	}
}

func (f fact) text() string { return lineJoiner.Replace(strings.Join(f.items, ", ")) }

// gap is an empty line between two blocks of text. The other formats space their blocks themselves.
type gap struct{}

// verbatim is a chart or a piece of source, already escaped and laid out. Only text shows it.
type verbatim string

// closing repeats the verdict at the end of a text that is longer than a screen. The other formats are read from the top.
type closing func() paragraph

func (closing) isBlock()   {}
func (blocks) isBlock()    {}
func (heading) isBlock()   {}
func (paragraph) isBlock() {}
func (notes) isBlock()     {}
func (facts) isBlock()     {}
func (grid) isBlock()      {}
func (gap) isBlock()       {}
func (verbatim) isBlock()  {}

// line is a paragraph of plain text that is never wrapped.
func line(indent, format string, args ...any) paragraph {
	return paragraph{prefix: indent, text: plain(fmt.Sprintf(format, args...))}
}

// caption names the table or list that follows it.
func caption(title string) blocks {
	return blocks{gap{}, paragraph{text: spans{strong(title)}}}
}

// medium is the format that blocks are built for. A report asks for it only where the formats show different things,
// such as a tree in text and a table that can be sorted in HTML.
type medium uint8

const (
	inText medium = iota
	inMarkdown
	inHTML
)

// span is a piece of text in one style.
type span struct {
	text   string
	style  style
	markup markup
}

type spans []span

func plain(text string) spans { return spans{{text: text}} }

func painted(text string, s style) spans { return spans{{text: text, style: s}} }

func strong(text string) span { return span{text, bold, asStrong} }

func ruleSpan(id string) span { return span{id, dim, asRule} }

func placeSpan(place string) span { return span{place, dim, asPlace} }

// String returns the text without styles.
func (s spans) String() string {
	var b strings.Builder
	for _, part := range s {
		b.WriteString(markups[part.markup].text.around(part.text))
	}
	return b.String()
}

// markup is the role of a span, which each format shows in its own way.
type markup uint8

const (
	asPlain markup = iota
	asStrong
	asEmphasis
	asCode
	asRule    // the id of a rule or a cause, after a message
	asPlace   // a file and a line, after a message
	asSubject // what the rest of the line is about
)

var markups = [...]struct {
	text, markdown affixes
	isCode         bool
}{
	asStrong:   {markdown: affixes{"**", "**"}},
	asEmphasis: {markdown: affixes{"*", "*"}},
	asCode:     {markdown: affixes{"`", "`"}, isCode: true},
	asRule:     {text: affixes{"[", "]"}, markdown: affixes{"(`", "`)"}, isCode: true},
	asPlace:    {text: affixes{"  (", ")"}, markdown: affixes{" (", ")"}},
	asSubject:  {text: affixes{"", "  "}, markdown: affixes{"", ": "}},
}

type affixes struct{ before, after string }

func (a affixes) around(text string) string {
	if text == "" || a == (affixes{}) {
		return text
	}
	return a.before + text + a.after
}

func joinNonEmpty(separator string, parts ...string) string {
	var kept []string
	for _, part := range parts {
		if part != "" {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, separator)
}

// labelled returns "label value", or nothing if the value is empty.
func labelled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + " " + value
}
