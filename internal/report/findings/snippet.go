package findings

import (
	"strings"
	"unicode"

	"github.com/rivo/uniseg"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/diag"
)

// snippetWidth is how many columns of a source line are shown if the width of the output is not known.
const snippetWidth = 120

// lineRunes are the characters of a source line, which columns count.
func lineRunes(line string) []rune { return []rune(strings.ToValidUTF8(line, "\uFFFD")) }

// markedLine returns a source line as it is shown, within a width, and the line of carets that goes below it.
func markedLine(runes []rune, span diag.Span, width int) (text, marks string) {
	start := min(max(span.Start.Column-1, 0), len(runes))
	end := len(runes)
	if span.End.Line == span.Start.Line {
		end = min(max(span.End.Column-1, start), len(runes))
	}
	for size := width; ; size-- { // an ellipsis, a tab, an escape or a wide character needs more columns
		from, to := window(runes, start, end, size)
		head, tail := "", ""
		if from > 0 {
			head = "…"
		}
		if to < len(runes) {
			tail = "…"
		}
		before, marked, after := head+show(runes[from:start]), show(runes[start:min(end, to)]), show(runes[min(end, to):to])
		text = strings.TrimRight(before+marked+after+tail, " ")
		marks = strings.Repeat(" ", uniseg.StringWidth(before)) + strings.Repeat("^", max(1, uniseg.StringWidth(marked)))
		if max(uniseg.StringWidth(text), len(marks)) <= width || size <= 1 {
			return text, marks
		}
	}
}

// window chooses at most size characters of a line, with as much of [start, end) as fits. It cuts between words if it can.
func window(line []rune, start, end, size int) (from, to int) {
	if len(line) <= size {
		return 0, len(line)
	}
	from = max(0, min(start-size/3, len(line)-size))
	if end <= size*2/3 {
		from = 0
	}
	from = min(start, max(from, end-size))
	to = min(len(line), from+size)
	inWord := func(i int) bool { return i > 0 && i < len(line) && isWordPart(line[i-1]) && isWordPart(line[i]) }
	for from < start && inWord(from) {
		from++
	}
	for to > end && inWord(to) {
		to--
	}
	return from, to
}

// isWordPart accepts the characters of names and addresses.
func isWordPart(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(".:-_", r)
}

// show makes characters one line of printable text; a tab takes two columns.
func show(runes []rune) string {
	return strings.ReplaceAll(strings.ReplaceAll(escape.Text(string(runes)), "\t", "  "), "\n", " ")
}
