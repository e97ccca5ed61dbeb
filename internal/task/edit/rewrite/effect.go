package rewrite

import (
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// Effect is what an edit does to the traffic of one assignment, for one client and cluster.
type Effect struct {
	Assignment string
	Cluster    string // empty if it is unknown or has the assignment's name
	Subset     string // set for the requests of routes that select one
	diff.Traffic
}

// mergeEffects keeps only the notes of an effect that repeats a table, as for namesake clusters that differ in other settings.
func mergeEffects(effects []Effect) (merged []Effect) {
	type heading struct{ assignment, cluster, subset string }
	positions := map[heading][]int{}
	for _, effect := range effects {
		key := heading{effect.Assignment, effect.Cluster, effect.Subset}
		earlier := positions[key]
		if i := slices.IndexFunc(earlier, func(at int) bool { return effect.hasTableOf(&merged[at]) }); i >= 0 {
			merged[earlier[i]].AddNotes(effect.Notes...)
			continue
		}

		positions[key] = append(earlier, len(merged))
		merged = append(merged, effect)
	}
	return merged
}

func (e *Effect) hasTableOf(other *Effect) bool {
	shown := func(t *diff.Traffic) []any {
		return []any{t.Client, t.NewVerdict, t.Policy, t.Unit, t.Dropped, t.Unavailable, t.Priorities, t.Localities, t.Endpoints, t.Others, t.KeysMoved}
	}
	return reflect.DeepEqual(grouping.Map(e.Modes(), shown), grouping.Map(other.Modes(), shown))
}
