package workspace

import (
	"cmp"
	"sync"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file finds the errors outside the selection that keep Envoy from using an assignment in it.

// user is a cluster that asks for a selected assignment, in a file that is not reported.
type user struct {
	cluster   string
	bootstrap *eds.Bootstrap // may be nil
	rejection *diag.Finding  // of the cluster or its response, or nil
}

// addUser records the cluster of an assignment, with its validation and the faults of its response.
func (s *selection) addUser(r *eds.Resource, judged *validate.Resource, faults []validate.Fault) {
	u := user{cluster: r.NamedBy.ClusterName(), bootstrap: r.NamedBy.Bootstrap}
	if verdict := obstacle.Verdicts(judged)[diag.Envoy]; verdict.Kind == diag.Rejected {
		u.rejection = verdict.Cause
	} else if len(faults) > 0 && faults[0].Early {
		u.rejection = faults[0].Cause
	}
	s.users[definitionOf(r)] = append(s.users[definitionOf(r)], u)
}

// selection returns nil if the inputs have no neighbours.
func (inv *Inventory) selection() *selection {
	for _, f := range inv.Files {
		if f.selection != nil {
			return f.selection
		}
	}
	return nil
}

// NeighbourRejections returns a function that finds, for an assignment, the first error for which Envoy rejects a cluster or
// bootstrap that uses it from outside the inputs. If name is that of a cluster, the assignment's other clusters do not count.
func (inv *Inventory) NeighbourRejections(name string, asDocumented bool) func(*eds.Resource) *diag.Finding {
	s := inv.selection()
	if s == nil {
		return func(*eds.Resource) *diag.Finding { return nil }
	}

	ofBootstrap := map[*eds.Bootstrap]*diag.Finding{}
	return func(r *eds.Resource) (first *diag.Finding) {
		for _, u := range s.users[definitionOf(r)] {
			if name != "" && name != r.Name && name != u.cluster {
				continue
			}
			if _, isKnown := ofBootstrap[u.bootstrap]; !isKnown {
				ofBootstrap[u.bootstrap] = s.rejectionOf(u.bootstrap, asDocumented)
			}
			first = cmp.Or(first, u.rejection, ofBootstrap[u.bootstrap])
		}
		return first
	}
}

// rejectionOf is BootstrapRejections for the bootstrap of a neighbour. Both s and b may be nil.
func (s *selection) rejectionOf(b *eds.Bootstrap, asDocumented bool) *diag.Finding {
	if s == nil || s.bootstraps[b] == nil || s.bootstraps[b].Unevaluated() {
		return nil
	}

	f := new(*s.bootstraps[b])
	f.Profile.Validation = f.simulationOptions()
	f.Profile.Validation.AsDocumented = f.Profile.Validation.AsDocumented || asDocumented
	f.report = sync.OnceValue(f.validate)
	return f.forRouting().RejectionOf(b)
}
