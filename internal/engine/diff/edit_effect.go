package diff

import (
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// EditEffect is what an edit does to the traffic of one assignment, for one client and cluster.
type EditEffect struct {
	Assignment string
	Cluster    string // empty if it is unknown or has the assignment's name
	Subset     string // set for the requests of routes that select one
	Traffic
}

// MergeEffects appends some effects. One that repeats a table adds only its notes, as for namesake clusters that differ in other settings.
func MergeEffects(all, more []EditEffect) []EditEffect {
	for _, effect := range more {
		if i := slices.IndexFunc(all, effect.hasTableOf); i >= 0 {
			all[i].AddNotes(effect.Notes...)
		} else {
			all = append(all, effect)
		}
	}
	return all
}

func (e *EditEffect) hasTableOf(other EditEffect) bool {
	if e.Assignment != other.Assignment || e.Cluster != other.Cluster || e.Subset != other.Subset {
		return false
	}
	shown := func(t *Traffic) []any {
		return []any{t.Client, t.NewVerdict, t.Policy, t.Unit, t.Dropped, t.Unavailable, t.Priorities, t.Localities, t.Endpoints, t.Others, t.KeysMoved}
	}
	return reflect.DeepEqual(grouping.Map(e.Modes(), shown), grouping.Map(other.Modes(), shown))
}
