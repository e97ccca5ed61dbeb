package files

import (
	"cmp"
	"fmt"
	"sync"

	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// checkNewVersion reports what is newly wrong with a file: a client rejects it, a file that it needs is missing, it has an
// expression that may be too large, or it has a field that Envoy ignores.
func (c *Comparer) checkNewVersion(p result.FilePair) {
	r := result.New(p.New.Name, "", p.New.Name)
	errors := c.Errors[p.New]().Errors
	c.reportErrors(r, p, errors)
	if len(errors) == 0 {
		r.Changes = c.largeExpressions(p)
	}

	watched := sync.OnceValues(func() (before, after []watchedFile) {
		return watchedFilesOf(c.Old, p.Old), watchedFilesOf(c.New, p.New)
	})
	isGenerated := func(file string) bool {
		before, after := watched()
		return seemsGenerated(file, before, after)
	}
	isNewBootstrap := p.Old == nil && c.BothWhole() && len(p.New.Bootstraps()) > 0
	for _, f := range match.NewlyTolerated(c.Old, c.New, p) {
		use := match.PathUse{File: p.New, Path: f.Text}
		absence := c.New.Workspace.Absence(f.Text)
		switch isMissingFile := f.Rule != side.RuleUnknownField; {
		case isMissingFile && c.Unlinked.Paths[use]:
			c.reviewUnlinked(use, *f.Finding)
		case isMissingFile && (p.Old != nil || absence != "" || isNewBootstrap):
			change := diff.Change{
				Kind: result.KindFile, Field: result.ReasonMissingFile, Text: cmp.Or(absence, f.Message),
				Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line,
			}
			r.Changes = append(r.Changes, change)
			reason := result.NewReason(result.ReasonMissingFile, r.Name, change, change.Text)
			switch {
			case absence != "":
			case isNewBootstrap:
				reason = reason.ForReview("the file exists where the new proxy runs").WithCheckShown()
			case isGenerated(f.Text):
				reason = reason.ForReview("it is generated like the other files of its directory, before Envoy needs it").WithCheckShown()
			}
			r.AddReason(reason)
		case !isMissingFile && len(errors) == 0:
			c.Notef(f.Rule, "%s:%d: Envoy ignores this field: %s", f.File, f.Span.Start.Line, f.Message)
		}
	}
	c.Add(r)
}

// largeExpressions returns a change for each new regular expression that may exceed Envoy's limit.
func (c *Comparer) largeExpressions(p result.FilePair) (changes []diff.Change) {
	found := side.KeepRules(c.New.Workspace.Findings(p.New), result.ReasonRegex)
	if len(found) > 0 && p.Old != nil {
		oldText, text := c.Texts()
		found = baseline.Introduced(side.KeepRules(c.Old.Workspace.Findings(p.Old), result.ReasonRegex), found, oldText, text)
	}
	for _, f := range found {
		changes = append(changes, result.Uncompared{Field: f.Rule, Text: f.Message, File: f.File, Line: f.Span.Start.Line}.AsChange())
	}
	return changes
}

// reviewUnlinked reports an unlinked path at the place of its finding.
func (c *Comparer) reviewUnlinked(use match.PathUse, finding diag.Finding) {
	text, check := finding.Message, "the proxy gets the right one"
	if !c.New.Workspace.IsAmbiguous(use.File, use.Path) {
		text = fmt.Sprintf("the path %q is no longer followed, although a manifest still has its key", use.Path)
		check = "the proxy's pods still mount that key"
	}

	u := result.Uncompared{Field: result.ReasonMount, Text: text, File: finding.File, Line: finding.Span.Start.Line}
	c.Add(u.ReviewWith(finding.File, text, check, ""))
}
