package cli

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// warnOfLostAssignments names the assignments of a replaced file that are not among the written ones.
func warnOfLostAssignments(env *process, old *eds.File, written []string) {
	lost := slices.DeleteFunc(assignmentNamesIn(old), func(name string) bool { return slices.Contains(written, name) })
	if len(lost) > 0 {
		printLine(env.Stderr, "warning: %s no longer contains %s", old.Name, phrase.Names(lost))
	}
}

func assignmentNamesIn(f *eds.File) (names []string) {
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment && r.Name != "" {
			names = append(names, r.Name)
		}
	}
	return names
}
