package textedit

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// copiedSetting matches a line with a setting that a successor keeps, even if the rest of the line changes.
var copiedSetting = lazy.Regexp(`(?i)weight|metadata|health_?check`)

// withCommentsOf adds the comments of a block list's item to the lines of its successor, whose dash stands at a column. A
// comment inside the item is kept if the line that it is about has a counterpart.
func (c *changer) withCommentsOf(path diag.Path, lines []string, column int) []string {
	items, i, ok := c.blockItem(path)
	if !ok {
		return lines
	}
	start, end, from, err := c.itemRange(items, i)
	if err != nil {
		return lines
	}

	all := c.allComments()
	above := make([][]string, len(lines))
	behind := make([]string, len(lines))
	var waiting []string // comment lines, until the line that they precede
	next := 0            // the first line that has no counterpart yet
	for at, isFirst := start, true; at < end; at = c.lineEnd(at) {
		code, comment := c.splitLine(at, all)
		if strings.TrimSpace(code) == "" {
			if comment != "" {
				waiting = append(waiting, shifted(code+comment, c.eol, column-from)...)
			}
			continue
		}

		if isFirst {
			above[0] = waiting
			waiting = nil
			isFirst = false
		}
		if k := counterpart(code, lines[next:]); k >= 0 {
			k += next
			above[k] = append(above[k], waiting...)
			if comment != "" {
				behind[k] = code[len(strings.TrimRight(code, " \t")):] + comment
			}
			next = k + 1
		}
		waiting = nil
	}

	var out []string
	for k, line := range lines {
		out = append(out, above[k]...)
		out = append(out, line+behind[k])
	}
	return append(out, waiting...)
}

// splitLine returns the text of the line at an offset before its comment, and that comment.
func (c *changer) splitLine(at int, all []span) (code, comment string) {
	line := strings.TrimRight(string(c.src[at:c.lineEnd(at)]), "\r\n")
	k, _ := slices.BinarySearchFunc(all, at, func(s span, at int) int { return s.start - at })
	if k == len(all) || all[k].start >= at+len(line) {
		return line, ""
	}
	return line[:all[k].start-at], line[all[k].start-at:]
}

// counterpart returns the index of the first line that says the same as code, or that has a copied setting under the same key.
func counterpart(code string, lines []string) int {
	const padding = " \t-,"
	code = strings.Trim(code, padding)
	key, _, _ := strings.Cut(code, ":")
	return slices.IndexFunc(lines, func(line string) bool {
		line = strings.Trim(line, padding)
		lineKey, _, _ := strings.Cut(line, ":")
		isNamedSetting := lineKey == key && copiedSetting().MatchString(code)
		return line == code || isNamedSetting
	})
}
