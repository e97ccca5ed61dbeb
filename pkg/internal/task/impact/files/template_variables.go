package files

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/cmdline"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/result"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/side"
)

// setsNoVariables matches the base names of examples and of an application's source code, whose variables are its own.
var setsNoVariables = regexp.MustCompile(`(?i)(^|[._-])(example|sample)s?($|[._-])|\.(py|[cm]?js|jsx|tsx?|rb|php)$`)

// reviewVariables asks for a review of the files that give a variable of a template another value, and returns the others. The
// values may be secret, so only their names are shown.
func (c *Comparer) reviewVariables(files []changedFile) (others []changedFile) {
	users := templatesByVariable(c.New)
	variables := slices.Sorted(maps.Keys(users))

	for _, f := range files {
		var names []string
		line := 0
		maySetVariables := len(users) > 0 && !setsNoVariables.MatchString(path.Base(f.name))
		if maySetVariables && !isUncompared(c.Report.Results, f.name) && !f.isMovedAmong(files) {
			names, line = f.changedVariables(variables)
		}
		if len(names) == 0 {
			others = append(others, f)
			continue
		}

		text := fmt.Sprintf("changes %s, which the template %s uses", phrase.List(names, phrase.Few), users[names[0]][0])
		u := result.Uncompared{Field: result.ReasonTemplate, Text: text, File: f.name, Line: line, InOld: f.after == nil}
		advice := ""
		if c.Checkout != nil && strings.Contains(path.Base(f.name), ".env") {
			advice = "to compare it, add --env-file " + cmdline.Quote(f.name)
		}
		c.Add(u.ReviewWith(f.name, f.name+" "+text, "the template is correct with the new value", advice))
	}
	return others
}

// templatesByVariable returns the inputs and referenced files that use each variable without a value.
func templatesByVariable(s *side.Index) map[string][]string {
	users := map[string][]string{}
	for _, f := range s.Files {
		for _, name := range f.Variables() {
			users[name] = append(users[name], f.Name)
		}
		for _, referenced := range f.Followed {
			for _, name := range s.Workspace.ReferencedVariables(referenced) {
				users[name] = append(users[name], referenced)
			}
		}
	}
	return users
}

// isMovedAmong reports whether a file was added or removed, and another one with its text was removed or added.
func (f changedFile) isMovedAmong(files []changedFile) bool {
	return (f.before == nil || f.after == nil) && slices.ContainsFunc(files, func(other changedFile) bool {
		return path.Base(other.name) == path.Base(f.name) && bytes.Equal(other.before, f.after) && bytes.Equal(other.after, f.before)
	})
}

// changedVariables returns the variables that the two versions set differently, and the line that sets the first.
func (f changedFile) changedVariables(variables []string) (names []string, line int) {
	for _, name := range variables {
		before, oldLine := linesSetting(f.before, name)
		after, newLine := linesSetting(f.after, name)
		if !slices.Equal(before, after) {
			names = append(names, name)
			line = cmp.Or(line, newLine, oldLine)
		}
	}
	return names, line
}

// linesSetting returns the lines that set a variable, with those indented below them, and the number of the first. It goes by
// lines so that it serves for env files, YAML, scripts, Dockerfiles and Terraform alike. A plain word counts only at the top level.
func linesSetting(text []byte, name string) (settings []string, first int) {
	if !bytes.Contains(text, []byte(name)) {
		return nil, 0
	}

	pattern := `(^|[^\w.-])%[1]s["']?\s*[:=]|\b(name["']?:|ENV|ARG)\s*["']?%[1]s\b`
	if placeholder.IsPlainWord(name) {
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
