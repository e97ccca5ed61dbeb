package impact

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// problemsOf returns the problems that the loader found in a file, which may be nil, and in those that it references.
func (s *side) problemsOf(f *workspace.File) (problems []fileProblem) {
	if f == nil {
		return nil
	}
	resources := slices.Clone(f.Resources)
	for _, name := range append([]string{f.Name}, f.Followed...) {
		resources = append(resources, s.pairedByName[name]...)
	}
	for _, config := range f.Configs {
		resources = append(resources, config.Entry)
	}
	for _, r := range resources {
		for _, p := range slices.Concat(r.Problems, r.Around) {
			problems = append(problems, fileProblem{p, r.File})
		}
		if r.Cluster != nil {
			for _, p := range r.Cluster.Problems {
				problems = append(problems, fileProblem{p, r.Cluster.File})
			}
		}
	}
	return problems
}

type fileProblem struct {
	diag.Problem
	file string
}

// mistake identifies a problem by its rule and by the user's text that it is about, wherever that stands.
type mistake struct{ rule, text string }

// mistakeAt returns the identity of a problem. Without a position, the last field of its path stands for the text.
func (s *side) mistakeAt(rule, file string, span diag.Span, path diag.Path) mistake {
	if s.lines[file] == nil {
		s.lines[file] = strings.Split(string(document.ToUTF8(s.Text(file))), "\n")
	}
	if !span.IsKnown() || span.Start.Line > len(s.lines[file]) {
		return mistake{rule, path[max(len(path)-1, 0):].String()}
	}
	line := []rune(s.lines[file][span.Start.Line-1])
	if span.End.Line == span.Start.Line {
		line = line[:min(len(line), max(span.End.Column-1, 0))]
	}
	return mistake{rule, strings.Trim(string(line[min(len(line), max(span.Start.Column-1, 0)):]), `"' `)}
}

// toleratedProblems returns the unknown fields and missing files of a file, which may be nil.
func (s *side) toleratedProblems(f *workspace.File) (problems []fileProblem, mistakes []mistake) {
	for _, p := range s.problemsOf(f) {
		if p.Rule == ruleUnknownField || p.Rule == "eds-path-not-found" || p.Rule == "config-path-not-found" {
			problems = append(problems, p)
			mistakes = append(mistakes, s.mistakeAt(p.Rule, p.file, p.Span, p.Path))
		}
	}
	return problems, mistakes
}

// checkNewVersion reports what is newly wrong with a file: a client rejects it, a file that it needs is missing, or it has
// a field that Envoy ignores.
func (c *comparison) checkNewVersion(p filePair) {
	r := newResult(p.New.Name, "", p.New.Name)
	rejected := c.addRejections(r, p)
	if !rejected {
		r.Changes = c.largeExpressions(p)
	}
	known := map[mistake]int{}
	_, old := c.was.toleratedProblems(p.Old)
	for _, m := range old {
		known[m]++
	}
	problems, mistakes := c.now.toleratedProblems(p.New)
	for i, problem := range problems {
		known[mistakes[i]]--
		change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: problem.Message, Effect: diff.Computed, File: problem.file, Line: problem.Span.Start.Line}
		switch isMissingFile := problem.Rule != ruleUnknownField; {
		case known[mistakes[i]] >= 0:
		case isMissingFile && p.Old != nil:
			r.Changes = append(r.Changes, change)
			r.fail(reasonMissing, change, "%s", problem.Message)
		case !isMissingFile && !rejected:
			c.note(problem.Rule, "%s:%d: Envoy ignores this field: %s", change.File, change.Line, problem.Message)
		}
	}
	c.add(r)
}

// oldVersions returns the files that had the resources of a pair's new file. A server has those of many files in one.
func (c *comparison) oldVersions(p filePair) []*workspace.File {
	switch {
	case c.hasServedSide():
		return c.was.roots()
	case p.Old == nil:
		return nil
	}
	return []*workspace.File{p.Old}
}

const ruleUnknownField = "unknown-field"

// largeExpressions returns a change for each new regular expression that may exceed Envoy's limit.
func (c *comparison) largeExpressions(p filePair) (changes []diff.Change) {
	large := func(s *side, f *workspace.File) []diag.Finding {
		if f == nil {
			return nil
		}
		return slices.DeleteFunc(s.Workspace.Findings(f), func(f diag.Finding) bool { return f.Rule != reasonRegex })
	}
	now := large(c.now, p.New)
	if len(now) == 0 {
		return nil
	}
	for _, f := range c.newFindings(large(c.was, p.Old), now) {
		changes = append(changes, diff.Change{Kind: kindFile, Field: f.Rule, Text: f.Message, Effect: diff.NotComputed, File: f.File, Line: f.Span.Start.Line})
	}
	return changes
}
