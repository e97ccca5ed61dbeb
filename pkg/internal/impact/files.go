package impact

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/pairing"
	"github.com/edsctl/edsctl/pkg/internal/redact"
	"github.com/edsctl/edsctl/pkg/internal/route"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/validate"
)

type filePair = pairing.Pair[workspace.File]

// compareFiles finds what the decoded messages do not show: errors, text that was not evaluated, and referenced files.
func (c *comparison) compareFiles() error {
	var changed []filePair
	var shared []string
	reported := map[string]bool{}
	for _, p := range pairing.Match(c.was.roots(), c.now.roots(), func(f *workspace.File) pairing.Key {
		return pairing.Key{Name: fmt.Sprint(isConfiguration(f)), File: f.Name}
	}) {
		if p.Old == nil || p.New == nil {
			changed = append(changed, p)
			continue
		}
		shared = append(shared, c.sharedFiles(p)...)
		c.compareReferences(p, reported)
		if !isConfiguration(p.New) || !sameText(p.Old, p.New) {
			changed = append(changed, p)
		}
	}
	if c.OnlyRelatedNotes {
		c.dropUnrelatedNotes(changed)
	}
	if slices.Sort(shared); len(shared) > 0 {
		c.note("both sides refer to the same files, so no change in them can be shown: " + route.Abbreviate(slices.Compact(shared)))
	}
	if err := c.compareUnevaluated(changed, reported); err != nil {
		return err
	}
	for _, p := range changed {
		if p.New != nil && isConfiguration(p.New) {
			c.checkNewVersion(p)
		}
	}
	return nil
}

// dropUnrelatedNotes removes the notes that both sides have, unless they name a file that changed. A repository can have
// hundreds that say nothing about the change.
func (c *comparison) dropUnrelatedNotes(changed []filePair) {
	var names []string
	for _, p := range changed {
		if p.New != nil && !p.New.Skipped && (p.Old == nil || !sameText(p.Old, p.New)) {
			names = append(append(names, p.New.Name), p.New.Followed...)
		}
	}
	sides := map[string]int{}
	for bit, notes := range [][]string{c.was.Notes, c.now.Notes} {
		for _, note := range notes {
			sides[note] |= 1 << bit
		}
	}
	c.report.Notes = slices.DeleteFunc(c.report.Notes, func(note string) bool {
		return sides[note] == 0b11 && !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(note, name) })
	})
}

// isConfiguration reports whether a file was read as Envoy configuration.
func isConfiguration(f *workspace.File) bool {
	return (!f.Skipped || len(f.Configs) > 0) && !f.Unevaluated()
}

func sameText(a, b *workspace.File) bool {
	return bytes.Equal(a.Data, b.Data) && path.Ext(a.Name) == path.Ext(b.Name) &&
		slices.EqualFunc(a.FollowedDocs, b.FollowedDocs, func(x, y eds.FollowedFile) bool { return bytes.Equal(x.Source, y.Source) })
}

// sharedFiles returns the xDS files that both versions of a file lead to.
func (c *comparison) sharedFiles(p filePair) (names []string) {
	for _, name := range p.New.Followed {
		same := func(other string) bool { return workspace.AbsPath(other) == workspace.AbsPath(name) }
		if c.Shared(name) && slices.ContainsFunc(p.Old.Followed, same) {
			names = append(names, name)
		}
	}
	return names
}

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
	rejected := c.addRejections(r, p)
	known := map[string]int{}
	for _, problem := range c.was.problemsOf(p.Old) {
		known[problem.Message]++
	}
	for _, problem := range c.now.problemsOf(p.New) {
		if known[problem.Message]--; known[problem.Message] >= 0 {
			continue
		}
		change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: problem.Message, Effect: diff.Computed, File: problem.file, Line: problem.Span.Start.Line}
		switch problem.Rule {
		case "unknown-field":
			if !rejected {
				c.note(fmt.Sprintf("%s:%d: Envoy ignores this field: %s", change.File, change.Line, problem.Message))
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
func (c *comparison) addRejections(r *Result, p filePair) bool {
	rejections := c.rejections(p.New)
	if len(rejections) == 0 {
		return false
	}
	shown, touched := map[string]bool{}, false
	for _, other := range c.report.Results {
		for _, t := range other.Traffic {
			shown[t.Client+other.NewFile] = shown[t.Client+other.NewFile] || !accepted(&t)
		}
		touched = touched || slices.ContainsFunc(other.Changes, func(change diff.Change) bool { return change.File == rejections[0].File })
	}
	var before []rejectedResource
	if p.Old != nil && !touched {
		before = c.rejections(p.Old)
	}
	for _, now := range rejections {
		key := now.client + now.File
		if !shown[key] && !slices.ContainsFunc(before, func(was rejectedResource) bool { return was.cause == now.cause }) {
			shown[key], r.Changes = true, append(r.Changes, now.Change)
			r.failFor(reasonRejected, now.File, now.Change, now.Text)
		}
	}
	return true
}

type rejectedResource struct {
	diff.Change
	cause
}

type cause struct{ client, resource, rule string }

// rejections returns the resources in a file that a client rejects.
func (c *comparison) rejections(f *workspace.File) (found []rejectedResource) {
	options := f.Profile.Validation
	options.Deployments = f.Deployments
	report := validate.RunFile(f.File, options)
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
			change.Text = rejection(client.String(), string(verdict.Kind), secrets().Hide(message))
			found = append(found, rejectedResource{change, cause{client.String(), resource.Name, verdict.Rule}})
		}
	}
	return append(found, c.invalidExpressions(f)...)
}

// invalidExpressions returns the regular expressions in a file that Envoy cannot compile, which validation does not check.
// Go has the syntax of RE2, except for \C.
func (c *comparison) invalidExpressions(f *workspace.File) (found []rejectedResource) {
	if !slices.Contains(c.clients(), diag.Envoy) || hasDump(f) {
		return nil
	}
	envoy := diag.Envoy.String()
	for _, config := range f.Configs {
		if config.Message == nil {
			continue
		}
		envoyapi.Walk(config.Message, nil, func(v envoyapi.Visit) bool {
			matcher, _ := v.Message.(*matcherv3.RegexMatcher)
			if matcher == nil {
				return true
			}
			_, err := syntax.Parse(strings.ReplaceAll(matcher.GetRegex(), `\C`, `\D`), syntax.Perl)
			if invalid, ok := errors.AsType[*syntax.Error](err); ok { // the expression is not shown, because it can be a secret
				text := rejection(envoy, string(diag.Rejected), "invalid regular expression: "+invalid.Code.String())
				change := diff.Change{Kind: kindFile, Field: reasonRejected, Effect: diff.Computed, Text: text}
				change = c.located(change, place{}, configPlace(config).join(v.Path))
				found = append(found, rejectedResource{change, cause{envoy, matcher.GetRegex(), "regex"}})
			}
			return false
		})
	}
	return found
}
