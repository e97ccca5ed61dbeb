package fetch

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
)

// explain says what is missing from an answer and what is wrong with it, and returns the error of the run.
func (r *fetchRun) explain(a *answer) error {
	r.noteGaps(a)
	for _, s := range a.silences[:min(len(a.silences), phrase.Few)] { // the error names the others
		s.Cause = a.LikelyCause(s)
		r.say.Silence(s, a.server.Names)
	}

	missing := r.reportMissing(a)
	findings := r.report(r.say, a.check, diag.Info, r.printsTable(a.Snapshot, a.failure))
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
	switch isNamed := len(a.server.Names) > 0; {
	case a.check.Off, r.printsDump(): // a dump has its own note
	case isNamed && a.ClusterRequest != source.ClustersNotRequested:
		r.say.NoCluster(a.WithoutCluster()...)
	case r.printsTable(a.Snapshot, a.failure):
		noteUnseenClusters(r.say, a.Snapshot, isNamed)
	}
	r.say.NotesAbout("", append(a.server.Skipped(a.Fetched, r.printsDump()), a.Notes("")...))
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

// noteUnseenClusters names the assignments whose locality weights were judged without their cluster.
func noteUnseenClusters(say *connect.Remarks, s *source.Snapshot, canRequest bool) {
	isWeighted := func(l *endpointv3.LocalityLbEndpoints) bool { return l.GetLoadBalancingWeight() != nil }
	var names []string
	for _, held := range s.Assignments {
		if r := held.Assignment; r != nil && r.Cluster == nil && slices.ContainsFunc(r.Assignment.GetEndpoints(), isWeighted) {
			names = append(names, held.Name)
		}
	}
	if len(names) == 0 {
		return
	}

	text := "no cluster was checked for " + phrase.QuotedList(names, phrase.Few) + ", and it decides whether locality weights count"
	if canRequest {
		text += "; --cluster-wait 1s requests it"
	}
	say.Note(text)
}
