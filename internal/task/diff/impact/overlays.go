package impact

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file advises a project with a shared base to declare its environments. It decides nothing.

// overlayNotes prints the declaration if something is missing or removed, and a shared base may supply it.
func overlayNotes(report *result.Report, now side.Side) diag.Notes {
	isLoss := func(r result.Reason) bool {
		return r.IsFailure() && (r.Kind == result.ReasonMissingFile || r.Kind == result.ReasonRemoved)
	}
	losses := grouping.Where(report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Reasons, isLoss) })
	if len(losses) == 0 || !now.Whole || len(now.Scopes()) > 0 {
		return nil
	}

	hasNamesake := func(r *result.Result) bool {
		return slices.ContainsFunc(now.Files, func(f *workspace.File) bool { return hasListener(f, r.Name) })
	}
	var advice string
	if base, paths := guessEnvironments(now); len(paths) > 0 {
		advice = fmt.Sprintf("if %s is a shared base, add %s to .edsctl.yaml", base, deployment.Declaration(paths))
	} else if slices.ContainsFunc(losses, hasNamesake) {
		advice = "if several proxies share files, list the files of each in .edsctl.yaml, as in " + deployment.Declaration(map[string][]string{"NAME": {"SHARED", "OWN"}})
	} else {
		return nil
	}

	// A declaration in the same change says nothing about the old files.
	const order = "if this change also moves files, first declare the same environments at their old paths, in a change of its own"
	return diag.Notes{diag.Notef("environments-undeclared", "%s; %s", advice, order)}
}

// guessEnvironments takes the directory of the only bootstrap, or else of the only listeners, for a base, and returns the paths of
// an environment for each overlay.
func guessEnvironments(now side.Side) (base string, paths map[string][]string) {
	namesOf := func(test func(*workspace.File) bool) []string {
		names := grouping.Map(grouping.Where(now.Files, test), func(f *workspace.File) string { return now.Workspace.InSettings(f.Name) })
		return grouping.Where(grouping.Distinct(names), func(name string) bool { return name != "" })
	}
	entries := namesOf(func(f *workspace.File) bool { return len(f.Bootstraps()) > 0 })
	if len(entries) == 0 {
		entries = namesOf(func(f *workspace.File) bool { return len(f.Listeners()) > 0 })
	}
	if len(entries) != 1 || path.Dir(entries[0]) == "." {
		return "", nil
	}

	base = path.Dir(entries[0])
	overlays := overlaysAmong(slices.DeleteFunc(namesOf((*workspace.File).IsConfiguration), func(name string) bool { return strings.HasPrefix(name, base+"/") }))
	if builds := grouping.Where(now.Built, func(p *workspace.BuiltProxy) bool { return !p.IsIncluded }); len(builds) > 0 {
		overlays = grouping.Map(builds, func(p *workspace.BuiltProxy) string { return now.Workspace.InSettings(p.Dir) })
	}

	paths = map[string][]string{}
	for _, overlay := range grouping.Where(overlays, func(dir string) bool { return dir != base }) {
		if repeatsAssignment(now, overlay) {
			return "", nil
		}
		paths[strings.ReplaceAll(overlay, "/", "-")] = []string{base, overlay}
	}
	return base, paths
}

// repeatsAssignment reports whether two files in a directory have the same assignment, so that it holds several environments.
func repeatsAssignment(s side.Side, dir string) bool {
	fileOf := map[string]string{}
	for _, a := range s.Assignments {
		if !strings.HasPrefix(s.Workspace.InSettings(a.File), dir+"/") {
			continue
		}
		if fileOf[a.Name] = cmp.Or(fileOf[a.Name], a.File); fileOf[a.Name] != a.File {
			return true
		}
	}
	return false
}

// overlaysAmong returns the directory around some files, or else those inside it if they have files of the same names.
func overlaysAmong(names []string) []string {
	if len(names) == 0 {
		return nil
	}

	dir := directoryAround(names)
	firstStep := func(name string) string {
		first, _, _ := strings.Cut(strings.TrimPrefix(name, dir+"/"), "/")
		return first
	}
	inner := grouping.Map(grouping.By(names, firstStep), directoryAround)
	if areParallel := len(grouping.Set(names, path.Base)) < len(names); !areParallel && dir != "." {
		return []string{dir}
	}
	return slices.DeleteFunc(inner, func(own string) bool { return own == dir })
}

// directoryAround returns the deepest one that has all of some files.
func directoryAround(names []string) string {
	dir := path.Dir(names[0])
	for dir != "." && !grouping.Every(names, func(name string) bool { return strings.HasPrefix(name, dir+"/") }) {
		dir = path.Dir(dir)
	}
	return dir
}
