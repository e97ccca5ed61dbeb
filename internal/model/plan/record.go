package plan

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// This file carries the pairs of one version of a project over to the next.

// Record is the plan of an earlier version.
type Record struct {
	items []*item
	pairs
}

// itemID is equal for the versions of an item that has not moved.
type itemID struct {
	identity
	path, home string
}

func idOf(i *item) itemID {
	id := itemID{identity: identity{i.kind, i.name}, path: i.at.Path}
	if i.home != nil && i.kind != hostsKind {
		id.home = i.home.at.Path
	}
	return id
}

// history is a Record in terms of the present items.
type history struct {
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
// of the same name. r may be nil.
func (r *Record) follow(x *index) *history {
	past := &history{lost: losses{}}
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

	successors := map[*item]*item{}
	for _, old := range r.items {
		successors[old] = present[idOf(old)]
		if candidates := added[identity{old.kind, old.name}]; successors[old] == nil && len(candidates) > 0 {
			inOldRoot := func(i *item) Place { return Place{Root: old.at.Root, Path: i.at.Path} }
			successors[old] = Nearest(old.at.Place, candidates, inOldRoot)[0]
			successors[old].isNew = false
		}
	}

	past.keepLinks(r, successors)
	past.findLosses(r, successors)
	return past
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
