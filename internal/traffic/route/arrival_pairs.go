package route

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// FlowID identifies a route or TCP proxy within one version of the input.
type FlowID struct {
	file, name string
	index      int // names need not be unique
}

// ID is the same however the flow was found.
func (f *Flow) ID() FlowID { return FlowID{f.chain.Parts[0].File, f.Name, f.index} }

// Without leaves out the file if it is the given one, so that the ID is the same in equal files.
func (id FlowID) Without(file string) FlowID {
	if id.file == file {
		id.file = ""
	}
	return id
}

// IDs also has those of the rivals with which the flow was widened, unless they take other requests too.
func (f *Flow) IDs() []FlowID {
	ids := []FlowID{f.ID()}
	routes := f.host.GetRoutes()
	for _, rival := range f.rivals {
		if covers(conditions(routes[f.index]), conditions(routes[rival])) {
			ids = append(ids, f.chain.routeFlow(f.host, rival).ID())
		}
	}
	return ids
}

// ArrivalPair is the same requests to a cluster in two versions of the input.
type ArrivalPair struct{ Before, After Arrival }

// PairWith returns the distinct ways in which routes and mirrors send requests to the cluster, each with the way in which
// the old routes sent them. A new route is paired with an old one that selects alike, or else with the first.
// It leaves out the routes in skip, but not their mirrors.
func (all Selections) PairWith(old Selections, skip map[FlowID]bool) []ArrivalPair {
	isSkipped := func(s Selection) bool { return skip[s.ID()] }
	current := slices.Concat(slices.DeleteFunc(all.arriving(withoutShadowed(all.Routes)), isSkipped), all.allMirrors())
	if len(current) == 0 {
		return nil
	}

	former := slices.Concat(old.arriving(withoutShadowed(old.Routes)), old.allMirrors())
	earlier := map[requestKey][]Selection{} // several, if proxies share the cluster
	for _, s := range former {
		key := s.requests()
		earlier[key] = append(earlier[key], s)
	}
	before := func(s Selection) Selection {
		was := earlier[s.requests()]
		if len(was) == 0 {
			was = former
		}
		if len(was) == 0 {
			return s
		}
		return was[max(0, slices.IndexFunc(was, s.dividesLike))]
	}

	type likeness struct {
		before, after     string
		isTCP, isFiltered bool
	}
	groups := grouping.By(current, func(s Selection) likeness {
		return likeness{before(s).entryKey(), s.entryKey(), s.IsTCP(), s.FilterMayChooseSubset()}
	})
	return grouping.Map(groups, func(alike []Selection) ArrivalPair { return ArrivalPair{Arrival{before(alike[0])}, alike} })
}

// requestKey is equal for the versions of a route that take the same requests, wherever they stand in the virtual host.
type requestKey struct {
	chain, domains, match string
	isMirror              bool
}

func (s Selection) requests() requestKey {
	match, _ := proto.MarshalOptions{Deterministic: true}.Marshal(s.route().GetMatch()) // it was decoded, so it can be encoded
	return requestKey{s.chain.Name, strings.Join(s.host.GetDomains(), " "), string(match), s.kind == mirrored}
}
