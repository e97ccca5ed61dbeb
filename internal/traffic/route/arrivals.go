package route

import (
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Arrival is the routes that divide their requests to a cluster alike. Without routes, it stands for requests without metadata.
type Arrival []Selection

// Arrivals are the distinct ways in which requests select the subsets of a cluster.
type Arrivals struct {
	// List is never empty. The cluster's result follows its first entry.
	List []Arrival
	// FirstIsArbitrary is set if that entry does not stand for the cluster any more than the others do.
	FirstIsArbitrary bool
	// Unfollowed names the routes that select subsets, if the result ignores them because other requests may select none.
	Unfollowed []string
	// HaveRoutes is set if the cluster has subsets, and a known route says which of them its requests select.
	HaveRoutes bool

	unchecked     diag.Notes // about the subsets that no known route selects
	leftToFilters bool       // requests without metadata would fail, but each passes a filter that may set it
}

// ArrivalsAt finds the requests to a cluster in o.Clusters, if that is a deployment. o may be nil.
func ArrivalsAt(r *eds.Resource, client diag.Client, o *simulate.Options) Arrivals {
	all := selectionsFor(r, client, o)
	if all.users == nil {
		return Arrivals{List: []Arrival{nil}}
	}

	routes := withoutShadowed(all.Routes)
	hasFallback := !r.IsAggregate() && !lacksFallback(r) // see selectionsFor
	arrivals := all.arrivalsOf(routes, hasFallback)
	arrivals.HaveRoutes = len(routes) > 0

	senders := slices.Concat(routes, all.allMirrors())
	followsRoutes := len(arrivals.List[0]) > 0
	switch {
	case slices.ContainsFunc(senders, Selection.FilterMayChooseSubset):
		arrivals.unchecked = diag.Notes{NoteFilterChooses("the cluster")}
		arrivals.leftToFilters = !hasFallback && filtersSeeAllUnlabelled(senders)
	case followsRoutes && !all.IsComplete && !all.HasAllRoutes():
		arrivals.unchecked = diag.Notes{noteUnknownRoutes()}
	}
	return arrivals
}

func filtersSeeAllUnlabelled(senders []Selection) bool {
	unlabelled := slices.DeleteFunc(slices.Clone(senders), func(s Selection) bool { return s.unlabelledShare() == 0 })
	return Selections{Routes: unlabelled}.FilterChoosesAll()
}

// ShareLeftToFilters returns the share of an arrival's requests that have a subset only if a filter chooses one.
func (all Arrivals) ShareLeftToFilters(arrival Arrival) float64 {
	if !all.leftToFilters {
		return 0
	}
	if followed := all.counterpart(arrival); len(followed) > 0 {
		return followed[0].unlabelledShare()
	}
	return 1
}

// ShareWithoutSubset returns the part of a split's requests to a cluster that lack the metadata without which they fail. They may
// reach it through an aggregate cluster, or else that is "".
func ShareWithoutSubset(split *simulate.Split, r *eds.Resource, aggregate string) float64 {
	var all, unlabelled float64
	for _, t := range split.Targets {
		if t.Cluster != r.ClusterName() && t.Cluster != aggregate {
			continue
		}
		all += t.Share
		if len(t.MetadataMatch) == 0 {
			unlabelled += t.Share
		}
	}
	if unlabelled == 0 || !lacksFallback(r) {
		return 0
	}
	return unlabelled / all
}

// arrivalsOf groups the reachable routes. Unknown requests are assumed to lack metadata only if a fallback would serve them.
//
// The first arrival is the one whose shares are shown. It is the requests without metadata if any may arrive, or else the default
// route. Without a default route, it is the first route, unless the cluster has a fallback.
func (all Selections) arrivalsOf(routes []Selection, hasFallback bool) Arrivals {
	arriving := all.arriving(routes)
	withMirrors := slices.Concat(arriving, all.mirrors())
	othersMayFallBack := !all.IsComplete && hasFallback
	if len(routes) == 0 || othersMayFallBack || slices.ContainsFunc(routes, lacksMatch) {
		return Arrivals{List: withoutMetadataFirst(withMirrors), Unfollowed: namesOfMatching(routes)}
	}

	if followed, found := defaultRoute(routes); found {
		if wide := all.withFractions(followed); !wide.isIdle() {
			followed = wide
		}
		return Arrivals{List: distinct(slices.Insert(withMirrors, 0, followed))}
	}
	if !hasFallback && len(arriving) > 0 {
		return Arrivals{List: distinct(withMirrors), FirstIsArbitrary: true}
	}
	return Arrivals{List: withoutMetadataFirst(withMirrors)}
}

// DependsOnFilter reports whether the result of a cluster would fail all requests only because it lacks a filter's metadata.
func DependsOnFilter(d *deployment.Deployment, r *eds.Resource) bool {
	if !r.HasSubsets() || !lacksFallback(r) {
		return false
	}

	routes := SelectedIn(d, r, &simulate.Options{}).Routes
	alwaysFails := func(s Selection) bool { return lacksMatch(s) && !s.FilterMayChooseSubset() }
	return slices.ContainsFunc(routes, Selection.FilterMayChooseSubset) && !slices.ContainsFunc(routes, alwaysFails)
}

// arriving returns how the cluster gets the requests of some routes, and leaves out those of which it gets none.
func (all Selections) arriving(routes []Selection) []Selection {
	return slices.DeleteFunc(grouping.Map(routes, all.withFractions), Selection.isIdle)
}

// selectionsFor is empty if routes have no say in the subset, or the input does not show which hosts are in it.
func selectionsFor(r *eds.Resource, client diag.Client, o *simulate.Options) Selections {
	if client != diag.Envoy || o == nil || o.MetadataMatch != nil {
		return Selections{}
	}

	d, _ := o.Clusters.(*deployment.Deployment)
	if r.IsAggregate() && hasMemberWithoutFallback(d, r) || showsSubsets(r) {
		return SelectedIn(d, r, o)
	}
	return Selections{}
}

func showsSubsets(r *eds.Resource) bool {
	return r.HasSubsets() && !r.IsAggregate() && r.Shows().Has(eds.ShowsPolicy)
}

// hasMemberWithoutFallback reports whether requests to an aggregate cluster may fail only because they lack metadata. d may be nil.
func hasMemberWithoutFallback(d *deployment.Deployment, aggregate *eds.Resource) bool {
	return slices.ContainsFunc(policy.AggregateMembers(aggregate.Cluster.Message), func(name string) bool {
		member := d.Assignment(name)
		return showsSubsets(member) && lacksFallback(member)
	})
}

// defaultRoute returns the route that matches every request of the first virtual host, or else the first route if all are alike.
func defaultRoute(routes []Selection) (_ Selection, found bool) {
	everything := newRequestSet(&routev3.Route{Match: &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: "/"}}})

	var first *routev3.VirtualHost
	for _, s := range routes {
		first = cmp.Or(first, s.host)
		if s.host == nil || s.host != first {
			continue
		}
		if newRequestSet(s.route()).hides(everything) {
			return s, true
		}
	}
	return routes[0], len(distinct(routes)) == 1
}

// lacksFallback reports whether a cluster with subsets fails every request without metadata.
func lacksFallback(r *eds.Resource) bool {
	balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
	subset := balancing.Find("subset").Subset
	return subset != nil && subset.Fallback == string(lbenvoy.NoFallback)
}

func distinct(selections []Selection) []Arrival {
	return grouping.Map(grouping.By(selections, Selection.key), func(alike []Selection) Arrival { return alike })
}

func withoutMetadataFirst(selections []Selection) []Arrival {
	return append([]Arrival{nil}, distinct(matching(selections))...)
}

func matching(selections []Selection) []Selection {
	return slices.DeleteFunc(slices.Clone(selections), lacksMatch)
}

func namesOfMatching(selections []Selection) []string {
	return grouping.Map(matching(selections), Selection.label)
}

// withoutShadowed leaves out the routes that an earlier one among them hides. To compare the routes of every cluster with
// their whole virtual host would take quadratic time, so that is left to Arrival.Reachable.
func withoutShadowed(routes []Selection) []Selection {
	isShadowed := map[*routev3.Route]bool{}
	for _, ofHost := range grouping.By(routes, func(s Selection) *routev3.VirtualHost { return s.host }) {
		own := grouping.Distinct(grouping.Map(ofHost, Selection.route)) // several listeners may share the host
		for _, shadow := range Shadowed(own) {
			isShadowed[own[shadow.Index]] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(routes), func(s Selection) bool { return isShadowed[s.route()] })
}

// Reachable returns the arrival from the first of its routes that nothing in the virtual host hides. found is false if all
// of them are hidden.
func (a Arrival) Reachable() (_ Arrival, found bool) {
	for i, s := range a {
		if !s.isShadowed() {
			return a[i:], true
		}
	}
	return nil, len(a) == 0
}

// Route names the first route. It is empty for requests without metadata.
func (a Arrival) Route() string {
	if len(a) == 0 {
		return ""
	}
	return a[0].label()
}

// HasFraction reports whether a runtime_fraction takes part in dividing the requests.
func (a Arrival) HasFraction() bool { return len(a) > 0 && a[0].kind == withFraction }

func (a Arrival) key() string {
	if len(a) == 0 {
		return ""
	}
	return a[0].key()
}

// Join adds the arrivals that only another proxy has.
func (all Arrivals) Join(other Arrivals) Arrivals {
	groups := grouping.By(slices.Concat(all.List, other.List), Arrival.key)
	all.List = grouping.Map(groups, func(alike []Arrival) Arrival { return slices.Concat(alike...) })
	all.FirstIsArbitrary = all.FirstIsArbitrary || other.FirstIsArbitrary
	return all
}

// counterpart returns the arrival that corresponds to one of another proxy, or of another version of the input: that of the
// same route, or else the same division, or else the first.
func (all Arrivals) counterpart(other Arrival) Arrival {
	if len(other) == 0 {
		return all.List[0]
	}

	wanted := other[0]
	isSameRoute := func(s Selection) bool {
		return s.Name == wanted.Name && (s.kind == mirrored) == (wanted.kind == mirrored)
	}
	isSame := func(s Selection) bool { return s.dividesLike(wanted) && isSameRoute(s) } // names need not be unique
	for _, matches := range []func(Selection) bool{isSame, isSameRoute, wanted.dividesLike} {
		for _, own := range all.List {
			if i := slices.IndexFunc(own, matches); i >= 0 {
				return own[i:]
			}
		}
	}
	return all.List[0]
}
