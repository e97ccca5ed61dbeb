package files

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ReviewUnmerged reports where the new side is not what merging into the base would give. c may be nil.
func ReviewUnmerged(report *result.Report, before, after side.Side, c *match.Checkout) {
	if c == nil {
		return
	}

	base := c.Unmerged.BaseName
	advice := "merge " + base + " or rebase onto it"
	review := func(subject, file, problem string) {
		if !c.Gated {
			report.Notes.Add(diag.Notef(result.CodeNotCompared, "%s %s; %s", subject, problem, advice))
			return
		}
		u := result.Uncompared{Field: result.ReasonUnmerged, Text: problem, File: file}
		r := u.ReviewWith(subject, subject+" "+problem, "the result of the merge is sound, or "+advice, "to have it judged, "+advice)
		r.NewFile = file
		report.Results = append(report.Results, r)
	}

	if c.Unmerged.HasOldGit {
		review(base, "", "has commits that this branch lacks, and merging them needs git 2.38 or later")
	}
	if c.Unmerged.HasOtherConflict {
		review(base, "", "conflicts with this branch in how directories were moved, so the result of the merge is unknown")
	}
	for _, name := range relevantConflicts(before, after, c) {
		review(name, name, "conflicts with "+base+", so the result of the merge is unknown")
	}
}

// relevantConflicts returns the conflicting files that can change what a proxy does, which a README cannot.
func relevantConflicts(before, after side.Side, c *match.Checkout) []string {
	if len(c.Unmerged.Conflicts) == 0 {
		return nil
	}

	evaluated := evaluatedFiles(slices.Concat(before.Files, after.Files))
	renderings := slices.Concat(before.Workspace.Renderings(), after.Workspace.Renderings())
	configures := func(s side.Side, name string) bool {
		text, _ := s.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes) // one side may lack it
		return configuresProxy(text)
	}
	return slices.DeleteFunc(slices.Clone(c.Unmerged.Conflicts), func(name string) bool {
		isRead := evaluated[workspace.AbsPath(name)] || c.IsSetting(name) || renderings.Use(name)
		isConfiguration := c.InScope(name) && (configures(before, name) || configures(after, name))
		return !isRead && !isConfiguration
	})
}
