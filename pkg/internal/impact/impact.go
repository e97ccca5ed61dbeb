// Package impact works out what replacing one set of assignments with another does: what changes, where the traffic moves,
// and which parts of the update Envoy does not apply.
package impact

import (
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/routediff"
	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Options apply to both sides of a comparison.
type Options struct {
	Profile    workspace.Profile
	Simulation func(*workspace.Assignment) *simulate.Options // must accept nil
	Progress   func(fraction float64)
}

// Change is the comparison of one assignment.
type Change struct {
	*diff.Result
	Findings []diag.Finding // of the rules about updates
}

// Compare matches the assignments of two sides and compares each pair. An assignment without a cluster is given that of its
// counterpart.
func Compare(before, after []workspace.Assignment, o Options) ([]Change, error) {
	known := map[*eds.Resource]*workspace.Assignment{}
	resources := func(side []workspace.Assignment) (out []*eds.Resource) {
		for i := range side {
			known[side[i].Resource], out = &side[i], append(out, side[i].Resource)
		}
		return out
	}
	pairs := diff.Match(resources(before), resources(after))
	changes := make([]Change, len(pairs))
	for i, pair := range pairs {
		o.Progress(float64(i) / float64(len(pairs)))
		var err error
		if changes[i], err = comparePair(o, pair, known); err != nil {
			return nil, fmt.Errorf("%s: %w", changes[i].Name, err)
		}
	}
	return changes, nil
}

// comparePair compares two versions of one assignment and simulates both for each client.
func comparePair(o Options, pair diff.Pair, known map[*eds.Resource]*workspace.Assignment) (Change, error) {
	source.AlignClusters(pair.Old, pair.New)
	lendCluster(pair, o.Profile)
	v := viewsOf(pair)
	a := Change{Result: diff.Compare(v.sent)}
	a.Notes = slices.Concat(a.Notes, v.notes, unclearHealth(pair, a.Result))
	before, after := o.Simulation(known[pair.Old]), o.Simulation(known[pair.New])
	if slices.Contains(o.Profile.Validation.Clients, diag.Envoy) {
		if err := a.Surroundings(v.routed, after); err != nil {
			return a, err
		}
	}
	shifted, err := routediff.AggregateChanges(pair, o.Profile.Validation.Clients, before, after)
	if err != nil {
		return a, err
	}
	if a.Changes = append(a.Changes, shifted...); a.Same() {
		return a, nil
	}
	kept := false // by Envoy, whose rules about updates then say nothing
	for _, client := range o.Profile.Validation.Clients {
		if err := a.Impact(v.routed, client, before, after); err != nil {
			return a, err
		}
		if client == diag.Envoy && len(a.Traffic) > 0 && a.Traffic[0].Kept {
			kept = true
			if t := &a.Traffic[0]; storesDrops(pair, after) {
				t.Notes = append(t.Notes, "Envoy stores drop_overloads before it rejects the update, and applies them the next time the endpoints change")
			}
		}
	}
	if pair.Old != nil && pair.New != nil && !kept && (pair.Old.Shows() & pair.New.Shows()).Has(eds.ShowsPolicy) {
		a.Findings = updateFindings(v.sent, known[pair.Old].Validation, known[pair.New].Validation)
	}
	return a, nil
}

// storesDrops tells whether an update that Envoy refuses changes what it drops: endpoints are looked at after the drops,
// which reach the workers with the next change of the hosts (eds.cc, update).
func storesDrops(pair diff.Pair, after *simulate.Options) bool {
	was, now := pair.Old.Assignment.GetPolicy().GetDropOverloads(), pair.New.Assignment.GetPolicy().GetDropOverloads()
	if pair.New.Source == eds.FromCDS || slices.EqualFunc(was, now, func(a, b *endpointv3.ClusterLoadAssignment_Policy_DropOverload) bool { return proto.Equal(a, b) }) {
		return false
	}
	rule := lint.Lookup(after.Check(pair.New)[diag.Envoy].Rule)
	return rule != nil && (slices.Contains(rule.Stages[diag.Envoy], "12-host") || slices.Contains(rule.Stages[diag.Envoy], "13-cluster"))
}

// lendCluster gives a side without a cluster that of the other side: a bootstrap compared with an EDS file, or a running
// Envoy with a management server. Both are balanced alike then, and only the change moves traffic.
func lendCluster(pair diff.Pair, p workspace.Profile) {
	switch {
	case pair.Old == nil || pair.New == nil:
	case pair.Old.Cluster == nil && pair.New.Cluster != nil:
		workspace.AttachCluster(pair.Old, pair.New, p)
	case pair.New.Cluster == nil && pair.Old.Cluster != nil:
		workspace.AttachCluster(pair.New, pair.Old, p)
	}
}

// updateFindings are what the rules about updates report, with the severities that the profile gives them.
func updateFindings(pair diff.Pair, before, after validate.Options) []diag.Finding {
	var out []diag.Finding
	for _, p := range lint.UpdateProblems(validate.Context(pair.Old, before), validate.Context(pair.New, after)) {
		severity := lint.Lookup(p.Rule).Severity
		if level, ok := after.RuleLevels[p.Rule]; ok {
			severity = level
		}
		if severity != diag.Off {
			out = append(out, diag.Finding{Rule: p.Rule, Severity: severity, Path: p.Path, Message: p.Message})
		}
	}
	return out
}
