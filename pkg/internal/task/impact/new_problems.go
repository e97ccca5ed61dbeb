package impact

import (
	"cmp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// checkNewVersion reports what is newly wrong with a file: a client rejects it, a file that it needs is missing, it has an
// expression that may be too large, or it has a field that Envoy ignores.
func (c *fileComparer) checkNewVersion(p filePair) {
	r := newResult(p.New.Name, "", p.New.Name)
	errors := c.errors[p.New]().errors
	c.reportErrors(r, p, errors)
	if len(errors) == 0 {
		r.Changes = c.largeExpressions(p)
	}

	watched := sync.OnceValues(func() (before, after []watchedFile) { return c.was.watchedFiles(p.Old), c.now.watchedFiles(p.New) })
	for _, f := range newlyTolerated(c.was, c.now, p) {
		use := pathUse{p.New, f.text}
		switch isMissingFile := f.Rule != ruleUnknownField; {
		case isMissingFile && c.unlinked.paths[use]:
			c.reviewUnlinked(use, *f.Finding)
		case isMissingFile && p.Old != nil:
			change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: f.Message, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}
			r.Changes = append(r.Changes, change)
			reason := newReason(reasonMissing, r.Name, change, f.Message)
			if before, after := watched(); seemsGenerated(f.text, before, after) {
				reason = reason.asAdvice("it is generated like the other files of its directory, before Envoy needs it").withCheckShown()
			}
			r.addReason(reason)
		case !isMissingFile && len(errors) == 0:
			c.note(f.Rule, "%s:%d: Envoy ignores this field: %s", f.File, f.Span.Start.Line, f.Message)
		}
	}
	c.add(r)
}

const ruleUnknownField = "unknown-field"

// largeExpressions returns a change for each new regular expression that may exceed Envoy's limit.
func (c *fileComparer) largeExpressions(p filePair) (changes []diff.Change) {
	found := withRules(c.now.Workspace.Findings(p.New), reasonRegex)
	if len(found) > 0 && p.Old != nil {
		oldText, text := c.texts()
		found = baseline.Introduced(withRules(c.was.Workspace.Findings(p.Old), reasonRegex), found, oldText, text)
	}
	for _, f := range found {
		changes = append(changes, uncompared{Field: f.Rule, Text: f.Message, File: f.File, Line: f.Span.Start.Line}.change())
	}
	return changes
}

func withRules(findings []diag.Finding, rules ...string) []diag.Finding {
	return slices.DeleteFunc(findings, func(f diag.Finding) bool { return !slices.Contains(rules, f.Rule) })
}

// decodedFrom returns the entries that hold the problems of a file and of those that it references.
func (s *side) decodedFrom(f *workspace.File) []*eds.Resource {
	resources := slices.Clone(f.Resources)
	for _, name := range namesOf(f) {
		resources = append(resources, s.pairedByName[name]...)
	}
	for _, config := range f.Configs {
		resources = append(resources, config.Entry)
	}
	return resources
}

// problemsOf returns what the loader found in a file and in those that it references, without validating them.
func (s *side) problemsOf(f *workspace.File) (findings []diag.Finding) {
	add := func(file string, problems []diag.Problem) {
		for _, p := range problems {
			findings = append(findings, diag.Finding{Rule: p.Rule, File: file, Span: p.Span, Path: p.Path, Message: p.Message})
		}
	}
	for _, r := range s.decodedFrom(f) {
		add(r.File, slices.Concat(r.Problems, r.Around))
		if r.Cluster != nil {
			add(r.Cluster.File, r.Cluster.Problems)
		}
	}
	return findings
}

// toleratedIn returns the unknown fields and missing paths of a file. The text of a path is its value, however that is written.
func (s *side) toleratedIn(f *workspace.File) []quote {
	type position struct {
		file    string
		span    diag.Span
		message string // tells apart the paths in an encoded key, which share its span
	}
	missing := []string{"eds-path-not-found", "config-path-not-found"}
	values := map[position]string{}
	for _, r := range s.decodedFrom(f) {
		for _, p := range r.Problems {
			if slices.Contains(missing, p.Rule) {
				values[position{r.File, p.Span, p.Message}] = r.Lookup(p.Path).Target().Text()
			}
		}
	}

	quotes := quotesOf(withRules(s.problemsOf(f), append(missing, ruleUnknownField)...), s.Text)
	for i, q := range quotes {
		quotes[i].text = cmp.Or(values[position{q.File, q.Span, q.Message}], q.text) // protobuf has no nodes
	}
	return quotes
}

// newlyTolerated returns each further use of an unknown field or a missing path, wherever it stands. The files that the old
// version lacked too are probably supplied at run time.
func newlyTolerated(was, now *side, p filePair) (added []quote) {
	known := map[[2]string]int{}
	if p.Old != nil {
		for _, q := range was.toleratedIn(p.Old) {
			known[[2]string{q.Rule, q.text}]++
		}
	}
	for _, q := range now.toleratedIn(p.New) {
		key := [2]string{q.Rule, q.text}
		known[key]--
		if known[key] < 0 {
			added = append(added, q)
		}
	}
	return added
}
