package impact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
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

// addRejections reports whether a client rejects the new version of a file. That is a change unless the client also rejects
// the old version and nothing else changes in the file, or the traffic shows it already.
func (c *comparison) addRejections(r *Result, p filePair, report validate.Report) bool {
	rejections := c.rejections(p.New, report)
	if len(rejections) == 0 {
		return false
	}
	shown := map[string]bool{}
	failed := map[string]bool{}
	touched := false
	for _, other := range c.report.Results {
		for _, t := range other.Traffic {
			key := t.Client + other.NewFile
			shown[key] = shown[key] || !accepted(&t)
			failed[key] = failed[key] || newlyRefused(&t)
		}
		touched = touched || slices.ContainsFunc(other.Changes, func(change diff.Change) bool { return change.File == rejections[0].File })
	}
	var oldFindings []diag.Finding
	var before []rejectedResource
	for _, f := range c.oldVersions(p) {
		old := c.was.validated(f)
		oldFindings = append(oldFindings, old.Findings...)
		before = append(before, c.rejections(f, old)...)
	}
	for _, now := range rejections {
		key := now.client + now.File
		same := slices.ContainsFunc(before, func(was rejectedResource) bool { return was.cause == now.cause })
		// A client names only the first problem, so the old version may have had this one behind another.
		known := slices.ContainsFunc(before, func(was rejectedResource) bool {
			hidden := slices.ContainsFunc(oldFindings, func(f diag.Finding) bool { return f.Rule == now.rule })
			return was.client == now.client && (was.rule == now.rule || hidden)
		})
		// What changes below an unknown field is not decoded, so no result shows it.
		unseen := now.rule == ruleUnknownField && same && !c.hasServedSide() && configDigest(p.Old) != configDigest(p.New)
		if same && !touched && !unseen || failed[key] || shown[key] && known {
			continue
		}
		shown[key] = true
		failed[key] = !known
		version := newVersion
		if known {
			version = bothVersions
		}
		now.Text = rejection(now.client, string(diag.Rejected), version, now.Text)
		reason := newReason(reasonRejected, now.File, now.Change, now.Text)
		if known {
			reason = reason.forReview(checkLoads)
		}
		if known && now.rule == ruleUnknownField {
			reason.Display.Advice = "what lies below that field is not compared"
		}
		if now.rule == ruleSyntax && p.Old != nil && now.File == p.New.Name {
			reason.Display.Unparsed = p.Old.Name
		}
		r.Changes = append(r.Changes, now.Change)
		r.addReason(reason)
	}
	return true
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

// configDigest is equal for two versions of a file whose Envoy configuration differs only in formatting.
func configDigest(f *workspace.File) string {
	docs := f.Embedded
	if len(docs) == 0 {
		docs = f.Docs
	}
	var d envoyjson.Digester
	var digests []string
	for _, doc := range docs {
		digests = append(digests, d.Digest(doc.Root))
	}
	return strings.Join(digests, "")
}

type rejectedResource struct {
	diff.Change
	cause
}

type cause struct{ client, resource, rule string }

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

// rejections returns the resources in a file that a client rejects, each with the client's message as its text.
func (c *comparison) rejections(f *workspace.File, report validate.Report) (found []rejectedResource) {
	secrets := sync.OnceValue(func() redact.Secrets { // a message can quote the value that it is about
		texts := [][]byte{f.Data}
		for _, followed := range f.FollowedDocs {
			texts = append(texts, followed.Source)
		}
		return redact.InText(texts...)
	})
	for i, resource := range report.Resources {
		for _, client := range c.clients() {
			verdict := resource.Verdicts[client]
			if verdict.Kind != diag.Rejected {
				continue
			}
			change := diff.Change{Kind: kindFile, Field: reasonRejected, Effect: diff.Computed, File: resource.File, Line: resource.Start.Line}
			message := verdict.Message
			if j := slices.IndexFunc(report.Findings, func(f diag.Finding) bool { return f.ResourceIndex == i && f.Rule == verdict.Rule }); j >= 0 {
				finding := report.Findings[j]
				message, change.File, change.Line = finding.Message, finding.File, cmp.Or(finding.Span.Start.Line, change.Line)
			}
			change.Text = secrets().Hide(message)
			found = append(found, rejectedResource{change, cause{client.String(), resource.Name, verdict.Rule}})
		}
	}
	return found
}
