package layout

import (
	"fmt"
	"strings"
)

// A report for people is a list of blocks. The report says what they contain; TextWriter, MarkdownWriter and AddToHTML
// escape them and lay them out. No text in a block is escaped or painted yet.
type Block interface{ isBlock() }

// Blocks is a list of blocks. As an item of another list, it is kept or left out as a whole.
type Blocks []Block

func (b *Blocks) Add(more ...Block) { *b = append(*b, more...) }

// Heading starts a part of a report. HTML leaves it out, because its sections have titles.
type Heading struct {
	Title, Detail string
	place         string // shown only in text
}

// Paragraph is a sentence, or an item of a list.
type Paragraph struct {
	Text      Spans
	Prefix    string // in text: the indent and any label; later lines start after it
	Hang      int    // in text: how much further later lines are indented
	Wrap      wrapping
	Multiline bool   // in text: keep line breaks, as in another program's message
	KeepLast  bool   // in text: move the last span to the next line as a whole, if it does not fit
	Marker    string // in Markdown: what starts the line, such as "- "
	Problem   bool   // Markdown quotes it unless it has a marker, and HTML puts it first
}

// wrapping says when a paragraph of text is broken into lines.
type wrapping uint8

const (
	wrapNever      wrapping = iota
	WrapOnTerminal          // if the width is known; in a pipe, a search finds the whole text on one line
	WrapAlways              // within pageWidth
)

// Notes are limits of a result.
type Notes struct {
	Texts  []string
	Indent string
	Wrap   wrapping
	Marker string // as in paragraph; NoteMarker if empty
}

// Facts are labelled lines below a title. Text aligns them, and wraps them on a terminal.
type Facts []fact

// fact is a label with a text, or with a list. A list is joined by commas, and is broken between its items if possible.
type fact struct {
	label string
	items []string
}

// Add appends a fact without its empty items, unless all are empty.
func (f *Facts) Add(label string, items ...string) {
	if kept, _ := Partition(items, func(item string) bool { return item != "" }); len(kept) > 0 {
		*f = append(*f, fact{label, kept})
	}
}

func (f fact) text() string { return lineJoiner.Replace(strings.Join(f.items, ", ")) }

// Gap is an empty line between two blocks of text. The other formats space their blocks themselves.
type Gap struct{}

// Verbatim is a chart or a piece of source, already escaped and laid out. Only text shows it.
type Verbatim string

// Closing repeats the answer at the end of a text that is longer than a screen. The other formats are read from the top.
type Closing struct {
	Answer  func() Paragraph
	Details Block // repeated only on a terminal; may be nil
}

func (Closing) isBlock()   {}
func (Blocks) isBlock()    {}
func (Heading) isBlock()   {}
func (Paragraph) isBlock() {}
func (Notes) isBlock()     {}
func (Facts) isBlock()     {}
func (Grid) isBlock()      {}
func (Gap) isBlock()       {}
func (Verbatim) isBlock()  {}

// Line is a paragraph of plain text that is never wrapped.
func Line(indent, format string, args ...any) Paragraph {
	return Paragraph{Prefix: indent, Text: Plain(fmt.Sprintf(format, args...))}
}

// Caption names the table or list that follows it.
func Caption(title string) Blocks {
	return Blocks{Gap{}, Paragraph{Text: Spans{Strong(title)}}}
}

// Medium is the format that blocks are built for. A report asks for it only where the formats show different things,
// such as a tree in text and a table that can be sorted in HTML.
type Medium uint8

const (
	InText Medium = iota
	InMarkdown
	InHTML
)

// Span is a piece of text in one style.
type Span struct {
	Text   string
	Style  Style
	Markup markup
}

type Spans []Span

func Plain(text string) Spans { return Spans{{Text: text}} }

func Painted(text string, s Style) Spans { return Spans{{Text: text, Style: s}} }

func Strong(text string) Span { return Span{text, Bold, AsStrong} }

func RuleSpan(id string) Span { return Span{id, Dim, asRule} }

func PlaceSpan(place string) Span { return Span{place, Dim, asPlace} }

// String returns the text without styles.
func (s Spans) String() string {
	var b strings.Builder
	for _, part := range s {
		b.WriteString(markups[part.Markup].text.Around(part.Text))
	}
	return b.String()
}

// markup is the role of a span, which each format shows in its own way.
type markup uint8

const (
	asPlain markup = iota
	AsStrong
	AsEmphasis
	AsCode
	asRule    // the id of a rule or a cause, after a message
	asPlace   // a file and a line, after a message
	AsSubject // what the rest of the line is about
)

var markups = [...]struct {
	text, markdown Affixes
	isCode         bool
}{
	AsStrong:   {markdown: Affixes{"**", "**"}},
	AsEmphasis: {markdown: Affixes{"*", "*"}},
	AsCode:     {markdown: Affixes{"`", "`"}, isCode: true},
	asRule:     {text: Affixes{"[", "]"}, markdown: Affixes{"(`", "`)"}, isCode: true},
	asPlace:    {text: Affixes{"  (", ")"}, markdown: Affixes{" (", ")"}},
	AsSubject:  {text: Affixes{"", "  "}, markdown: Affixes{"", ": "}},
}

type Affixes struct{ Before, After string }

func (a Affixes) Around(text string) string {
	if text == "" || a == (Affixes{}) {
		return text
	}
	return a.Before + text + a.After
}

func JoinNonEmpty(separator string, parts ...string) string {
	var kept []string
	for _, part := range parts {
		if part != "" {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, separator)
}

// Labelled returns "label value", or nothing if the value is empty.
func Labelled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + " " + value
}
