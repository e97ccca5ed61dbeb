package impact

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// reviewValues reports the changed values that reach a chart through a HelmRelease, an Application or a directory named
// values. It returns the other changed files without those.
func (c *comparison) reviewValues(others []string) []string {
	if c.Checkout == nil {
		return others
	}
	hasReason := map[string]bool{}
	for _, r := range c.report.Results {
		for _, change := range r.Changes {
			hasReason[change.File] = hasReason[change.File] || change.Kind == kindFile && change.Effect == diff.NotComputed
		}
	}
	outputs := slices.Concat(c.was.Workspace.Renderings(), c.now.Workspace.Renderings())
	for _, name := range c.Checkout.Changed {
		used := c.now.Workspace.Uses(name)
		if hasReason[name] || c.needsRendering[name] {
			continue
		}
		// Kustomize prints a HelmRelease as it is, which shows nothing of its chart.
		shown := func(id k8s.ID) bool { return used && (id.Kind == "" || !outputs.Contain(id)) }
		need, key := rendering.ValuesNeed(c.advisors[0], c.advisors[1], name, shown)
		if key == "" || !c.Checkout.InScope(name) && !slices.ContainsFunc(need.Dirs, c.Checkout.InScope) {
			continue
		}
		at, _ := c.changeIn(name)
		c.reportUnrendered(&unrendered{Need: need, first: at, files: []string{name}, key: key})
		others = slices.DeleteFunc(others, func(other string) bool { return other == name })
	}
	return others
}

// countFiles counts the changed files that were compared and those that were not read.
func (c *comparison) countFiles(changed []filePair, compared map[string]bool) {
	for _, p := range changed {
		f := cmp.Or(p.New, p.Old)
		switch {
		case isConfiguration(f) || compared[workspace.AbsPath(f.Name)] && !c.needsRendering[f.Name] && !c.sameFile(p):
			c.report.readFiles++
		case c.Checkout == nil && f.Rendering == nil && !c.sameFile(p):
			c.report.unreadFiles++
		}
	}
	for _, out := range c.now.Workspace.Renderings() {
		if len(bytes.TrimSpace(out.Data)) > 0 { // it may depend on files that no argument names
			c.report.readFiles++
		}
	}
	for _, name := range c.unread {
		if !compared[workspace.AbsPath(name)] || c.needsRendering[name] {
			c.report.unreadFiles++
		}
	}
}

// sameFile reports whether both sides have a file with the same text.
func (c *comparison) sameFile(p filePair) bool {
	if p.Old == nil || p.New == nil {
		return false
	}
	before, oldErr := c.was.text(p.Old)
	after, err := c.now.text(p.New)
	return oldErr == nil && err == nil && bytes.Equal(before, after)
}

// comparedNothing reports whether files changed, but none of them was read.
func (report *Report) comparedNothing() bool {
	hasComparison := func(r *Result) bool {
		return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind != kindFile || c.Field != reasonUnrendered })
	}
	return report.unreadFiles > 0 && report.readFiles == 0 && !slices.ContainsFunc(slices.Concat(report.Results, report.Other), hasComparison)
}
