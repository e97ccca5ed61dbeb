package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// checkNewVersion reports what is newly wrong with a file: a client rejects it, a file that it needs is missing, it has an
// expression that may be too large, or it has a field that Envoy ignores.
func (c *comparison) checkNewVersion(p filePair) {
	r := newResult(p.New.Name, "", p.New.Name)
	if isRejected := c.reportErrors(r, p); !isRejected {
		for _, f := range newFindingsOf(reasonRegex, c.was, c.now, p, (*side).findingsOf) {
			r.Changes = append(r.Changes, uncompared{kind: f.Rule, text: f.Message, file: f.File, line: f.Span.Start.Line}.change())
		}
		for _, f := range newFindingsOf(ruleUnknownField, c.was, c.now, p, (*side).problemsOf) {
			c.note(f.Rule, "%s:%d: Envoy ignores this field: %s", f.File, f.Span.Start.Line, f.Message)
		}
	}
	if p.Old != nil {
		failMissingFiles(r, c.was.missingFiles(p.Old), c.now.missingFiles(p.New))
	}
	c.add(r)
}

const ruleUnknownField = "unknown-field"

// newFindingsOf returns the findings of one rule in the new file of a pair that a baseline of the old file would not cover.
func newFindingsOf(rule string, was, now *side, p filePair, find func(*side, *workspace.File) []diag.Finding) []diag.Finding {
	isOther := func(f diag.Finding) bool { return f.Rule != rule }
	found := slices.DeleteFunc(find(now, p.New), isOther)
	if len(found) == 0 || p.Old == nil {
		return found
	}
	oldText, text := textsOf(was, now)
	return baseline.Introduced(slices.DeleteFunc(find(was, p.Old), isOther), found, oldText, text)
}

func (s *side) findingsOf(f *workspace.File) []diag.Finding { return s.Workspace.Findings(f) }

// problemsOf returns what the loader found in a file and in those that it references, without validating them.
func (s *side) problemsOf(f *workspace.File) (findings []diag.Finding) {
	resources := slices.Clone(f.Resources)
	for _, name := range namesOf(f) {
		resources = append(resources, s.pairedByName[name]...)
	}
	for _, config := range f.Configs {
		resources = append(resources, config.Entry)
	}
	add := func(file string, problems []diag.Problem) {
		for _, p := range problems {
			findings = append(findings, diag.Finding{Rule: p.Rule, File: file, Span: p.Span, Path: p.Path, Message: p.Message})
		}
	}
	for _, r := range resources {
		add(r.File, slices.Concat(r.Problems, r.Around))
		if r.Cluster != nil {
			add(r.Cluster.File, r.Cluster.Problems)
		}
	}
	return findings
}

// missingFiles returns the references of a file that lead nowhere, with their paths.
func (s *side) missingFiles(f *workspace.File) []baseline.Quote {
	isOther := func(f diag.Finding) bool { return f.Rule != "eds-path-not-found" && f.Rule != "config-path-not-found" }
	return baseline.Quotes(slices.DeleteFunc(s.problemsOf(f), isOther), s.Text)
}

// failMissingFiles fails the gate for each further reference to a missing path. The files that the old version lacked too are
// probably supplied at run time.
func failMissingFiles(r *Result, before, after []baseline.Quote) {
	known := map[string]int{}
	for _, reference := range before {
		known[reference.Text]++
	}
	for _, reference := range after {
		known[reference.Text]--
		if known[reference.Text] < 0 {
			change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: reference.Message, Effect: diff.Computed, File: reference.File, Line: reference.Span.Start.Line}
			r.Changes = append(r.Changes, change)
			r.fail(reasonMissing, change, "%s", change.Text)
		}
	}
}
