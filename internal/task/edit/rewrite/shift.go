package rewrite

import (
	"errors"
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Shift is a request to give some endpoints a share of the traffic.
type Shift struct {
	Selector selector.Selector
	Share    float64
	Settings Settings
	// The other fields are filled in as the verb runs.
	Outcomes    []Traffic
	Drained     bool     // the selected endpoints get the share only once they are undrained
	Unfollowed  []string // the routes that select subsets, if the share is that of requests which select none
	HasFraction bool     // a runtime_fraction divides the requests among subsets
}

// Traffic is the share that a shift gives its endpoints, for one client and cluster.
type Traffic struct {
	solver.Outcome
	// Mode names the locality mode if the cluster is unknown and the effect depends on it. There is then one Traffic for each.
	Mode Mode
}

// Mode says whether a cluster is taken to use locality weights. It is empty if the input shows that.
type Mode string

// The values of Traffic.Mode.
const (
	DefaultMode  Mode = "locality weights ignored"
	WeightedMode Mode = "locality-weighted"
	bothModes    Mode = "locality-weighted or not"
)

func sameMove(a, b solver.Move) bool {
	return a.Of == b.Of && !differ(a.Before, b.Before) && !differ(a.After, b.After) && !differ(a.Busy, b.Busy)
}

func differ(a, b float64) bool { return math.Abs(a-b) > 1e-9 }

// ShiftVerb returns the edit for s. The share must hold for every selected client and for every cluster that uses
// the assignment. If the cluster is unknown, it must hold with and without locality weighting.
func (f *File) ShiftVerb(s *Shift) author.Verb {
	linked := f.assignments(f.File.File)
	return author.Reweigh(func(cla *endpointv3.ClusterLoadAssignment) (*endpointv3.ClusterLoadAssignment, error) {
		simulators, modes := s.simulators(usersOf(cla, linked), f.Profile.Validation.Clients)
		if len(simulators) == 0 {
			return nil, &solver.UnreachableError{Reason: "the cluster takes its endpoints from EDS and does not use this assignment"}
		}

		shifted, outcomes, err := s.solve(cla, simulators)
		if unreachable, ok := errors.AsType[*solver.UnreachableError](err); ok && unreachable.Rejected != nil {
			unreachable.Reason += ": " + obstacle.Describe(unreachable.Rejected)
			return nil, err
		}
		if err != nil {
			return nil, s.explainModes(err, cla, simulators, modes)
		}

		s.record(outcomes, modes)
		return shifted, nil
	})
}

// simulators returns one for each cluster and client, or two if the locality mode is unknown. modes has the Traffic.Mode of each.
func (s *Shift) simulators(users []*workspace.Assignment, clients []diag.Client) (all []solver.Simulator, modes []Mode) {
	for _, a := range users {
		for _, client := range clients {
			options := s.Settings(a)
			arrivals := route.ArrivalsAt(a.Resource, client, options)
			s.Unfollowed = append(s.Unfollowed, arrivals.Unfollowed...)
			s.HasFraction = s.HasFraction || arrivals.List[0].HasFraction()

			run := arrivals.Follow(arrivals.List[0])
			all = append(all, simulatorFor(run, a.Resource, client, options))
			if !simulate.LocalityModeUnknown(a.Resource, client, options) {
				modes = append(modes, "")
				continue
			}

			all = append(all, simulatorFor(run, a.Resource, client, options.WithLocalityWeights()))
			modes = append(modes, DefaultMode, WeightedMode)
		}
	}
	return all, modes
}

// record adds to Outcomes. Two locality modes with the same result become one entry.
func (s *Shift) record(outcomes []solver.Outcome, modes []Mode) {
	for i := range outcomes {
		outcome := Traffic{outcomes[i], modes[i]}
		if modes[i] == WeightedMode && sameMove(outcome.Moves[0], outcomes[i-1].Moves[0]) {
			outcome.Mode = bothModes
			s.Outcomes = s.Outcomes[:len(s.Outcomes)-1]
		}
		s.Outcomes = append(s.Outcomes, outcome)
	}
}

// solve is solver.Solve, except that a selection which is drained gets the weights for the time after undrain. Otherwise the
// weights would have to be set while it is back in service, with whatever share it had before.
func (s *Shift) solve(cla *endpointv3.ClusterLoadAssignment, simulators []solver.Simulator) (*endpointv3.ClusterLoadAssignment, []solver.Outcome, error) {
	refs, err := s.Selector.Select(cla)
	if err != nil {
		return nil, nil, err
	}
	at := func(in *endpointv3.ClusterLoadAssignment, r selector.Ref) *endpointv3.LbEndpoint {
		return in.Endpoints[r.Group].LbEndpoints[r.Index]
	}
	draining := grouping.Where(refs, func(r selector.Ref) bool { return at(cla, r).GetHealthStatus() == corev3.HealthStatus_DRAINING })
	if len(draining) == 0 || !grouping.Every(refs, func(r selector.Ref) bool { return isDown(at(cla, r)) }) {
		return solver.Solve(cla, s.Selector, s.Share, simulators...)
	}
	s.Drained = true
	undrained := shallow.WithEndpoints(cla)
	for _, r := range draining {
		at(undrained, r).HealthStatus = corev3.HealthStatus_UNKNOWN
	}
	shifted, outcomes, err := solver.Solve(undrained, selectorOf(s.Selector.String()+" after undrain", undrained, refs), s.Share, simulators...)
	if err != nil {
		return nil, nil, err
	}
	shifted = shallow.WithEndpoints(shifted) // the outcomes refer to it
	for _, r := range draining {
		at(shifted, r).HealthStatus = corev3.HealthStatus_DRAINING
	}
	return shifted, outcomes, nil
}

// explainModes returns a better error if the share could be met were the locality mode known.
func (s *Shift) explainModes(err error, cla *endpointv3.ClusterLoadAssignment, simulators []solver.Simulator, modes []Mode) error {
	if _, ok := errors.AsType[*solver.UnreachableError](err); !ok || !slices.Contains(modes, WeightedMode) {
		return err
	}
	solveWithout := func(mode Mode) error {
		var rest []solver.Simulator
		for i, run := range simulators {
			if modes[i] != mode {
				rest = append(rest, run)
			}
		}
		_, _, err := s.solve(cla, rest)
		return err
	}
	reason := "no weights give this share both with and without locality weighting, unless they change the proportions among the other endpoints"
	switch flat, weighted := solveWithout(WeightedMode), solveWithout(DefaultMode); {
	case flat != nil && weighted != nil:
		return flat
	case flat != nil:
		reason = "if the cluster ignores locality weights: " + flat.Error()
	case weighted != nil:
		reason = "if the cluster uses locality weights: " + weighted.Error()
	}
	return &solver.UnreachableError{Reason: reason, DependsOnMode: true}
}

func simulatorFor(run route.ClusterSimulator, r *eds.Resource, client diag.Client, options *simulate.Options) solver.Simulator {
	return func(cla *endpointv3.ClusterLoadAssignment) (*simulate.Result, error) {
		return run(withAssignment(r, cla), client, options)
	}
}

func withAssignment(r *eds.Resource, cla *endpointv3.ClusterLoadAssignment) *eds.Resource {
	trial := *r
	trial.Assignment = cla
	if r.APIVersion == envoyapi.V3 {
		trial.Original = cla
	}
	return &trial
}
