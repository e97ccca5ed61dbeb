package placeholder

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// LinesSetting returns the lines that set a variable, with those indented below them, and the number of the first. It goes by
// lines so that it serves for env files, YAML, scripts, Dockerfiles and Terraform alike. A plain word counts only at the top level.
func LinesSetting(text []byte, name string) (settings []string, first int) {
	if !bytes.Contains(text, []byte(name)) {
		return nil, 0
	}

	pattern := `(^|[^\w.-])%[1]s["']?\s*[:=]|\b(name["']?:|ENV|ARG)\s*["']?%[1]s\b`
	if IsPlainWord(name) {
		pattern = `^(export )?%s\s*[:=]`
	}
	sets := regexp.MustCompile(fmt.Sprintf(pattern, regexp.QuoteMeta(name)))

	depth := -1 // of the line that sets it, while its value lasts
	isItem := false
	for i, line := range strings.Split(string(text), "\n") {
		content := strings.TrimSpace(line)
		indent := len(line) - len(strings.TrimLeft(line, " \t"))
		continuesList := indent == depth && strings.HasPrefix(content, "- ") && !isItem // YAML need not indent a list below its key
		switch {
		case content == "" || content[0] == '#':
			continue
		case depth >= 0 && indent > depth, continuesList:
		case sets.MatchString(line):
			depth = indent
			isItem = strings.HasPrefix(content, "- ")
			first = cmp.Or(first, i+1)
		default:
			depth = -1
			continue
		}
		settings = append(settings, content)
	}
	return settings, first
}
