package editing

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
)

// WarnOfLostAssignments names the assignments of a replaced file that are not among the written ones.
func WarnOfLostAssignments(env *console.Process, old *eds.File, written []string) {
	lost := slices.DeleteFunc(AssignmentNamesIn(old), func(name string) bool { return slices.Contains(written, name) })
	if len(lost) > 0 {
		console.PrintLine(env.Stderr, "warning: %s no longer contains %s", old.Name, phrase.Names(lost))
	}
}

func AssignmentNamesIn(f *eds.File) (names []string) {
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment && r.Name != "" {
			names = append(names, r.Name)
		}
	}
	return names
}
