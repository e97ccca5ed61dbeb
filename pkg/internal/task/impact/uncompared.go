package impact

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// uncompared is a change whose effect is not known, because edsctl cannot compare that part of the input. It needs review.
// These files find such changes:
//
//   - uncompared_texts.go, in templates, mesh objects and resources that are compared only as text;
//   - uncompared_files.go, in files that cannot be parsed, or that were not read as configuration at all;
//   - checkout.go, in charts and kustomizations that no rendering uses;
//   - accounts.go, in any decoded resource that the other steps left out.
//
// Its Field is the kind of the reason, and its Text says what changed, without the name of the file.
type uncompared diff.Change

func (u uncompared) change() diff.Change {
	u.Kind, u.Effect = kindFile, diff.NotComputed
	return diff.Change(u)
}

// review returns a result that the gate treats like any other whose effect is not computed.
func (u uncompared) review(name, oldFile, newFile string) *Result {
	return newResult(name, oldFile, newFile, u.change())
}

// advisory returns a result that only the strict gate stops for. check completes the words "check that", and advice,
// if any, says how to get the change compared.
func (u uncompared) advisory(name, message, check, advice string) *Result {
	r := u.review(name, "", name)
	r.explained = true
	r.advise(u.Field, u.change(), message, check)
	r.reasons[0].Display.Advice = advice
	return r
}

// reviewBecause returns the advisory result for a file whose change no step can compare.
func (u uncompared) reviewBecause(name, cause string) *Result {
	u.Text = "changed, but " + cause
	return u.advisory(name, name+" "+u.Text, "the change is harmless, because it was not compared", "")
}

// isUncompared reports whether the results already name a whole file as one that the gate cannot judge.
func isUncompared(results []*Result, name string) bool {
	return name != "" && hasChange(results, func(r *Result, c *diff.Change) bool {
		namesFile := c.File == name || r.OldFile == name
		return namesFile && c.Kind == kindFile && c.Effect == diff.NotComputed
	})
}

func hasChangesIn(report *Report, file string) bool {
	return hasChange(report.all(), func(_ *Result, c *diff.Change) bool { return c.File == file })
}

func hasChange(results []*Result, matches func(*Result, *diff.Change) bool) bool {
	return slices.ContainsFunc(results, func(r *Result) bool {
		return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return matches(r, &c) })
	})
}

// countFiles counts the changed files that were compared and those that were not read.
func (c *fileComparer) countFiles(compared map[string]bool) {
	for _, p := range c.files.changed {
		f := cmp.Or(p.New, p.Old)
		switch {
		case isConfiguration(f):
			c.report.readFiles++
		case compared[workspace.AbsPath(f.Name)] && !c.needsRendering[f.Name] && !sameFile(c.was, c.now, p):
			c.report.readFiles++
		case c.Checkout == nil && f.Rendering == nil && !sameFile(c.was, c.now, p):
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

// comparedNothing reports whether files changed, but none of them was read.
func (report *Report) comparedNothing() bool {
	isCompared := func(_ *Result, c *diff.Change) bool { return c.Kind != kindFile || c.Field != reasonUnrendered }
	return report.unreadFiles > 0 && report.readFiles == 0 && !hasChange(report.all(), isCompared)
}
