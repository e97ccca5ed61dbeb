package impact

import (
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// compareAssignments matches the assignments of two sides and compares each pair. An assignment without a cluster is given
// that of its counterpart.
func compareAssignments(before, after []workspace.Assignment, o Options) ([]Result, error) {
	known := map[*eds.Resource]*workspace.Assignment{}
	resources := func(side []workspace.Assignment) (out []*eds.Resource) {
		for i := range side {
			known[side[i].Resource], out = &side[i], append(out, side[i].Resource)
		}
		return out
	}
	pairs := diff.Match(resources(before), resources(after))
	results := make([]Result, len(pairs))
	for i, pair := range pairs {
		o.Progress(float64(i) / float64(len(pairs)))
		var err error
		if results[i], err = comparePair(o, pair, known); err != nil {
			return nil, fmt.Errorf("%s: %w", results[i].Name, err)
		}
	}
	return results, nil
}

// comparePair compares two versions of one assignment and simulates both for each client.
func comparePair(o Options, pair diff.Pair, known map[*eds.Resource]*workspace.Assignment) (Result, error) {
	source.AlignClusters(pair.Old, pair.New)
	lendCluster(pair, o.Profile)
	v := viewsOf(pair)
	a := Result{Result: diff.Compare(v.sent)}
	a.Notes = slices.Concat(a.Notes, v.notes, unclearHealth(pair, a.Result))
	before, after := o.Simulation(known[pair.Old]), o.Simulation(known[pair.New])
	if slices.Contains(o.Profile.Validation.Clients, diag.Envoy) {
		if err := a.Surroundings(v.routed, after); err != nil {
			return a, err
		}
	}
	shifted, err := aggregateChanges(pair, o.Profile.Validation.Clients, before, after)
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

// aggregateChanges reports an aggregate cluster whose members get other shares, which a change in a member can cause.
func aggregateChanges(p diff.Pair, clients []diag.Client, before, after *simulate.Options) ([]diff.Change, error) {
	if !isAggregate(p.Old) || !isAggregate(p.New) || before.Clusters == nil || after.Clusters == nil { // a lent cluster has no members
		return nil, nil
	}
	for _, client := range clients {
		was, oldErr := simulate.FromResource(p.Old, client, before)
		now, err := simulate.FromResource(p.New, client, after)
		if err := errors.Join(oldErr, err); err != nil {
			return nil, err
		}
		known := was.Accepted() && now.Accepted() && was.Untraced+now.Untraced == 0
		if known && len(diff.Between(client, was, now).Clusters) > 0 {
			return []diff.Change{{Kind: diff.Cluster, Field: "shares of its members"}}, nil
		}
	}
	return nil, nil
}

func isAggregate(r *eds.Resource) bool {
	return r != nil && r.Cluster != nil && eds.ClusterType(r.Cluster.Message) == eds.TypeAggregate
}
