package render

import (
	"cmp"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
)

// pageWidth is the width of prose, and of tables if the width of the output is not known.
const pageWidth = 80

func displayWidth(s string) int { return text.StringWidthWithoutEscSequences(s) }

// tableWidth is the width that tables should stay within.
func (t *simulationWriter) tableWidth() int { return cmp.Or(t.width, pageWidth) }

func (t *simulationWriter) proseWidth() int { return min(t.tableWidth(), pageWidth) }

// wrapWords breaks a text into lines. Unlike text.WrapSoft it never breaks a word, which may be an address or a path.
func wrapWords(s string, width int) []string {
	if displayWidth(s) <= width {
		return strings.Split(s, "\n")
	}
	var lines []string
	for word := range strings.FieldsSeq(s) {
		if last := len(lines) - 1; last >= 0 && displayWidth(lines[last])+1+displayWidth(word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// hanging writes a text within the page and indents its later lines further.
func (t *simulationWriter) hanging(indent, s, color string) {
	width := t.proseWidth() - len(indent)
	if displayWidth(s) > width {
		width -= 2
	}
	prefix := indent
	for _, line := range wrapWords(s, width) {
		if line = strings.TrimRight(line, " "); color != "" {
			line = t.paint(line, color)
		}
		t.printf("%s%s\n", prefix, line)
		prefix = indent + "  "
	}
}

// wrapped writes a text within the page, its later lines under the first.
func (t *simulationWriter) wrapped(prefix, s string) {
	for _, line := range wrapWords(s, t.proseWidth()-len(prefix)) {
		t.printf("%s%s\n", prefix, strings.TrimRight(line, " "))
		prefix = strings.Repeat(" ", len(prefix))
	}
}

// rowName returns the first cell of a row. If the width of the output is known and the name does not fit, the name gets a
// line of its own above the row. Otherwise the column grows, so that a search finds the name together with its figures.
func (t *simulationWriter) rowName(name string, room int) (above, cell string) {
	const leastRoom = 20
	if t.width > 0 && displayWidth(name) > max(room, leastRoom) {
		return name, ""
	}
	return "", name
}
