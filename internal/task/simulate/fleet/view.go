package fleet

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// View is the configuration that the callers in one locality have. Istio and Kuma send each zone its own priorities.
type View struct {
	Locality simulate.LocalityID
	Subjects []scenario.Subject
}

// FromViews matches the subjects of the views by name and returns one fleet for each name and client. The views are
// weighted by the callers if there are any, or else by the local cluster, or else equally.
func FromViews(views []View, callers []Caller) ([]scenario.Subject, error) {
	weights, notes, err := viewWeights(views, callers)
	if err != nil {
		return nil, err
	}

	type service struct {
		name       string
		client     diag.Client
		occurrence int // two clusters may share an assignment
	}
	byService := map[service]*fleet{}
	var fleets []*fleet
	for i, view := range views {
		seen := map[service]bool{}
		for _, s := range view.Subjects {
			key := service{name: s.Name, client: s.Client}
			for seen[key] {
				key.occurrence++
			}
			seen[key] = true

			if byService[key] == nil {
				byService[key] = &fleet{ownInputs: true, notes: slices.Clone(notes)}
				fleets = append(fleets, byService[key])
			}
			f := byService[key]
			f.members = append(f.members, member{Caller{view.Locality, weights[i]}, s})
		}
	}

	out := make([]scenario.Subject, len(fleets))
	for i, f := range fleets {
		if len(f.members) < len(views) {
			f.notes.Add(diag.Note{Code: "callers-differ", Text: fmt.Sprintf("found in only %d of the %d callers' inputs; the other callers are assumed to send it no requests", len(f.members), len(views))})
		}
		out[i] = f.subject()
	}
	return out, nil
}

func viewWeights(views []View, callers []Caller) (weights []float64, notes diag.Notes, err error) {
	if len(callers) > 0 {
		weights, err = matchWeights(views, callers)
		return weights, nil, err
	}
	if first := views[0].Subjects; len(first) > 0 {
		if local := localCallers(first[0]); len(local) > 0 {
			if weights, err = matchWeights(views, local); err != nil {
				return nil, nil, fmt.Errorf("the inputs do not match the local cluster: %w", err)
			}
			return weights, diag.Notes{equallyBusy()}, nil
		}
	}
	return slices.Repeat([]float64{1}, len(views)), diag.Notes{{Code: "equal-callers", Needs: diag.NeedsCallers, Text: "each input is assumed to send the same number of requests"}}, nil
}

// matchWeights gives each view the weight of its locality. Views of the same locality share it.
func matchWeights(views []View, callers []Caller) ([]float64, error) {
	count, byLocality := map[simulate.LocalityID]int{}, map[simulate.LocalityID]float64{}
	for _, view := range views {
		count[view.Locality]++
	}
	for _, c := range callers {
		if count[c.Locality] == 0 {
			return nil, fmt.Errorf("the callers in %s have no input", phrase.Place(c.Locality))
		}
		byLocality[c.Locality] += c.Weight
	}
	weights := make([]float64, len(views))
	for i, view := range views {
		if byLocality[view.Locality] == 0 {
			return nil, fmt.Errorf("the callers in %s have no weight", phrase.Place(view.Locality))
		}
		weights[i] = byLocality[view.Locality] / float64(count[view.Locality])
	}
	return weights, nil
}
