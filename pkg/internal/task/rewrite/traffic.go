package rewrite

import (
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Settings returns the options with which an assignment is simulated.
type Settings func(*workspace.Assignment) *simulate.Options

// Traffic is the effect of an edit on one assignment, for one client and cluster.
type Traffic struct {
	Moves  []Move
	Result *simulate.Result // after the edit
	// Mode names the locality mode if the cluster is unknown and the effect depends on it. There is then one Traffic for each.
	Mode string
}

// The values of Traffic.Mode.
const (
	DefaultMode  = "locality weights ignored"
	WeightedMode = "locality-weighted"
	bothModes    = "locality-weighted or not"
)

// Move is a share of all requests before and after an edit.
type Move struct {
	Of            string // a locality, an endpoint or a selector
	Alike         int    // further endpoints with the same shares
	Before, After float64
}

// assignments links a version of the file and returns its assignments, once for each cluster that uses them.
func (f *File) assignments(version *eds.File) []*workspace.Assignment {
	linked := &workspace.File{File: new(*version)}
	workspace.Link([]*workspace.File{linked})
	var all []*workspace.Assignment
	for _, r := range linked.Used() {
		if r.Kind() == eds.KindAssignment && r.File == f.Name {
			all = append(all, &workspace.Assignment{Resource: r, Validation: f.Profile.Validation, Deployment: linked.Deployments.Of(r)})
		}
	}
	return all
}

// Traffic simulates the assignments that an edit changed, and returns those in which it moves traffic.
func (f *File) Traffic(e *author.Edited, settings Settings) ([]Traffic, error) {
	changed := map[string]bool{}
	for _, c := range e.Changes {
		changed[c.Name] = true
	}
	before, after := f.assignments(f.File.File), f.assignments(e.File)
	var all []Traffic
	for i := range min(len(before), len(after)) {
		if !changed[before[i].Name] {
			continue
		}
		for _, client := range f.Profile.Validation.Clients {
			traffic, err := trafficBetween([2]*workspace.Assignment{before[i], after[i]}, client, settings)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", before[i].Name, err)
			}
			all = append(all, traffic...)
		}
	}
	return all, nil
}

// trafficBetween compares two versions of an assignment in each locality mode that matters. It is empty if nothing moves.
func trafficBetween(versions [2]*workspace.Assignment, client diag.Client, settings Settings) ([]Traffic, error) {
	results, err := simulateBoth(versions, client, settings)
	if err != nil {
		return nil, err
	}
	t := Traffic{Moves: movesBetween(results), Result: results[1]}
	if !t.Result.Accepted() {
		return []Traffic{t}, nil
	}
	unknown := func(a *workspace.Assignment) bool {
		return simulate.LocalityModeUnknown(a.Resource, client, settings(a))
	}
	if slices.ContainsFunc(versions[:], unknown) {
		weighted, err := simulateBoth(versions, client, func(a *workspace.Assignment) *simulate.Options {
			return settings(a).WithLocalityWeights()
		})
		if err != nil {
			return nil, err
		}
		if moves := movesBetween(weighted); !slices.EqualFunc(moves, t.Moves, sameMove) {
			t.Mode = DefaultMode
			return []Traffic{t, {Moves: moves, Result: weighted[1], Mode: WeightedMode}}, nil
		}
	}
	if len(t.Moves) == 0 {
		return nil, nil
	}
	return []Traffic{t}, nil
}

func simulateBoth(versions [2]*workspace.Assignment, client diag.Client, settings Settings) (results [2]*simulate.Result, err error) {
	for i, a := range versions {
		results[i], err = simulate.FromResource(a.Resource, client, settings(a))
		if err != nil {
			break
		}
	}
	return results, err
}

func sameMove(a, b Move) bool {
	return a.Of == b.Of && a.Alike == b.Alike && !differ(a.Before, b.Before) && !differ(a.After, b.After)
}

// tally sums shares before and after an edit by name, and keeps the order of the names.
type tally struct {
	names  []string
	shares map[string][2]float64
}

func (t *tally) add(name string, side int, share float64) {
	shares, seen := t.shares[name]
	if !seen {
		t.names = append(t.names, name)
	}
	shares[side] += share
	t.shares[name] = shares
}

func differ(a, b float64) bool { return math.Abs(a-b) > 1e-9 }

// movesBetween lists the localities whose share changes, the endpoints that do not simply follow their locality, and the
// requests that reach no endpoint.
func movesBetween(results [2]*simulate.Result) []Move {
	localities, endpoints := tally{shares: map[string][2]float64{}}, tally{shares: map[string][2]float64{}}
	localityOf := map[string]string{}
	unserved := [2]float64{1, 1}
	for side, r := range results {
		for _, e := range r.Endpoints {
			localityOf[e.Address] = e.Locality.String()
			localities.add(e.Locality.String(), side, e.Share)
			endpoints.add(e.Address, side, e.Share)
			unserved[side] -= e.Share
		}
	}
	var moves []Move
	for _, name := range localities.names {
		if s := localities.shares[name]; differ(s[0], s[1]) && len(localities.names) > 1 {
			moves = append(moves, Move{Of: "locality " + name, Before: s[0], After: s[1]})
		}
	}
	uneven := map[string]bool{} // by locality
	for _, address := range endpoints.names {
		s, total := endpoints.shares[address], localities.shares[localityOf[address]]
		uneven[localityOf[address]] = uneven[localityOf[address]] || differ(s[0]*total[1], s[1]*total[0])
	}
	first, alike := len(moves), map[[2]string]int{} // index in moves, by the shares as they are printed
	for _, address := range endpoints.names {
		s := endpoints.shares[address]
		if !differ(s[0], s[1]) || !uneven[localityOf[address]] {
			continue
		}
		printed := [2]string{phrase.Percent(s[0]), phrase.Percent(s[1])}
		if i, ok := alike[printed]; ok {
			moves[i].Alike++
			continue
		}
		alike[printed], moves = len(moves), append(moves, Move{Of: address, Before: s[0], After: s[1]})
	}
	slices.SortStableFunc(moves[first:], func(a, b Move) int {
		return int(math.Round(1e9 * (math.Abs(b.After-b.Before) - math.Abs(a.After-a.Before)))) // the largest first
	})
	if differ(unserved[0], unserved[1]) {
		rounded := func(share float64) float64 { return math.Abs(math.Round(share*1e9) / 1e9) }
		moves = slices.Insert(moves, 0, Move{Of: "dropped or failed requests", Before: rounded(unserved[0]), After: rounded(unserved[1])})
	}
	return moves
}
