package monitor

import (
	"cmp"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// roundingError is the largest difference between two shares that count as equal.
const roundingError = 1e-9

// Move says how much traffic a new version sends elsewhere.
type Move struct {
	Moved   float64 // the largest fraction of the requests of any cluster
	MovedIn string  // that cluster, if less moves in another
	// MovedIfWeighted is set if the cluster is unknown, and the fraction would differ with locality weights.
	MovedIfWeighted *float64
}

func movedTraffic(before, after *version) float64 {
	if before.traffic == nil || after.traffic == nil {
		return 0
	}
	return diff.MovedTraffic(before.traffic, after.traffic)
}

// largestMove compares two versions of an assignment under each cluster that uses it.
func (w *Watcher) largestMove(name string, before, after *version) Move {
	clusterName := func(v *version) string { return v.resource.ClusterName() }
	var moves []Move
	for _, p := range pairing.By(w.usesOf(name, before), w.usesOf(name, after), clusterName) {
		if p.Old != nil && p.New != nil {
			moves = append(moves, Move{Moved: movedTraffic(p.Old, p.New), MovedIn: clusterName(p.New)})
		}
	}
	if len(moves) == 0 || after.cluster() == nil && len(moves) == 1 {
		return Move{Moved: movedTraffic(before, after), MovedIfWeighted: w.Checker.movedIfWeighted(before, after)}
	}
	return largestOf(moves)
}

func largestOf(moves []Move) Move {
	byShare := func(a, b Move) int { return cmp.Compare(a.Moved, b.Moved) }
	largest, smallest := slices.MaxFunc(moves, byShare), slices.MinFunc(moves, byShare)
	if largest.Moved-smallest.Moved <= roundingError {
		return Move{Moved: largest.Moved}
	}
	return largest
}

// changeOfTwins describes what a CDS response does to the clusters that share an assignment, by the one in which most traffic
// moves. It returns nil if the assignment is not shared, or keeps none of its clusters.
func (w *Watcher) changeOfTwins(name string, before clusterSet) (largest *Change) {
	held, users := w.states[name].accepted, w.usersOf(name)
	if len(users) < 2 && len(before.users[name]) < 2 {
		return nil
	}

	var moves []Move
	for _, now := range users {
		if before.serviceOf(now.GetName()) != name {
			continue
		}

		change := &Change{}
		if was := before.byName[now.GetName()].message; !proto.Equal(was, now) {
			change = w.Checker.compareClusters(w.Checker.simulateUnder(was, held), w.Checker.simulateUnder(now, held))
		}
		moves = append(moves, Move{Moved: change.Moved, MovedIn: now.GetName()})
		if largest == nil || len(largest.Changes) == 0 || change.Moved > largest.Moved {
			largest = change
		}
	}

	if largest != nil {
		largest.Move = largestOf(moves)
	}
	return largest
}

// compareClusters describes the step between versions that differ only in their cluster.
func (c *Checker) compareClusters(before, after *version) *Change {
	if before == after {
		return &Change{}
	}
	change := compare(before, after, c.Options)
	change.Moved = movedTraffic(before, after)
	return change
}

func (c *Checker) movedIfWeighted(before, after *version) *float64 {
	isUnknown := func(v *version) bool { return simulate.LocalityModeUnknown(v.resource, c.Client, nil) }
	if !isUnknown(before) && !isUnknown(after) {
		return nil
	}

	weighted := func(v *version) *version {
		return c.simulateWith(v.resource, c.simulationOptions().WithLocalityWeights())
	}
	moved := movedTraffic(weighted(before), weighted(after))
	if math.Abs(moved-movedTraffic(before, after)) <= roundingError {
		return nil
	}
	return &moved
}
