package scenario

import (
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Weighted is a part of a result's hosts to which a what-if gives a new weight.
type Weighted struct {
	Name         string // an address or a selector
	Endpoints    []int  // positions in Result.Endpoints
	Unedited     []int  // positions in ResultContext.Before, if there are edits
	MovesTraffic bool   // the shares would differ without the new weight
}

// weightChanges include SetAge, because slow start scales the weight of a young host.
var weightChanges = []simulate.ChangeKind{simulate.SetWeight, simulate.SetLocalityWeight, simulate.SetAge}

// examineWeights returns what the what-ifs of a result have weighted, and notes a weight that was meant for a locality.
func examineWeights(s *Subject, r, before *simulate.Result) (all []Weighted, err error) {
	for i, change := range s.Options.Changes {
		if !slices.Contains(weightChanges, change.Kind) {
			continue
		}

		w := weightedBy(change, r)
		if len(w.Endpoints) == 0 {
			continue
		}
		if s.Unedited != nil && before != nil {
			w.Unedited = weightedBy(change, before).Endpoints
		}
		noteRouteWeight(change, r)

		if w.MovesTraffic, err = movesTraffic(s, r, i); err != nil {
			return nil, err
		}
		if !w.MovesTraffic {
			noteLocalityWeight(change, r)
		}

		isPart := len(w.Endpoints) < len(r.Endpoints)
		isRepeated := slices.ContainsFunc(all, func(other Weighted) bool { return slices.Equal(other.Endpoints, w.Endpoints) })
		if isPart && !isRepeated {
			all = append(all, w)
		}
	}
	return all, nil
}

func weightedBy(change simulate.Change, r *simulate.Result) Weighted {
	selected := Weighted{Name: change.Selector.String()}
	groups := map[int]bool{}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; change.Selector.Match(r.Definition(e)) {
			selected.Endpoints = append(selected.Endpoints, i)
			groups[e.Group] = true
		}
	}
	if change.Kind != simulate.SetLocalityWeight {
		if len(selected.Endpoints) == 1 {
			selected.Name = r.Endpoints[selected.Endpoints[0]].Address
		}
		return selected
	}

	whole := Weighted{Name: "the locality of " + selected.Name}
	for i := range r.Endpoints {
		if groups[r.Endpoints[i].Group] {
			whole.Endpoints = append(whole.Endpoints, i)
		}
	}
	if len(whole.Endpoints) == len(selected.Endpoints) {
		return selected
	}
	return whole
}

// movesTraffic reports whether a result would have other shares without the what-if at a position.
func movesTraffic(s *Subject, r *simulate.Result, position int) (bool, error) {
	options := sharesOnly(s.Options)
	options.Changes = slices.Delete(slices.Clone(options.Changes), position, position+1)
	without, err := s.Simulate(options)
	if err != nil {
		return false, err
	}
	return !without.SameShares(r), nil
}

// noteLocalityWeight adds a note if a what-if that moves nothing weights all hosts of a weighted locality.
func noteLocalityWeight(change simulate.Change, r *simulate.Result) {
	if change.Kind == simulate.SetWeight && hostload.MayMeanLocalityWeight(change.Selector, groupsOf(r)) {
		const text = "the new weight of each endpoint in %s moves no traffic; to change the locality's own weight, use --set-locality-weight"
		r.AddNotes(diag.Notef("locality-has-weight", text, change.Selector))
	}
}

// noteRouteWeight adds a note if a weight for the endpoints of a cluster may have been meant for its route.
func noteRouteWeight(change simulate.Change, r *simulate.Result) {
	selection := change.Selector.String()
	isCluster := strings.HasPrefix(selection, "cluster=") && !strings.Contains(selection, ",")
	isSplit := r.Route != nil && len(r.Clusters) > 1
	if change.Kind == simulate.SetWeight && isCluster && isSplit {
		const text = "--set-weight changes the weight of each endpoint; to change the cluster's share of the route, use --edit 'shift %s PERCENT'"
		r.AddNotes(diag.Notef("route-has-weight", text, selection))
	}
}

func groupsOf(r *simulate.Result) []*endpointv3.LocalityLbEndpoints {
	groups := make([]*endpointv3.LocalityLbEndpoints, len(r.Endpoints))
	for i := range r.Endpoints {
		groups[i], _ = r.Definition(&r.Endpoints[i])
	}
	return slices.Compact(groups)
}
