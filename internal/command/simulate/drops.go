package simulate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// dropNotes names the drops that a running Envoy would not apply. It compares each assignment of the input with what all
// edits and what-ifs together make of it.
func (r *simulateRun) dropNotes(l loadedSubjects, results []*simulate.Result) (notes diag.Notes) {
	if len(r.previews)+len(r.settings.Drops) == 0 || r.settings.AsDocumented {
		return nil
	}
	originals := l.all
	if len(r.previews) > 0 {
		originals = l.unedited
	}

	isShown, failing := l.shownNames(results), namesWithFailures(results)
	var findings []diag.Finding
	for i := range l.all {
		a := &l.all[i]
		whatIfs := simulate.Options{}
		if isShown[a.Name] {
			whatIfs = whatIfsFor(*r.settings, failing[a.Name] || failing[a.ClusterName()])
		}
		findings = append(findings, unappliedDrops(&originals[i], a, whatIfs.Apply(a.Resource))...)
	}

	for _, same := range grouping.By(findings, func(f diag.Finding) string { return f.Message }) {
		names := grouping.Distinct(grouping.Map(same, func(f diag.Finding) string { return f.Resource }))
		isAboutOther := func(result *simulate.Result) bool { return result.Name != names[0] }

		text := same[0].Message
		if len(names) > 1 || slices.ContainsFunc(results, isAboutOther) {
			text += " (" + phrase.List(names, phrase.Few) + ")"
		}
		notes.Add(diag.Note{Code: lint.DropAloneRule, Text: text})
	}
	return notes
}

// whatIfsFor leaves out the failures that took no endpoint of a cluster, because a route divides them among its clusters.
func whatIfsFor(o simulate.Options, hasFailures bool) simulate.Options {
	if !hasFailures {
		o.Changes = slices.DeleteFunc(slices.Clone(o.Changes), func(c simulate.Change) bool { return c.Kind == simulate.Fail })
	}
	return o
}

// namesWithFailures returns the clusters or assignments in which a what-if fails an endpoint.
func namesWithFailures(results []*simulate.Result) map[string]bool {
	names := map[string]bool{}
	for _, r := range results {
		for i := range r.Endpoints {
			if e := &r.Endpoints[i]; e.Failed {
				names[cmp.Or(e.Cluster, r.Name)] = true
			}
		}
	}
	return names
}

// unappliedDrops returns the finding for an assignment whose final version differs from its original only in drop_overloads.
func unappliedDrops(original, edited *workspace.Assignment, final *eds.Resource) []diag.Finding {
	hasSameDrops := canonical.Drops(original.Assignment.GetPolicy()) == canonical.Drops(final.Assignment.GetPolicy())
	if hasSameDrops || edited.Validation.AsDocumented {
		return nil
	}

	findings := edited.RelevantUpdateFindings(validate.Update(original.Resource, final, original.Validation, edited.Validation))
	findings = slices.DeleteFunc(findings, func(f diag.Finding) bool { return f.Rule != lint.DropAloneRule })
	if len(findings) == 0 || !envoyAccepts(original, original.Resource) || !envoyAccepts(edited, final) {
		return nil
	}
	return findings
}

func envoyAccepts(a *workspace.Assignment, version *eds.Resource) bool {
	return a.SimulationOptions(nil).Judge(version)[diag.Envoy].Kind == diag.Accept
}
