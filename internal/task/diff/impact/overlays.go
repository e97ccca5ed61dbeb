package impact

import (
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

// overlayNotes prints the declaration if something is missing or removed, and the project seems to have a shared base.
func overlayNotes(report *result.Report, now side.Side) diag.Notes {
	isLoss := func(r result.Reason) bool {
		return r.IsFailure() && (r.Kind == result.ReasonMissingFile || r.Kind == result.ReasonRemoved)
	}
	hasLoss := slices.ContainsFunc(report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Reasons, isLoss) })
	if !hasLoss || !now.Whole || len(now.Scopes()) > 0 {
		return nil
	}

	namesOf := func(test func(*workspace.File) bool) []string {
		names := grouping.Map(grouping.Where(now.Files, test), func(f *workspace.File) string { return now.Workspace.InSettings(f.Name) })
		return grouping.Where(grouping.Distinct(names), func(name string) bool { return name != "" })
	}
	entries := namesOf(func(f *workspace.File) bool { return len(f.Bootstraps()) > 0 })
	if len(entries) == 0 {
		entries = namesOf(func(f *workspace.File) bool { return len(f.Listeners()) > 0 })
	}
	if len(entries) != 1 || path.Dir(entries[0]) == "." {
		return nil
	}

	base := path.Dir(entries[0])
	overlays := overlaysAmong(slices.DeleteFunc(namesOf((*workspace.File).IsConfiguration), func(name string) bool { return strings.HasPrefix(name, base+"/") }))
	if builds := grouping.Where(now.Built, func(p *workspace.BuiltProxy) bool { return !p.IsIncluded }); len(builds) > 0 {
		overlays = grouping.Map(builds, func(p *workspace.BuiltProxy) string { return now.Workspace.InSettings(p.Dir) })
	}

	paths := map[string][]string{}
	for _, overlay := range grouping.Where(overlays, func(dir string) bool { return dir != base }) {
		paths[strings.ReplaceAll(overlay, "/", "-")] = []string{base, overlay}
	}
	if len(paths) == 0 {
		return nil
	}
	const format = "if %s is a shared base, add %s to .edsctl.yaml"
	return diag.Notes{diag.Notef("environments-undeclared", format, base, deployment.Declaration(paths))}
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
