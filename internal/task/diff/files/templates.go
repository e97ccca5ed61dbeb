package files

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reviewPlaceholders completes the comparison of the templates that were loaded with samples. A change that neither touches a
// placeholder nor depends on one keeps its verdict. Any other needs review, and what rests on a sample cannot fail the gate.
func (c *Comparer) reviewPlaceholders() {
	done := map[[2]string]bool{}
	for _, p := range c.Files.Roots {
		var versions [][2]string
		for _, name := range result.FileNames(p.New) {
			versions = append(versions, [2]string{c.Files.OldNames[name], name})
		}
		for _, name := range result.FileNames(p.Old) {
			versions = append(versions, [2]string{name, c.Files.NewNames[name]})
		}
		for _, names := range versions {
			if !done[names] && len(c.Old.SamplesOf(names[0]))+len(c.New.SamplesOf(names[1])) > 0 {
				c.reviewTemplate(templateIn(c.Old, p.Old, names[0]), templateIn(c.New, p.New, names[1]))
			}
			done[names] = true
		}
	}
}

func (c *Comparer) reviewTemplate(was, now *template) {
	involved := touchedPlaceholders(was, now)
	listsChanges := true
	for _, r := range c.Report.Results {
		slots := slices.Concat(was.dependencies(r), now.dependencies(r))
		for _, s := range slots {
			r.Doubt = cmp.Or(r.Doubt, "this is harmless with the real value of "+s.Text)
			involved = append(involved, s.Text)
		}
		hideDirections(r, was, now)
		if slices.ContainsFunc(slots, slot.isFigure) && !r.IsRejected() {
			dropShares(r)
			listsChanges = false
		}
	}
	if len(involved) == 0 {
		return
	}

	slices.Sort(involved)
	u := result.Uncompared{Field: result.ReasonTemplate, File: cmp.Or(now.name, was.name), Line: 1, InOld: now.name == ""}
	placeholders := phrase.List(slices.Compact(involved), phrase.Few)
	u.Text = "the effect depends on the value of " + placeholders
	switch {
	case was.name == "":
		u.Text = "added, with the placeholders " + placeholders
	case now.name == "":
		u.Text = "removed, with the placeholders " + placeholders
	case !bytes.Equal(was.source, now.source):
		u.Line = firstDifferentLine(was.source, now.source)
		u.Summary = summarizeFile(u.Text, was.source, now.source, listsChanges)
	}
	c.Add(u.Review(u.File, was.name, now.name))
}

// hideDirections removes the claim that a limit rises or falls if one of its values is a sample.
func hideDirections(r *result.Result, was, now *template) {
	for i, c := range r.Changes {
		if c.Limit != "" && (was.showsSample(c.OldFile, c.OldLine, c.Old) || now.showsSample(c.File, c.Line, c.New)) {
			r.Changes[i].Limit = ""
		}
	}
}

// showsSample reports whether the value of a change comes from a sample. One that is not distinct counts only on its own line.
func (t *template) showsSample(file string, line int, value string) bool {
	return slices.ContainsFunc(t.slots, func(s slot) bool {
		if !s.IsDistinct() {
			return file == t.name && line == s.Span.Start.Line && strings.Contains(value, s.Value)
		}
		duration, _ := s.AsDuration()
		return strings.Contains(value, strings.TrimSuffix(s.Value, "s")) || duration != "" && strings.Contains(value, duration)
	})
}

// dropShares removes the figures that were computed from a sample, which a reviewer would take for real ones. That more requests
// may fail is still worth saying.
func dropShares(r *result.Result) {
	r.RestsOnSample = true
	findsNoHost := func(t diff.Traffic) bool { return t.Unavailable.Delta > result.Negligible }
	if slices.ContainsFunc(r.Traffic, findsNoHost) {
		r.AskReview(result.ReasonFailures, r.FirstComputedChange(), "more requests of "+result.TheSubject+" may find no endpoint", r.Doubt)
	}

	r.Traffic, r.Settled, r.AsAccepted, r.Subsets = []diff.Traffic{}, nil, nil, nil
	r.BusyLoad, r.Estimate, r.LoadGap = nil, nil, ""
	r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
		isRate := slices.Contains([]string{"drop_overloads", "aborted", route.FractionSetting}, c.Field)
		return isRate || c.Kind == diff.Route && r.Settings[c.Field].Splits()
	})
}

// checkTemplateSyntax fails the gate for a template that parsed with samples, and no longer does.
func (c *Comparer) checkTemplateSyntax(p result.FilePair) {
	isText := p.Old.Unevaluated() && p.New.Unevaluated()
	if !isText || side.SameText(p.Old, p.New) || !match.IncludesEnvoy(match.ClientsOfFiles(p)) {
		return
	}
	if f, found := c.New.Workspace.NewSyntaxError(p.New, c.Old.Workspace, p.Old); found {
		r := result.New(p.New.Name, "", p.New.Name)
		c.addRejection(r, p, diag.Envoy, &match.WithoutSecrets(p.New, []diag.Finding{f})[0], result.Fail)
		c.Add(r)
	}
}

// touchedPlaceholders returns the placeholders that were added, removed or reordered, or whose variables the file itself
// defines differently, as the Deployment beside a ConfigMap does.
func touchedPlaceholders(was, now *template) (texts []string) {
	before, after := was.slots, now.slots
	same := func(a, b slot) bool { return a.Text == b.Text && a.Value == b.Value }
	for len(before) > 0 && len(after) > 0 && same(before[0], after[0]) {
		before, after = before[1:], after[1:]
	}
	for len(before) > 0 && len(after) > 0 && same(before[len(before)-1], after[len(after)-1]) {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	texts = grouping.Map(slices.Concat(before, after), func(s slot) string { return s.Text })
	for _, s := range now.slots {
		if s.Name != "" && was.definition(s.Name) != now.definition(s.Name) {
			texts = append(texts, s.Text)
		}
	}
	return texts
}

// definition is equal for two versions of a manifest that give a variable the same value.
func (t *template) definition(variable string) (digest string) {
	var d envoyjson.Digester
	for _, doc := range t.manifests {
		for _, n := range definitions(doc.Root, map[string]bool{variable: true}) {
			digest += d.Digest(n)
		}
	}
	return digest
}
