package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Located returns a change with its file and line: those on the new side if it has a place there. It also marks
// the values that are not what the file says.
func (c *Comparison) Located(change diff.Change, was, now side.Place) diff.Change {
	if change.Old != "" && c.hasUnknownEnum(was) {
		change.Old = InvalidValue
	}
	if change.New != "" && c.hasUnknownEnum(now) {
		change.New = InvalidValue
	}
	if change.Old == InvalidValue || change.New == InvalidValue {
		change.Summary = ""
	}
	if was.Resource != nil && c.Old.Workspace.Sampled(was.File) != nil {
		change.OldFile, change.OldLine = was.File, c.SpanOf(was).Start.Line
	}
	change.InOld = now.Resource == nil
	if change.InOld {
		now = was
	}
	if now.Resource == nil {
		return change
	}
	change.File = now.File
	change.Line = c.SpanOf(now).Start.Line
	if !change.InOld {
		c.RecordLines(now)
	}
	return change
}

// RecordLines returns the first line of a place on the new side, and notes its last.
func (c *Comparison) RecordLines(at side.Place) result.FileLine {
	span := c.SpanOf(at)
	start := result.FileLine{File: at.File, Line: span.Start.Line}
	c.Report.LastLines[start] = max(c.Report.LastLines[start], span.End.Line)
	return start
}

// SpanOf returns the text that a place covers in its file.
func (c *Comparison) SpanOf(at side.Place) diag.Span {
	if c.finders[at.Resource] == nil {
		c.finders[at.Resource] = eds.NewFinder(at.Resource)
	}
	return c.finders[at.Resource].Span(at.Path)
}

// InvalidValue is shown for a value that could not be decoded, as diff.Compare does.
const InvalidValue = "(invalid)"

// hasUnknownEnum reports whether the value at a place is a name that its enum lacks. The message then holds the default.
func (c *Comparison) hasUnknownEnum(at side.Place) bool {
	r := at.Resource
	if r == nil {
		return false
	}

	isHere := func(p diag.Problem) bool { return p.Rule == "enum-name-unknown" && p.Span == c.SpanOf(at) }
	if slices.ContainsFunc(r.Problems, isHere) || slices.ContainsFunc(r.Around, isHere) {
		return true
	}
	return r.Cluster != nil && slices.ContainsFunc(r.Cluster.Problems, isHere)
}
