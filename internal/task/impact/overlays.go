package impact

import (
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file advises a project with a shared base to declare its environments. It decides nothing.

// overlayNotes prints the declaration if something is missing or removed, and the only bootstrap lies apart from other configuration.
func overlayNotes(report *result.Report, now side.Side) diag.Notes {
	isLoss := func(r result.Reason) bool {
		return r.IsFailure() && (r.Kind == result.ReasonMissingFile || r.Kind == result.ReasonRemoved)
	}
	hasLoss := slices.ContainsFunc(report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Reasons, isLoss) })
	if !hasLoss || !now.Whole || len(now.Scopes()) > 0 {
		return nil
	}

	var bootstraps, others []string
	for _, f := range grouping.Where(now.Files, (*workspace.File).IsConfiguration) {
		if name := now.Workspace.InSettings(f.Name); len(f.Bootstraps()) > 0 {
			bootstraps = append(bootstraps, name)
		} else if name != "" {
			others = append(others, name)
		}
	}
	if len(grouping.Distinct(bootstraps)) != 1 || path.Dir(bootstraps[0]) == "." {
		return nil
	}

	base, paths := path.Dir(bootstraps[0]), map[string][]string{}
	for _, overlay := range overlaysAmong(slices.DeleteFunc(grouping.Distinct(others), func(name string) bool { return strings.HasPrefix(name, base+"/") })) {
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
