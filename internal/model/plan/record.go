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
	// lostHosts has the clusters whose assignments are all gone.
	lostHosts map[*item]bool
	// lostClusters has the routes and the assignments whose clusters of one name are all gone.
	lostClusters map[target]bool
}

// target is the name of a cluster, as some routes or an assignment see it.
type target struct {
	from    *item
	cluster string
}

// follow finds the present version of each recorded item, and marks the items that are new. A moved one is the nearest added item
// of the same name. r may be nil.
func (r *Record) follow(x *index) *history {
	past := &history{lostHosts: map[*item]bool{}, lostClusters: map[target]bool{}}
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
	past.findLostHosts(r, successors)
	past.findLostClusters(r, successors)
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

func (past *history) findLostHosts(r *Record, successors map[*item]*item) {
	uses := slices.Clone(r.uses)
	for _, old := range r.items { // a proxy that has everything itself is not planned
		if old.loader != nil {
			uses = append(uses, use{cluster: old.loader, hosts: old})
		}
	}
	for _, uses := range grouping.By(uses, func(u use) *item { return u.cluster }) {
		cluster := successors[uses[0].cluster]
		isGone := func(u use) bool { return u.hosts != nil && successors[u.hosts] == nil }
		remains := func(u use) bool { return successors[u.hosts] != nil && u.Origin < deployment.LastResort }
		if cluster != nil && cluster.service == uses[0].cluster.service {
			past.lostHosts[cluster] = slices.ContainsFunc(uses, isGone) && !slices.ContainsFunc(uses, remains)
		}
	}
}

func (past *history) findLostClusters(r *Record, successors map[*item]*item) {
	hasCluster := map[target]bool{}
	add := func(from, cluster *item, origin deployment.Origin) {
		t := target{successors[from], cluster.name}
		if t.from != nil && origin < deployment.LastResort {
			hasCluster[t] = hasCluster[t] || successors[cluster] != nil
		}
	}
	for _, l := range r.links {
		add(l.routes, l.cluster, l.evidence.Origin)
	}
	for _, u := range r.uses {
		add(u.hosts, u.cluster, u.Origin)
	}

	for t, remains := range hasCluster {
		past.lostClusters[t] = !remains
	}
}

// revealRemovals leaves an item without a partner if it has lost its own, and would take that of another environment.
func (past *history) revealRemovals(all *pairs) {
	isSubstitute := func(from, cluster *item, e deployment.Evidence) bool {
		return past.lostClusters[target{from, cluster.name}] && e.IsInferred() && !cluster.isNew
	}
	all.links = slices.DeleteFunc(all.links, func(l link) bool {
		return isSubstitute(l.routes, l.cluster, l.evidence) || isSubstitute(l.hosts, l.cluster, l.Evidence)
	})
	for i, u := range all.uses {
		if isSubstitute(u.hosts, u.cluster, u.Evidence) {
			all.uses[i] = use{cluster: u.cluster}
		}
	}

	reveal := func(u *use) {
		if past.lostHosts[u.cluster] && u.hosts != nil && u.IsInferred() && !u.hosts.isNew {
			*u = use{cluster: u.cluster}
		}
	}
	for i := range all.uses {
		reveal(&all.uses[i])
	}
	for i := range all.links {
		reveal(&all.links[i].use)
	}
}
