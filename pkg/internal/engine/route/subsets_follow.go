package route

import (
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// OtherSubsets is the code of the note that names the routes which a cluster's result leaves out.
const OtherSubsets = "other-subsets"

// SimulateCluster is simulate.FromResource for the requests that really arrive: if every route to the cluster selects subsets,
// the result follows them. It finds the routes in o.Clusters, if that is a deployment. o may be nil.
func SimulateCluster(r *eds.Resource, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	selections := selectionsFor(r, client, o)
	if !selections.AlwaysSelect() {
		return simulate.FromResource(r, client, o)
	}

	followed, others := selections.choose()
	result, err := followed.simulate(r, o)
	if err != nil {
		return nil, err
	}
	if len(others) > 0 && result.Subset != nil {
		result.AddNotes(noteLeftOut(others))
	}
	return result, nil
}

// Unfollowed names the routes that select subsets, if SimulateCluster ignores them because other requests may select none.
func Unfollowed(r *eds.Resource, client diag.Client, o *simulate.Options) []string {
	selections := selectionsFor(r, client, o)
	if selections.AlwaysSelect() {
		return nil
	}
	return grouping.Map(slices.DeleteFunc(selections.Routes, lacksMatch), func(s Selection) string { return s.Name })
}

// selectionsFor is empty if routes have no say in the subset, or the input does not show which hosts are in it.
func selectionsFor(r *eds.Resource, client diag.Client, o *simulate.Options) Selections {
	if client != diag.Envoy || o == nil || o.MetadataMatch != nil {
		return Selections{}
	}
	if !r.HasSubsets() || r.IsAggregate() || !r.Shows().Has(eds.ShowsPolicy) {
		return Selections{}
	}

	d, _ := o.Clusters.(*deployment.Deployment)
	return SelectedSubsets(d, r.Cluster.Message.GetName(), o)
}

// choose returns the route that stands for all, and those that differ from it. followed is nil if the routes differ, and none is
// the default.
func (all Selections) choose() (followed *Selection, others []Selection) {
	at := all.defaultRoute()
	followed = &all.Routes[max(at, 0)]
	others = slices.DeleteFunc(slices.Clone(all.Routes), followed.dividesLike)
	if at < 0 && len(others) > 0 {
		return nil, all.Routes
	}
	return followed, others
}

// defaultRoute returns the position of the route that matches every request of the first virtual host, or -1.
func (all Selections) defaultRoute() int {
	everything := newRequestSet(&routev3.Route{Match: &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: "/"}}})

	var first *routev3.VirtualHost
	for i, s := range all.Routes {
		first = cmp.Or(first, s.host)
		if s.host == nil || s.host != first {
			continue
		}
		if requests := newRequestSet(s.host.GetRoutes()[s.index]); !requests.partial && requests.contains(everything) {
			return i
		}
	}
	return -1
}

func (s *Selection) dividesLike(other Selection) bool {
	for _, subset := range s.Subsets {
		i := slices.IndexFunc(other.Subsets, subset.hasSameMatch)
		if i < 0 || differs(subset.Share, other.Subsets[i].Share) {
			return false
		}
	}
	return true
}

// simulate returns the result of a cluster for the route's requests, or for those without metadata if s is nil.
func (s *Selection) simulate(r *eds.Resource, o *simulate.Options) (*simulate.Result, error) {
	if s == nil {
		return simulate.FromResource(r, diag.Envoy, o)
	}

	split := &simulate.Split{Name: s.Name, SubsetsOf: r}
	for _, subset := range s.Subsets {
		split.Targets = append(split.Targets, simulate.Target{Share: subset.Share, MetadataMatch: subset.Match})
	}
	return simulate.FromSplit(split, diag.Envoy, o)
}

func noteLeftOut(routes []Selection) diag.Note {
	names := phrase.List(grouping.Map(routes, func(s Selection) string { return s.Name }), phrase.Few)
	note := diag.Notef(OtherSubsets, "route %s selects other subsets and is left out", names)
	if len(routes) > 1 {
		note = diag.Notef(OtherSubsets, "routes %s select other subsets and are left out", names)
	}
	note.Needs = diag.NeedsAllRoutes
	return note
}
