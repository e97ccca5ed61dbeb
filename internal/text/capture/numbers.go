package capture

import (
	"bytes"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// numberedLine matches the prefix that grep -n, grep -Hn or cat -n gives a line. grep puts "-" after a line of context.
var numberedLine = lazy.Regexp(`^(?:([^\s:|]+):)?? *(\d+)([-:\t])`)

// withoutLineNumbers removes the prefixes if every line has one and the numbers increase within each file.
func withoutLineNumbers(text []byte) []byte {
	var out, file []byte
	last, matched := 0, false
	for line := range bytes.Lines(text) {
		if trimmed := bytes.TrimSpace(line); len(trimmed) == 0 || string(trimmed) == "--" {
			out = append(out, '\n')
			continue
		}

		m := numberedLine().FindSubmatch(line[:min(len(line), 256)])
		if m == nil {
			return text
		}
		rest := line[len(m[0]):]
		number, err := strconv.Atoi(string(m[2]))
		outOfOrder := number <= last && bytes.Equal(m[1], file)
		inClusterName := bytes.HasPrefix(rest, []byte(":")) // as in "db:5432::"
		if err != nil || outOfOrder || inClusterName {
			return text
		}

		out = append(out, rest...)
		file, last = m[1], number
		matched = matched || m[3][0] != '-'
	}

	if !matched {
		return text
	}
	return out
}
