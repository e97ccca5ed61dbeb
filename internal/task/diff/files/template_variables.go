package files

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// setsNoVariables matches the base names of examples and of an application's source code, whose variables are its own.
var setsNoVariables = lazy.Regexp(`(?i)(^|[._-])(example|sample)s?($|[._-])|\.(py|[cm]?js|jsx|tsx?|rb|php)$`)

// reviewVariables asks for a review of the files that give a variable of a template another value, and returns the others. The
// values may be secret, so only their names are shown.
func (c *Comparer) reviewVariables(files []changedFile) (others []changedFile) {
	users := templatesByVariable(c.New)
	variables := slices.Sorted(maps.Keys(users))

	for _, f := range files {
		var names []string
		line := 0
		maySetVariables := len(users) > 0 && !setsNoVariables().MatchString(path.Base(f.name))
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
		before, oldLine := placeholder.LinesSetting(f.before, name)
		after, newLine := placeholder.LinesSetting(f.after, name)
		if !slices.Equal(before, after) {
			names = append(names, name)
			line = cmp.Or(line, newLine, oldLine)
		}
	}
	return names, line
}
