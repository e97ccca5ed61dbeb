package cli

import (
	"context"
	"os"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// reviewFetched warns of what may go wrong if fetch writes a document to a file.
func reviewFetched(ctx context.Context, env *Env, file string, document []byte) error {
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		old, _ := os.ReadFile(file) // a file that cannot be read can still be replaced
		loader := eds.NewLoader(eds.Options{})
		warnOfLostAssignments(env, loader.Load(file, old, true), assignmentNamesIn(loader.Load(file, document, true)))
	}
	return warnIfUnloadable(ctx, env, file, document)
}

// warnOfLostAssignments names the assignments of a replaced file that are not among the written ones.
func warnOfLostAssignments(env *Env, old *eds.File, written []string) {
	lost := slices.DeleteFunc(assignmentNamesIn(old), func(name string) bool { return slices.Contains(written, name) })
	if len(lost) > 0 {
		printLine(env.Stderr, "warning: %s no longer contains %s", old.Name, someNames(lost))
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
