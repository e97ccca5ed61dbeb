package plan

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// This file carries the pairs of one version of a project over to the next.

// Record is the plan of an earlier version.
type Record struct {
	items        []*item
	environments []environment
	pairs
}

func (x *index) record(all pairs) *Record { return &Record{x.items, x.environments, all} }

// itemID is equal for the versions of an item that has not moved.
type itemID struct {
	identity
	path, home, reading string
}

func idOf(i *item) itemID {
	id := itemID{identity: identity{i.kind, i.name}, path: i.at.Path, reading: i.root.reading}
	if i.home != nil && i.kind != hostsKind {
		id.home = i.home.at.Path
	}
	return id
}

// history is a Record in terms of the present items.
type history struct {
	earlier    *Record         // nil if there is none
	successors map[*item]*item // of its items
	present    []*item

	links []link
	lost  losses
}

// losses is true for the partners that are all gone.
type losses map[want]bool

// want stands for the partners of an item that have one kind and name.
type want struct {
	from *item
	identity
}

func wantOf(from, partner *item) want { return want{from, identity{partner.kind, partner.name}} }

// follow finds the present version of each recorded item, and marks the items that are new. A moved one is the nearest added item
// of the same name that is not only for others. r may be nil.
func (r *Record) follow(x *index) *history {
	past := &history{earlier: r, successors: map[*item]*item{}, present: x.items, lost: losses{}}
	if r == nil {
		return past
	}

	present, added := map[itemID]*item{}, map[identity][]*item{}
	existed := grouping.Set(r.items, idOf)
	for _, i := range x.items {
		present[idOf(i)] = i
		if i.isNew = !existed[idOf(i)]; i.isNew {
			added[identity{i.kind, i.name}] = append(added[identity{i.kind, i.name}], i)
		}
	}

	var moved []*item
	for _, old := range r.items {
		past.successors[old] = present[idOf(old)]
		if candidates := added[identity{old.kind, old.name}]; past.successors[old] == nil && len(candidates) > 0 {
			past.successors[old] = nearestTo(old, candidates)
			moved = append(moved, old)
		}
	}
	if len(moved) > 0 {
		past.keepAskers(moved, added, x.pairAll(&history{}, false).askers())
	}
	for _, successor := range past.successors {
		if successor != nil {
			successor.isNew = false
		}
	}

	past.keepLinks(r, past.successors)
	past.findLosses(r, past.successors)
	return past
}

// nearestTo returns the candidate that is nearest to an item of the earlier version, or nil if there is none.
func nearestTo(old *item, candidates []*item) *item {
	inOldRoot := func(i *item) Place { return Place{Root: old.at.Root, Path: i.at.Path} }
	return cmp.Or(Nearest(old.at.Place, candidates, inOldRoot)...)
}

// keepAskers chooses the successors of some moved items again, without the candidates that only others ask for. Listeners come
// first and hosts last, so that the successors of an item's askers are settled before its own.
func (past *history) keepAskers(moved []*item, added map[identity][]*item, askers map[*item][]*item) {
	earlierAskers := past.earlier.askers()
	slices.SortStableFunc(moved, func(a, b *item) int { return cmp.Compare(a.kind, b.kind) })
	for _, old := range moved {
		remaining := grouping.Set(earlierAskers[old], func(asker *item) *item { return past.successors[asker] })
		if delete(remaining, nil); len(remaining) == 0 || !old.isServed() {
			continue
		}

		mayBeSuccessor := func(candidate *item) bool {
			return len(askers[candidate]) == 0 || slices.ContainsFunc(askers[candidate], func(asker *item) bool { return remaining[asker] })
		}
		past.successors[old] = nearestTo(old, grouping.Where(added[identity{old.kind, old.name}], mayBeSuccessor))
	}
}

// askers returns, for each item, those that ask for its name and get it. A last resort does not count.
func (all pairs) askers() map[*item][]*item {
	askers := map[*item][]*item{}
	for _, r := range all.edges() {
		if r.origin < deployment.LastResort {
			askers[r.answer] = append(askers[r.answer], r.asker)
		}
	}
	return askers
}

// edges returns each listener with its routes, the routes with their clusters, and each cluster with its hosts.
func (all pairs) edges() []pair {
	edges := grouping.Map(all.requests, func(r request) pair { return pair{r.listener, r.routes, r.Origin} })
	for _, l := range all.links {
		edges = append(edges, pair{l.routes, l.cluster, l.evidence.Origin})
	}
	for _, u := range all.uses {
		if u.hosts != nil {
			edges = append(edges, pair{u.cluster, u.hosts, u.Origin})
		}
	}
	return edges
}

func (past *history) keepLinks(r *Record, successors map[*item]*item) {
	for _, l := range r.links {
		routes, cluster, hosts := successors[l.routes], successors[l.cluster], successors[l.hosts]
		stillFit := routes != nil && cluster != nil && hosts != nil && cluster.service == hosts.name
		if stillFit && slices.Contains(routes.clusters(), cluster.name) {
			past.links = append(past.links, link{routes: routes, use: use{cluster: cluster, hosts: hosts}})
		}
	}
}

// findLosses compares the partners that each item had with those that remain. A last resort that remains does not count, because it
// may belong to another environment.
func (past *history) findLosses(r *Record, successors map[*item]*item) {
	remains := map[want]bool{}
	add := func(from, partner *item, origin deployment.Origin) {
		if successors[from] == nil || partner == nil {
			return
		}
		w := wantOf(successors[from], partner)
		remains[w] = remains[w] || successors[partner] != nil && origin < deployment.LastResort
		past.lost[w] = (past.lost[w] || successors[partner] == nil) && !remains[w]
	}

	for _, old := range r.items { // a proxy that has everything itself is not planned
		add(old.loader, old, deployment.Reference)
	}
	for _, u := range r.uses {
		add(u.cluster, u.hosts, u.Origin)
		if u.Origin < deployment.LastResort {
			add(u.hosts, u.cluster, u.Origin)
		}
	}
	for _, request := range r.requests {
		if request.Origin == deployment.Nearest || request.Origin == deployment.Declared { // a missing file has a finding of its own
			add(request.listener, request.routes, request.Origin)
		}
	}
	for _, l := range r.links {
		if l.evidence.Origin < deployment.LastResort {
			add(l.routes, l.cluster, l.evidence.Origin)
		}
	}
}

// areHiddenBy reports whether either of two items has lost its partners, so that the other must be another environment's.
func (lost losses) areHiddenBy(a, b *item) bool { return lost[wantOf(a, b)] || lost[wantOf(b, a)] }
