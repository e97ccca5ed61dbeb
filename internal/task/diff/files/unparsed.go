package files

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const ruleSyntax = "syntax"

// reviewUnparsed reports a changed configuration or rendering that could not be read on one of the sides, unless another
// reason is about that file already.
func (c *Comparer) reviewUnparsed(p result.FilePair) {
	current := unreadableParts(c.New, p.New)
	for i, problem := range slices.Concat(current, unreadableParts(c.Old, p.Old)) {
		inOld := i >= len(current)
		f := versionsOf(c.Old, c.New, p, problem.File)
		isOldDecodingError := inOld && problem.Rule != ruleSyntax
		if !f.differs() || isOldDecodingError || explains(c.Report.All(), f.name, problem.Rule, inOld) {
			continue
		}
		if problem.Rule != ruleSyntax && f.keepsObjectAt(problem.Span.Start.Line) {
			continue
		}

		cause := "cannot be parsed"
		if inOld {
			cause = "its old version cannot be parsed"
		}
		u := result.Uncompared{Field: result.ReasonUnparsed, File: problem.File, Line: problem.Span.Start.Line, InOld: inOld}
		c.Add(u.ReviewBecause(f.name, cause+": "+redact.InText(f.before, f.after).Hide(problem.Message)))
		return
	}
}

// keepsObjectAt reports whether a line of the new text is in a Kubernetes object that the old text has unchanged.
func (f changedFile) keepsObjectAt(line int) bool {
	var d envoyjson.Digester
	for _, o := range slices.Backward(objectsIn(f.after)) {
		if span := o.Node.Span(); span.Start.Line <= line && line <= span.End.Line {
			digest := d.Digest(o.Node)
			return slices.ContainsFunc(objectsIn(f.before), func(old k8s.Object) bool { return d.Digest(old.Node) == digest })
		}
	}
	return false
}

// unreadableParts returns the problems for which parts of a file, or of those that it references, were not decoded.
func unreadableParts(s *side.Index, f *workspace.File) []diag.Finding {
	switch {
	case f.IsConfiguration():
		return slices.DeleteFunc(s.ProblemsOf(f), func(p diag.Finding) bool { return !decode.IsFatal(p.Rule) })
	case f.Rendering != nil && !f.Unevaluated() && f.Rendering.SyntaxError() != nil:
		return []diag.Finding{{Rule: ruleSyntax, File: f.Name, Message: f.Rendering.SyntaxError().Error()}}
	}
	return nil
}

// versionsOf returns the texts of a pair, or of the named file if the pair references it.
func versionsOf(was, now *side.Index, p result.FilePair, name string) changedFile {
	find := func(s *side.Index, f *workspace.File) (string, []byte) {
		for _, followed := range f.FollowedDocs {
			if name != p.Old.Name && name != p.New.Name && path.Base(followed.Name) == path.Base(name) {
				return followed.Name, followed.Source
			}
		}
		text, _ := s.ReadText(f) // a configuration and a rendering are in memory
		return f.Name, text
	}
	_, before := find(was, p.Old)
	newName, after := find(now, p.New)
	return changedFile{newName, before, after}
}

// explains reports whether the results say enough about a file that breaks a rule: a client rejects it, it is compared as
// text, or the problem leaves the rest readable and that has changes.
func explains(results []*result.Result, file, rule string, inOld bool) bool {
	isRejected := func(r *result.Result) bool { return r.NewFile == file && r.IsRejected() }
	if !inOld && slices.ContainsFunc(results, isRejected) {
		return true
	}

	return result.HasChange(results, func(_ *result.Result, c *diff.Change) bool {
		isReason := c.Kind == result.KindFile && (c.Field == result.ReasonRejected || c.Effect == diff.NotComputed)
		return c.File == file && (isReason || rule != ruleSyntax)
	})
}

// reviewBrokenSources reports the LDS and RDS files of the old side that a running proxy on the new side cannot have loaded.
// The files of a new side are validated instead.
func (c *Comparer) reviewBrokenSources() {
	isRunning := map[*eds.Bootstrap]bool{}
	for _, p := range c.Proxies {
		if c.Old.BootstrapOf(p.Old) != nil && c.New.IsDumped(p.New) {
			isRunning[p.Old.Bootstrap] = true
		}
	}

	for _, f := range c.Old.Files {
		for _, config := range f.Configs {
			if isRunning[config.Entry.Bootstrap] {
				c.reviewBrokenFilesOf(config.Entry)
			}
		}
	}
}

func (c *Comparer) reviewBrokenFilesOf(old *eds.Resource) {
	for _, ref := range old.References {
		if ref.IsBroken() && !isUncompared(c.Report.All(), ref.File) {
			u := result.Uncompared{Field: result.ReasonUnparsed, File: ref.File, Line: ref.Problem.Span.Start.Line, InOld: true}
			c.Add(u.ReviewBecause(ref.File, "its old version cannot be loaded: "+ref.Problem.Message))
		}
	}
}
