package report

import (
	"path/filepath"
	"slices"
	"strings"
)

// OmitExpectedSources removes the routine notes. It also removes those about the files that were used, unless the choice could
// surprise: the file is in another part of the tree than the assignment, or the same assignment is also shown with another file.
func OmitExpectedSources(parts []NotedPart) {
	type choice struct{ name, place, subject, code string }
	choiceIn := func(part *NotedPart, n PartNote) (c choice, file string) {
		return choice{part.Name, part.Place, n.OwnSubject + n.Subject, n.Code}, n.Source
	}

	chosen := map[choice]string{}
	varies := map[choice]bool{}
	for i := range parts {
		for _, n := range parts[i].Notes {
			c, file := choiceIn(&parts[i], n)
			if file == "" {
				continue
			}
			if chosen[c] != "" && chosen[c] != file {
				varies[c] = true
			}
			chosen[c] = file
		}
	}

	for i := range parts {
		part := &parts[i]
		part.Notes = slices.DeleteFunc(part.Notes, func(n PartNote) bool {
			c, file := choiceIn(part, n)
			if file == "" || varies[c] {
				return n.Routine
			}
			return isAtOrAbove(file, part.File) || isAtOrAbove(part.File, file)
		})
	}
}

// isAtOrAbove reports whether a file is in the directory of another file, or in one that contains that directory.
func isAtOrAbove(file, other string) bool {
	way, err := filepath.Rel(filepath.Dir(file), filepath.Dir(other))
	return err == nil && !strings.HasPrefix(way, "..")
}
