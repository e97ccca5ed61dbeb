package route

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// OtherSubsets is the code of the note that names the routes which a cluster's result leaves out.
const OtherSubsets = "other-subsets"

// UncheckedSubsets is the code of the notes that requests may select other subsets than the known routes do.
const UncheckedSubsets = "subsets-unchecked"

// ClusterSimulator is simulate.FromResource for certain requests.
type ClusterSimulator func(*eds.Resource, diag.Client, *simulate.Options) (*simulate.Result, error)

// Follow returns the simulator for one of the arrivals, or for its counterpart if it comes from other input.
func (all Arrivals) Follow(arrival Arrival) ClusterSimulator {
	followed := all.counterpart(arrival)
	notes := all.notesOn(followed)
	return func(r *eds.Resource, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
		result, err := followed.Simulate(r, client, o)
		if err == nil && result.Subset != nil {
			result.AddNotes(notes...)
		}
		return result, err
	}
}

// Simulate is the ClusterSimulator for these requests.
func (a Arrival) Simulate(r *eds.Resource, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	if len(a) == 0 {
		return simulate.FromResource(r, client, o)
	}

	split := &simulate.Split{Name: a.Route(), SubsetsOf: r}
	for _, subset := range a[0].Subsets {
		split.Targets = append(split.Targets, simulate.Target{Share: subset.Share, MetadataMatch: subset.Match})
	}
	return simulate.FromSplit(split, client, o)
}

// notesOn returns what the result of an arrival assumes and leaves out.
func (all Arrivals) notesOn(followed Arrival) (notes diag.Notes) {
	if len(followed) > 0 {
		notes = append(notes, followed[0].notes...)
	}
	if names := all.routesBeside(followed); len(names) > 0 {
		notes = append(notes, noteLeftOut(names))
	}
	return append(notes, all.unchecked...)
}

// routesBeside names the routes of the other arrivals. It leaves out mirrors, which have no result under any flag.
func (all Arrivals) routesBeside(followed Arrival) (names []string) {
	key := followed.key()
	for _, other := range all.List {
		if other.key() == key {
			continue
		}
		for _, s := range other {
			if s.kind != mirrored {
				names = append(names, s.Name)
			}
		}
	}
	return grouping.Distinct(names)
}

func noteLeftOut(routes []string) diag.Note {
	names := phrase.List(routes, phrase.Few)
	note := diag.Notef(OtherSubsets, "route %s selects other subsets and is left out", names)
	if len(routes) > 1 {
		note = diag.Notef(OtherSubsets, "routes %s select other subsets and are left out", names)
	}
	note.Needs = diag.NeedsAllRoutes
	return note
}

// NoteFilterChooses says that a result does not cover the subsets which a filter chooses in some clusters.
func NoteFilterChooses(clusters string) diag.Note {
	note := diag.Notef(UncheckedSubsets, "a filter may choose subsets of %s, and those are not checked", clusters)
	note.Needs = diag.NeedsMetadata
	return note
}

func noteUnknownRoutes() diag.Note {
	note := diag.Notef(UncheckedSubsets, "other routes may lead to the cluster, and their subsets are not checked")
	note.Needs = diag.NeedsMetadata
	return note
}
