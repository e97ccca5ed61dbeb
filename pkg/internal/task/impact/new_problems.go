package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/validate"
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

// checkNewVersion reports what is newly wrong with a file: a client rejects it, a file that it needs is missing, or it has
// a field that Envoy ignores.
func (c *comparison) checkNewVersion(p filePair) {
	r := newResult(p.New.Name, "", p.New.Name)
	report := c.now.validated(p.New)
	rejected := c.addRejections(r, p, report)
	if !rejected {
		r.Changes = c.largeExpressions(p.Old, report)
	}
	known := map[string]int{}
	for _, problem := range c.was.problemsOf(p.Old) {
		known[problem.Message]++
	}
	for _, problem := range c.now.problemsOf(p.New) {
		known[problem.Message]--
		if known[problem.Message] >= 0 {
			continue
		}
		change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: problem.Message, Effect: diff.Computed, File: problem.file, Line: problem.Span.Start.Line}
		switch problem.Rule {
		case ruleUnknownField:
			if !rejected {
				c.note(problem.Rule, fmt.Sprintf("%s:%d: Envoy ignores this field: %s", change.File, change.Line, problem.Message))
			}
		case "eds-path-not-found", "config-path-not-found":
			if p.Old != nil {
				r.Changes = append(r.Changes, change)
				r.fail(reasonMissing, change, "%s", problem.Message)
			}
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

func (s *side) validated(f *workspace.File) validate.Report {
	if _, done := s.reports[f]; !done {
		s.reports[f] = s.Workspace.Check(f)
	}
	return s.reports[f]
}

// largeExpressions returns a change for each regular expression that may exceed Envoy's limit, unless the old version of
// the file, which may be nil, has one of the same size.
func (c *comparison) largeExpressions(old *workspace.File, report validate.Report) (changes []diff.Change) {
	large := func(r validate.Report) []diag.Finding {
		return slices.DeleteFunc(slices.Clone(r.Findings), func(f diag.Finding) bool { return f.Rule != reasonRegex })
	}
	findings, known := large(report), map[string]int{}
	if len(findings) > 0 && old != nil {
		for _, f := range large(c.was.validated(old)) {
			known[f.Message]++
		}
	}
	for _, f := range findings {
		known[f.Message]--
		if known[f.Message] < 0 {
			changes = append(changes, diff.Change{Kind: kindFile, Field: f.Rule, Text: f.Message, Effect: diff.NotComputed, File: f.File, Line: f.Span.Start.Line})
		}
	}
	return changes
}
