package impact

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

// UnfitSamples returns, for each side, the templates that have to be loaded again without samples. Either their other version
// could not be sampled, so that all their resources would seem added or removed, or a plain file has gained a placeholder,
// which is a mistake.
func UnfitSamples(before, after Side) (names [2][]string) {
	for oldName, newName := range pairFiles(before, after, nil).newNames {
		was, now := before.Workspace.Sampled(oldName), after.Workspace.Sampled(newName)
		onlyOldSampled := was != nil && now == nil
		onlyNewSampled := was == nil && now != nil
		switch {
		case onlyOldSampled && after.isUnevaluated(newName):
			names[0] = append(names[0], oldName)
		case onlyNewSampled && (before.isUnevaluated(oldName) || !now.Declared):
			names[1] = append(names[1], newName)
		}
	}
	return names
}

func (s Side) isUnevaluated(name string) bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool { return f.Name == name && f.Unevaluated() })
}

// WithPlaceholders returns a report in which the samples of some sides are replaced by the placeholders that they stand for.
func WithPlaceholders[T any](report T, sides ...Side) T {
	if restorer := placeholderRestorer(sides...); restorer != nil {
		return redact.Replace(report, restorer)
	}
	return report
}

// withPlaceholderAlias names the placeholder in an approval that has a sample, which the user never sees. restorer may be nil.
func (r Reason) withPlaceholderAlias(restorer *strings.Replacer) Reason {
	_, subject, _ := strings.Cut(r.Accept, ":")
	if restorer == nil || restorer.Replace(subject) == subject {
		return r
	}
	return r.withAlias(restorer.Replace(subject))
}

// placeholderRestorer turns the samples of some sides back into their placeholders. It is nil if there are none.
func placeholderRestorer(sides ...Side) *strings.Replacer {
	var pairs []string
	for _, s := range sides {
		for _, f := range s.Files {
			for _, name := range namesOf(f) {
				for _, sample := range s.samplesOf(name) {
					if sample.IsDistinct() {
						pairs = append(pairs, sample.Value, sample.Text)
					}
				}
			}
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	return strings.NewReplacer(pairs...)
}

// namesOf returns the names of a file, which may be nil, and of those that it references.
func namesOf(f *workspace.File) []string {
	if f == nil {
		return nil
	}
	return append([]string{f.Name}, f.Followed...)
}

func (s Side) samplesOf(name string) []placeholder.Replacement {
	if sampled := s.Workspace.Sampled(name); sampled != nil {
		return sampled.Samples
	}
	return nil
}

// source returns the text of a file with its placeholders.
func (s Side) source(name string) []byte {
	if sampled := s.Workspace.Sampled(name); sampled != nil {
		return sampled.Source
	}
	return s.Text(name)
}

// reviewPlaceholders completes the comparison of the templates that were loaded with samples. A change that neither touches a
// placeholder nor depends on one keeps its verdict. Any other needs review, and what rests on a sample cannot fail the gate.
func (c *fileComparer) reviewPlaceholders() {
	done := map[[2]string]bool{}
	for _, p := range c.files.roots {
		var versions [][2]string
		for _, name := range namesOf(p.New) {
			versions = append(versions, [2]string{c.files.oldNames[name], name})
		}
		for _, name := range namesOf(p.Old) {
			versions = append(versions, [2]string{name, c.files.newNames[name]})
		}
		for _, names := range versions {
			if !done[names] && len(c.was.samplesOf(names[0]))+len(c.now.samplesOf(names[1])) > 0 {
				c.reviewTemplate(c.was.templateIn(p.Old, names[0]), c.now.templateIn(p.New, names[1]))
			}
			done[names] = true
		}
	}
}

func (c *fileComparer) reviewTemplate(was, now *template) {
	involved := touchedPlaceholders(was, now)
	listsChanges := true
	for _, r := range c.report.Results {
		slots := slices.Concat(was.dependencies(r), now.dependencies(r))
		for _, s := range slots {
			r.doubt = cmp.Or(r.doubt, "this is harmless with the real value of "+s.Text)
			involved = append(involved, s.Text)
		}
		if slices.ContainsFunc(slots, slot.isWeight) && r.onlyMovesTraffic() {
			r.dropShares()
			listsChanges = false
		}
	}
	if len(involved) == 0 {
		return
	}

	slices.Sort(involved)
	u := uncompared{Field: templateFile, File: cmp.Or(now.name, was.name), Line: 1, InOld: now.name == ""}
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
	c.add(u.review(u.File, was.name, now.name))
}

// onlyMovesTraffic reports whether each client accepts the new version, and no more requests fail.
func (r *Result) onlyMovesTraffic() bool {
	return !slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool {
		return !accepted(&t) || hostload.CompareFailures(t.Before, t.After).Rise()
	})
}

// dropShares removes the figures that were computed from a sample weight, which a reviewer would take for real ones.
func (r *Result) dropShares() {
	r.Traffic, r.settled, r.busyLoad = []diff.Traffic{}, nil, nil
	r.reasons = slices.DeleteFunc(r.reasons, func(reason Reason) bool { return reason.Kind == reasonLoad })
	r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Route && r.settings[c.Field].Splits() })
}

// checkTemplateSyntax fails the gate for a template that parsed with samples, and no longer does.
func (c *fileComparer) checkTemplateSyntax(p filePair) {
	isText := p.Old.Unevaluated() && p.New.Unevaluated()
	if !isText || sameText(p.Old, p.New) || !includesEnvoy(clientsOfFiles(p)) {
		return
	}
	if f, found := c.now.Workspace.NewSyntaxError(p.New, c.was.Workspace, p.Old); found {
		r := newResult(p.New.Name, "", p.New.Name)
		c.addRejection(r, p, diag.Envoy, &withoutSecrets(p.New, []diag.Finding{f})[0], Fail)
		c.add(r)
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
