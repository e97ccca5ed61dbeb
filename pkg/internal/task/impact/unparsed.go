package impact

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

const ruleSyntax = "syntax"

// reviewUnparsed reports a changed configuration or rendering that could not be read on one of the sides, unless another
// reason is about that file already.
func (c *comparison) reviewUnparsed(p filePair) {
	if p.Old == nil || p.New == nil {
		return
	}
	current := c.now.unreadableParts(p.New)
	for i, problem := range slices.Concat(current, c.was.unreadableParts(p.Old)) {
		inOld := i >= len(current)
		newName, before, after := c.versionsOf(p, problem.file)
		if textDigest(newName, before) == textDigest(newName, after) || inOld && problem.Rule != ruleSyntax || c.explains(newName, problem, inOld) {
			continue
		}
		cause := "cannot be parsed"
		if inOld {
			cause = "its old version cannot be parsed"
		}
		text := "changed, but " + cause + ": " + redact.InText(before, after).Hide(problem.Message)
		change := diff.Change{
			Kind: kindFile, Field: reasonUnparsed, Effect: diff.NotComputed, Text: text,
			File: problem.file, Line: problem.Span.Start.Line, InOld: inOld,
		}
		r := newResult(newName, "", newName, change)
		r.explained = true
		r.advise(reasonUnparsed, change, newName+" "+text, checkUncompared)
		c.add(r)
		return
	}
}

// unreadableParts returns the problems for which parts of a file, or of those that it references, were not decoded.
func (s *side) unreadableParts(f *workspace.File) (problems []fileProblem) {
	if !isConfiguration(f) {
		if f.Rendering == nil || f.Unevaluated() || f.Rendering.SyntaxError() == nil {
			return nil
		}
		return []fileProblem{{diag.Problem{Rule: ruleSyntax, Message: f.Rendering.SyntaxError().Error()}, f.Name}}
	}
	return slices.DeleteFunc(s.problemsOf(f), func(p fileProblem) bool {
		return p.Rule != ruleSyntax && !decode.HasFatal([]diag.Problem{p.Problem})
	})
}

// versionsOf returns the new name and both texts of a file of a pair, or of a file that it references.
func (c *comparison) versionsOf(p filePair, name string) (newName string, before, after []byte) {
	find := func(s *side, f *workspace.File) (string, []byte) {
		for _, followed := range f.FollowedDocs {
			if name != p.Old.Name && name != p.New.Name && path.Base(followed.Name) == path.Base(name) {
				return followed.Name, followed.Source
			}
		}
		text, _ := s.text(f) // a configuration and a rendering are in memory
		return f.Name, text
	}
	_, before = find(c.was, p.Old)
	newName, after = find(c.now, p.New)
	return newName, before, after
}

// explains reports whether the results say enough about a file with a problem: a client rejects it, it is compared as text,
// or the problem leaves the rest readable and that has changes.
func (c *comparison) explains(file string, problem fileProblem, inOld bool) bool {
	return slices.ContainsFunc(slices.Concat(c.report.Results, c.report.Other), func(r *Result) bool {
		if !inOld && r.NewFile == file && slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) }) {
			return true
		}
		return slices.ContainsFunc(r.Changes, func(change diff.Change) bool {
			isReason := change.Kind == kindFile && (change.Field == reasonRejected || change.Effect == diff.NotComputed)
			return change.File == file && (isReason || problem.Rule != ruleSyntax)
		})
	})
}
