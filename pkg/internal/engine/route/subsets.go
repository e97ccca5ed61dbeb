package route

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Subset is the requests of a route that reach a cluster with the same metadata.
type Subset struct {
	Match map[string]any // under envoy.lb; empty if the route gives none
	Share float64        // of the route's requests to the cluster
}

// SubsetName returns a name such as "version=v2". It is empty for requests without metadata.
func SubsetName(match map[string]any) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(match)) {
		pairs = append(pairs, fmt.Sprint(key, "=", match[key]))
	}
	return strings.Join(pairs, ",")
}

// Selection is how one route or TCP proxy divides its requests to a cluster.
type Selection struct {
	*Flow
	Subsets []Subset // in the route's order
}

// Selections are those of all routes to a cluster.
type Selections struct {
	Routes []Selection // that send it requests
	// Matches has the metadata of every route, even with a weight of 0.
	Matches []map[string]any
	// IsComplete is set if no request can have other metadata, through a filter or a route that the input lacks.
	IsComplete bool
}

// SelectedSubsets finds the subsets of a cluster that Envoy's routes select. It reads only the routes to that cluster, so it
// can be called for every cluster of a large deployment. d may be nil.
func SelectedSubsets(d *deployment.Deployment, cluster string, o *simulate.Options) Selections {
	if d == nil {
		return Selections{}
	}
	users := d.UsersOf(cluster)

	type origin struct {
		chain *deployment.Chain
		route *routev3.Route
	}
	byRoute := grouping.By(sendersOf(users, cluster), func(s deployment.Sender) origin { return origin{s.Chain, s.Route} })

	all := Selections{IsComplete: !slices.ContainsFunc(users, (*deployment.Deployment).MayLackSenders)}
	runtime := Runtime(users[0].Bootstrap, o)
	for _, senders := range byRoute {
		all.Matches = append(all.Matches, grouping.Map(senders, matchOf)...)

		selection := Selection{flowOf(senders[0]), divideBySubset(senders, runtime)}
		if len(selection.Subsets) > 0 {
			all.Routes = append(all.Routes, selection)
			all.IsComplete = all.IsComplete && !selection.FilterMayChooseSubset()
		}
	}
	return all
}

// sendersOf leaves out a route configuration on its own if a listener in another file uses it.
func sendersOf(users []*deployment.Deployment, cluster string) (senders []deployment.Sender) {
	hasListener := map[*routev3.Route]bool{}
	for _, d := range users {
		for _, s := range d.Senders(cluster) {
			senders = append(senders, s)
			hasListener[s.Route] = hasListener[s.Route] || s.Chain.Listener != nil
		}
	}
	return slices.DeleteFunc(senders, func(s deployment.Sender) bool { return s.Chain.Listener == nil && hasListener[s.Route] })
}

// AlwaysSelect reports whether all routes to the cluster are known, and each of them selects a subset.
func (all Selections) AlwaysSelect() bool {
	return all.IsComplete && len(all.Routes) > 0 && !slices.ContainsFunc(all.Routes, lacksMatch)
}

func lacksMatch(s Selection) bool { return len(s.Subsets) == 1 && len(s.Subsets[0].Match) == 0 }

// Equal reports whether the routes of two proxies divide their requests alike.
func (all Selections) Equal(other Selections) bool {
	return all.IsComplete == other.IsComplete && slices.EqualFunc(all.Routes, other.Routes, func(a, b Selection) bool { return a.dividesLike(b) })
}

// divideBySubset adds up the weights of one route by their metadata, and leaves out those of 0.
func divideBySubset(senders []deployment.Sender, runtime map[string]*structpb.Value) (subsets []Subset) {
	total := 0.0
	for _, sender := range senders {
		weight := float64(weightOf(sender, runtime))
		if weight == 0 {
			continue
		}

		total += weight
		subset := Subset{matchOf(sender), weight}
		if i := slices.IndexFunc(subsets, subset.hasSameMatch); i >= 0 {
			subsets[i].Share += weight
		} else {
			subsets = append(subsets, subset)
		}
	}

	for i := range subsets {
		subsets[i].Share /= total
	}
	return subsets
}

func (s Subset) hasSameMatch(other Subset) bool { return reflect.DeepEqual(s.Match, other.Match) }

func flowOf(s deployment.Sender) *Flow {
	c := &chain{Chain: s.Chain}
	if s.Route == nil {
		return &Flow{Name: c.Name, chain: c}
	}
	return c.routeFlow(s.Host, s.Index)
}

func matchOf(s deployment.Sender) map[string]any {
	if s.Route == nil {
		return SubsetCriteria(s.Chain.TCP.GetMetadataMatch(), s.WeightedTCP.GetMetadataMatch())
	}
	return SubsetCriteria(s.Route.GetRoute().GetMetadataMatch(), s.Weighted.GetMetadataMatch())
}

func weightOf(s deployment.Sender, runtime map[string]*structpb.Value) uint64 {
	switch {
	case s.Weighted != nil:
		weight, _ := runtimeWeight(s.Route.GetRoute().GetWeightedClusters(), s.Weighted, runtime)
		return weight
	case s.WeightedTCP != nil:
		return uint64(s.WeightedTCP.GetWeight())
	}
	return 1
}
