package rewrite

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Shift is a request to give some endpoints a share of the traffic.
type Shift struct {
	Selector selector.Selector
	Share    float64
	// Options returns the settings with which an assignment is simulated.
	Options func(*workspace.Assignment) *simulate.Options
	// Outcomes is filled in as the verb runs.
	Outcomes []ShiftOutcome
}

// ShiftVerb returns the edit for s. The share must hold for every selected client and for every cluster that uses
// the assignment.
func (f *File) ShiftVerb(s *Shift) author.Verb {
	linked := f.ws.Parse(f.Name, f.Data, f.Named)
	workspace.Link([]*workspace.File{linked})
	users := map[string][]*eds.Resource{}
	for _, r := range linked.Used() {
		name := r.Assignment.GetClusterName()
		users[name] = append(users[name], r)
	}
	return author.Reweigh(func(cla *endpointv3.ClusterLoadAssignment) (*endpointv3.ClusterLoadAssignment, error) {
		var simulators []simulator
		for _, r := range users[cla.GetClusterName()] {
			if !proto.Equal(r.Assignment, cla) {
				continue
			}
			options := s.Options(&workspace.Assignment{Resource: r, Validation: f.Profile.Validation, Deployment: linked.Deployments.Of(r)})
			for _, client := range f.Profile.Validation.Clients {
				simulators = append(simulators, simulatorFor(r, client, options))
			}
		}
		if len(simulators) == 0 {
			return nil, &UnreachableError{Reason: "the cluster takes its endpoints from EDS and does not use this assignment"}
		}
		shifted, outcomes, err := solveShift(cla, s.Selector, s.Share, simulators...)
		s.Outcomes = append(s.Outcomes, outcomes...)
		return shifted, err
	})
}

func simulatorFor(r *eds.Resource, client diag.Client, options *simulate.Options) simulator {
	return func(cla *endpointv3.ClusterLoadAssignment) (*simulate.Result, error) {
		trial := *r
		trial.Assignment = cla
		if r.APIVersion == eds.V3 {
			trial.Original = cla
		}
		return simulate.FromResource(&trial, client, options)
	}
}
