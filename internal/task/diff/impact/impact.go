package impact

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/clusters"
	"github.com/edsctl/edsctl/internal/task/diff/files"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/routes"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// CompareAll finds every difference in meaning between two sides, and sorts the changes by their effect.
func CompareAll(before, after side.Side, o match.Options) (*result.Report, error) {
	warnings := files.MeshWarnings(before, after, o)
	scopes := divide(before, after, o)

	var reports []scopeReport
	for _, pair := range scopes.pairs() {
		found, err := pair.compare()
		if err != nil {
			return nil, err
		}
		reports = append(reports, scopeReport{found, pair})
	}

	last := len(reports) - 1 // the remaining files, whose results are shown first
	report := merge(slices.Concat(reports[last:], reports[:last]))
	files.AddWarnings(report, after, files.DoubtWarnings(before, after, scopes.isScoped[1], o))
	files.AddReplacedErrors(report, before, after, scopes.isScoped[1])
	addBuildFaults(report, before, after, o)
	reviewLentClusters(report, o.Checkout)
	files.ReviewUnmerged(report, before, after, o.Checkout)
	files.AddWarnings(report, after, withoutShownErrors(report, warnings))
	report.Restorer = placeholderRestorer(before, after)

	report.Notes = slices.Concat(report.Notes, after.Unused, omittedNotes(o.Checkout), overlayNotes(report, after))

	was, now := before.Workspace.Renderings(), after.Workspace.Renderings()
	for _, r := range report.All() {
		namePlaces(r, was, now)
	}
	return report, nil
}

// compareSides runs the steps of one comparison. Their order matters, because a step leaves out what an earlier one has reported.
func compareSides(before, after side.Side, o match.Options) (*result.Report, error) {
	c := match.PairSides(before, after, o)
	inClusters := clusters.New(c)
	effects, err := inClusters.CompareAssignments()
	if err != nil {
		return nil, err
	}

	inRoutes, inFiles := routes.New(c, effects), files.New(c, effects)
	steps := []struct {
		run     func() error
		applies bool
	}{
		{inClusters.CompareClusters, !o.AssignmentsOnly},
		{inRoutes.CompareProxies, true},
		{c.ReportUnmet, true},
		{inRoutes.CheckNotServed, o.ComparesAll()},
		{inFiles.Compare, o.ComparesAll()},
		{inRoutes.ReviewDeadRoutes, !o.AssignmentsOnly},
		{inRoutes.ReviewEmptySubsets, !o.AssignmentsOnly},
		{inRoutes.ReviewDoubtfulListeners, o.ComparesAll()},
		{inClusters.CheckSubsets, true},
		{inClusters.FindLeftOut, true},
	}
	for _, step := range steps {
		if !step.applies {
			continue
		}
		if err := step.run(); err != nil {
			return nil, err
		}
	}
	return finish(c, inRoutes, inFiles), nil
}

// findRejections is compareSides for an old side that is not known. Only what a client rejects can be judged without it.
func findRejections(before, after side.Side, o match.Options) *result.Report {
	c := match.PairSides(before, after, o)
	inRoutes, inFiles := routes.New(c, match.ClusterEffects{}), files.New(c, match.ClusterEffects{})
	if o.ComparesAll() { // otherwise applySubject finds them
		c.Report.ChangedFiles = c.Files.Changed
		inFiles.ReportNewErrors(func(diag.Client, *diag.Finding) bool { return true })
	}
	return finish(c, inRoutes, inFiles)
}

// finish returns the part of a report that the user has asked for and may see.
func finish(c *match.Comparison, inRoutes *routes.Comparer, inFiles *files.Comparer) *result.Report {
	c.Report.Notes = append(clientNotes(c), c.Report.Notes...)
	dropUnnamed(c)
	applySubject(c, inRoutes, inFiles)
	hideSecretSummaries(c)
	return &c.Report
}

// hideSecretSummaries removes the summaries of changes inside a Kubernetes Secret, where any text may be confidential.
func hideSecretSummaries(c *match.Comparison) {
	secrets := map[string][]side.Mount{}
	for _, f := range slices.Concat(c.Old.Files, c.New.Files) {
		for _, key := range side.KeysOf(f) {
			if key.Kind == "Secret" {
				secrets[key.File] = append(secrets[key.File], key)
			}
		}
	}
	inSecret := func(change *diff.Change) bool {
		return slices.ContainsFunc(secrets[change.File], func(key side.Mount) bool { return change.Line == 0 || key.Covers(change.Line) })
	}
	for _, r := range c.Report.All() {
		for i := range r.Changes {
			if inSecret(&r.Changes[i]) {
				r.Changes[i].Summary = ""
			}
		}
	}
}

// withoutShownErrors leaves out the errors in Istio's objects, such as an empty subset, if the report shows requests failing.
func withoutShownErrors(report *result.Report, warnings []result.Warning) []result.Warning {
	isOutage := func(r result.Reason) bool { return r.IsFailure() || r.Kind == result.ReasonUnknownCluster }
	return slices.DeleteFunc(warnings, func(w result.Warning) bool {
		return w.Severity == diag.Error && slices.ContainsFunc(report.Results, func(r *result.Result) bool {
			return slices.ContainsFunc(r.Reasons, isOutage) || slices.ContainsFunc(r.Traffic, result.FailsMore)
		})
	})
}

// reviewLentClusters reports that both sides were judged under the new clusters, so that a change in those went unseen. c may be nil.
func reviewLentClusters(report *result.Report, c *match.Checkout) {
	if c == nil || c.LentClusters == "" {
		return
	}

	const text = "cannot be applied to the base, so changes to its clusters were not compared"
	u := result.Uncompared{Field: result.ReasonNotCompared, Text: text}
	advice := "to compare them, name the directory of the clusters as a path"
	r := u.ReviewWith(c.LentClusters, "--cluster "+c.LentClusters+" "+text, "the changes to the clusters are harmless", advice)
	report.Results = append(report.Results, r)
}
