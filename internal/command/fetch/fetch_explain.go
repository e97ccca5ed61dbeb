package fetch

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// explain says what is missing from an answer and what is wrong with it, and returns the error of the run.
func (r *fetchRun) explain(a *answer) error {
	printsTable := r.printsTable(a.Snapshot, a.failure)
	a.IsRefusalReported = printsTable && hasVerdict(a.check) && !a.IsOwedClusters()
	r.noteGaps(a)
	if a.failure == nil {
		warnOfNonTargets(r.env, a.server, a.Fetched)
	}

	var missing error
	v := validationOf(a.check)
	if a.HasTargets && !a.check.Off {
		v.Report, v.Coverage = a.ValidateTargets(a.check.Source, a.check.Options)
	} else {
		missing = r.reportMissing(a)
	}
	unread := slices.Concat(a.RefusedTypes(), a.UnreadTypes(r.routineGaps(a)...))
	v.Coverage = coverage.WithUnread(v.Coverage, grouping.Distinct(unread))

	findings := r.reportOn(v, r.say, a.check, diag.Info, printsTable)
	return errors.Join(a.failure, cmp.Or(findings, missing))
}

// noteShadowed names the served clusters that Envoy ignores in favour of static ones.
func (r *fetchRun) noteShadowed(a *answer) {
	if a.Served == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(a.Served.Shadowed)) {
		r.say.Note(a.Served.Shadowed[name].Message)
	}
}

// noteGaps says what the output and the verdict do not cover.
func (r *fetchRun) noteGaps(a *answer) {
	r.say.NotesAbout("", slices.Concat(
		a.ClusterNotesFor(r.lackingCluster(a)),
		a.server.Skipped(a.Fetched, r.printsDump()),
		a.Notes("", r.routineGaps(a)...),
		a.server.IgnoredRequest(a.Fetched),
	))
}

// routineGaps returns the unread types that only the note of ClusterRequest mentions.
func (r *fetchRun) routineGaps(a *answer) []served.Type {
	if a.ClusterRequest == source.ClustersRefused && !a.IsOwedClusters() && !r.printsDump() {
		return []served.Type{served.Clusters}
	}
	return nil
}

// lackingCluster returns the assignments whose unknown cluster is worth a note.
func (r *fetchRun) lackingCluster(a *answer) []*eds.Resource {
	wasLookedUp := len(a.server.Names) > 0 && a.ClusterRequest != source.ClustersNotRequested
	switch {
	case a.check.Off, r.printsDump(), a.IsLate(served.Clusters): // the last two have their own notes
		return nil
	case wasLookedUp, a.ClusterRequest == source.ClustersRefused:
		return a.WithoutCluster()
	case r.output == "table":
		return slices.DeleteFunc(a.WithoutCluster(), func(one *eds.Resource) bool { return !simulate.HasLocalityWeights(one.Assignment) })
	}
	return nil
}

// reportMissing names the resources that a dump or a gRPC target needs and the server lacks. They count like findings.
func (r *fetchRun) reportMissing(a *answer) (err error) {
	followsReferences := r.printsDump() || len(a.server.Targets) > 0
	if !followsReferences || a.Served == nil {
		return nil
	}

	for _, m := range a.Served.Missing {
		if m.Type == served.Assignments && a.failure != nil { // the failure explains it
			continue
		}
		r.say.Note(m.Problem().Message)
		if r.failOn != output.FailNever && !a.check.Off {
			err = exit.FindingsError()
		}
	}
	return err
}
