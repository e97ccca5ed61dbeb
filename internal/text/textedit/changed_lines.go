package textedit

import "strings"

// Line is a line of a text that may have secrets.
type Line struct {
	text  string // is compared
	shown string // is printed
}

// Lines returns the lines of a text that are not blank, without their indentation. redacted is the text without its secrets.
// If redaction has joined lines, a change within a secret is not found.
func Lines(text, redacted string) (lines []Line) {
	compared, shown := strings.Split(text, "\n"), strings.Split(redacted, "\n")
	if len(compared) != len(shown) {
		compared = shown
	}
	for i, line := range compared {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, Line{line, strings.TrimSpace(shown[i])})
		}
	}
	return lines
}

// WithChangedLines returns a title, followed by the removed lines after "- " and the added lines after "+ ".
func WithChangedLines(title string, before, after []Line) string {
	var out strings.Builder
	out.WriteString(title)
	offset := 0 // from a line's index before to its index after
	for _, change := range diffLines(textsOf(before), textsOf(after)) {
		for _, line := range before[change.start:change.end] {
			out.WriteString("\n- " + line.shown)
		}
		for _, line := range after[change.start+offset:][:len(change.lines)] {
			out.WriteString("\n+ " + line.shown)
		}
		offset += len(change.lines) - (change.end - change.start)
	}
	return out.String()
}

func textsOf(lines []Line) []string {
	texts := make([]string, len(lines))
	for i, line := range lines {
		texts[i] = line.text + "\n"
	}
	return texts
}
