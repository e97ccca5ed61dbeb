package solver

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Simulator computes the traffic of an assignment under a fixed client and cluster.
type Simulator func(*endpointv3.ClusterLoadAssignment) (*simulate.Result, error)

// Outcome is what the new weights do in one simulation.
type Outcome struct {
	Moves  []Move
	Result *simulate.Result // after the edit
}

// Move is a share of all requests before and after an edit.
type Move struct {
	Of            string // a selector
	Before, After float64
	Busy          float64 // After, under load
}

// UnreachableError explains why no weights give the requested share.
type UnreachableError struct {
	Reason string
	Notes  []string         // what the simulation assumed
	Subset *simulate.Subset // of the simulated requests; may be nil
	// DependsOnMode is set if the share could be met, were it known whether the cluster uses locality weights.
	DependsOnMode bool
	// Rejected is the result of a client that does not accept the assignment as it is, or nil.
	Rejected *simulate.Result
}

func (e *UnreachableError) Error() string { return e.Reason }

// ParseShare reads a percentage such as "10%" and returns it as a fraction.
func ParseShare(text string) (float64, error) {
	if strings.HasPrefix(text, "+") {
		return 0, hint.Errorf("share %q must not have a plus sign; give the new share, not an increase", text)
	}

	percent, err := phrase.ParsePercent(text)
	if err != nil || !strings.HasSuffix(text, "%") {
		return 0, fmt.Errorf("share %q must be a percentage, such as 10%%", text)
	}
	return percent / 100, nil
}

// maxRounds ends the rounds of Solve if two simulators keep pulling the weights apart.
const maxRounds = 10

// Solve returns a copy of cla in which the selected endpoints get the target share of all requests under every
// simulator, and the outcome under each. There must be at least one simulator.
//
// Weights that only approximate the share may be the start for closer ones. So the solver runs on its own result until that
// stays, and a repeated shift has nothing left to change.
func Solve(cla *endpointv3.ClusterLoadAssignment, s selector.Selector, target float64, simulators ...Simulator) (*endpointv3.ClusterLoadAssignment, []Outcome, error) {
	refs, err := s.Select(cla) // only once, because it may match on weights
	if err != nil {
		return nil, nil, err
	}
	problems := make([]*problem, len(simulators))
	for i, run := range simulators {
		if problems[i], err = newShiftProblem(cla, refs, run); err != nil {
			return nil, nil, err
		}
		problems[i].target = target
	}

	shifted, outcomes, err := solveOnce(problems, s)
	if err != nil {
		return nil, nil, err
	}

	for range maxRounds {
		for i, p := range problems {
			problems[i] = p.startingFrom(shifted, outcomes[i].Result)
		}
		closer, after, err := solveOnce(problems, s)
		if closer == shifted || isUnreachable(err) {
			break
		}
		if err != nil {
			return nil, nil, err
		}

		for i := range after {
			after[i].Moves[0].Before = outcomes[i].Moves[0].Before
		}
		shifted, outcomes = closer, after
	}
	return shifted, outcomes, nil
}

// solveOnce is one round of Solve for the problems of all simulators. It returns their original if it finds no closer weights.
//
// Multiplying the weights of the selection by one factor keeps the proportions inside and outside it. The solver
// estimates that factor, rounds the weights and checks them by simulation, so it needs no knowledge of individual policies.
// The weights of the larger side stay if the share is then as exact; otherwise they change as little as possible. Locality
// weights change only if endpoint weights cannot give the share.
func solveOnce(problems []*problem, s selector.Selector) (*endpointv3.ClusterLoadAssignment, []Outcome, error) {
	shifted, outcomes, err := solveByPreference(problems, s)
	if !isUnreachable(err) || !slices.ContainsFunc(problems, (*problem).isZoneAware) {
		return shifted, outcomes, err
	}

	shifted, outcomes, zoneErr := solveByPreference(grouping.Map(problems, (*problem).withinZones), s)
	if isUnreachable(zoneErr) {
		return nil, nil, err
	}
	return shifted, outcomes, zoneErr
}

func isUnreachable(err error) bool {
	_, ok := errors.AsType[*UnreachableError](err)
	return ok
}

func (p *problem) isZoneAware() bool {
	return p.before.ZoneAware.Mode == "direct" || p.before.ZoneAware.Mode == "residual"
}

// withinZones returns a version of the problem in which zone-aware routing, if it applies, fixes the share of each zone.
func (p *problem) withinZones() *problem {
	zoned := *p
	zoned.byZone = p.isZoneAware()
	zoned.endpointWeights = nil
	return &zoned
}

// solveByPreference changes locality weights only if the share cannot be met without that.
func solveByPreference(problems []*problem, s selector.Selector) (*endpointv3.ClusterLoadAssignment, []Outcome, error) {
	for _, stricter := range keepingSplit(problems) {
		shifted, outcomes, err := solveAndCheck(stricter, s)
		if !isUnreachable(err) {
			return shifted, outcomes, err
		}
	}
	return solveAndCheck(problems, s)
}

// keepingSplit returns the versions of the problems in which weighted localities keep their shares, in order of preference.
// Under a simulator that ignores locality weights, the share comes first from all other hosts, and then from the same locality.
func keepingSplit(problems []*problem) [][]*problem {
	isWeighted := func(p *problem) bool { return p.byLocality }
	if !slices.ContainsFunc(problems, isWeighted) {
		return nil
	}

	var whereWeighted, everywhere []*problem
	for _, p := range problems {
		stricter := new(*p)
		stricter.keepsSplit = true
		everywhere = append(everywhere, stricter)
		if p.byLocality {
			whereWeighted = append(whereWeighted, stricter)
		} else {
			whereWeighted = append(whereWeighted, p)
		}
	}

	if grouping.Every(problems, isWeighted) {
		return [][]*problem{everywhere}
	}
	return [][]*problem{whereWeighted, everywhere}
}

// solveAndCheck returns weights that every problem accepts, with the outcome for each.
func solveAndCheck(problems []*problem, s selector.Selector) (*endpointv3.ClusterLoadAssignment, []Outcome, error) {
	found, err := solveAll(problems)
	if err != nil {
		return nil, nil, err
	}

	var outcomes []Outcome
	for _, p := range problems {
		t := found
		if found.problem != p {
			if t, err = p.evaluate(found.assignment); err != nil {
				return nil, nil, err
			}
		}
		if !p.accepts(t) {
			return nil, nil, p.unreachable("the weights for %s do not work for %s, where the share would be %s",
				describe(found.result), describe(p.before), phrase.Percent(t.share))
		}
		move := Move{Of: s.String(), Before: p.share(p.before), After: t.share, Busy: p.sum(t.result, (*simulate.Endpoint).ShareUnderLoad)}
		outcomes = append(outcomes, Outcome{Moves: []Move{move}, Result: t.result})
	}
	return found.assignment, outcomes, nil
}

// solveAll chooses the endpoint weights for a simulator that ignores locality weights, if there is one. The locality
// weights are then still free to meet the target under a simulator that uses them.
func solveAll(problems []*problem) (*trial, error) {
	var flat, weighted *problem
	for _, p := range problems {
		if p.byLocality {
			weighted = cmp.Or(weighted, p)
		} else {
			flat = cmp.Or(flat, p)
		}
	}

	found, err := cmp.Or(flat, weighted).solve()
	if err != nil || flat == nil || weighted == nil {
		return found, err
	}
	if weighted.keepsSplit {
		return found, nil
	}

	weighted.endpointWeights = found.assignment
	both, err := weighted.solve()
	if isUnreachable(err) {
		return found, nil // solveAndCheck says what these weights do under the other simulator
	}
	return both, err
}

func newShiftProblem(cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref, run Simulator) (_ *problem, err error) {
	p := &problem{original: cla, selected: map[selector.Ref]bool{}, simulate: run}
	for _, r := range refs {
		p.selected[r] = true
	}

	p.before, err = run(cla)
	if err != nil {
		return nil, err
	}
	p.byLocality, err = p.usesLocalityWeights()
	return p, err
}

// startingFrom returns the problem for other weights, whose result is known. They do not change whether the simulator uses
// locality weights, which takes another simulation to find out.
func (p *problem) startingFrom(cla *endpointv3.ClusterLoadAssignment, result *simulate.Result) *problem {
	return &problem{original: cla, before: result, selected: p.selected, target: p.target, simulate: p.simulate, byLocality: p.byLocality}
}

func describe(r *simulate.Result) string {
	if r.Cluster == nil {
		return r.Client
	}
	return fmt.Sprintf("%s with cluster %q", r.Client, r.Cluster.Name)
}
