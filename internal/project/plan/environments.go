package plan

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file pairs the files that the settings list.

// isListed reports whether an environment has an item, or the file that loads it. i may be nil.
func (i *item) isListed() bool { return i == nil || len(i.at.Listings)+len(i.root.Listings) > 0 }

// member is an item of an environment.
type member struct {
	*item
	layer int
	// isForeign is set if only a file of other environments loads it. It is then served to this one.
	isForeign bool
}

// environment is one that lists any item.
type environment struct {
	name     string
	members  []member
	deployed []*item // copies of the members that no later one replaces
}

// environmentsOf returns those of some items, in the order of their names.
func environmentsOf(items []*item) []environment {
	type reading struct{ environment, file string }
	readers := map[reading]*position{} // a listed file through which an environment gets another
	for _, i := range items {
		for _, l := range i.root.Listings {
			readers[reading{l.Environment, i.file}] = i.root
		}
	}

	members := map[string][]member{}
	for _, i := range items {
		layers := map[string]int{}
		for _, l := range i.root.Listings {
			layers[l.Environment] = max(layers[l.Environment], l.Layer)
		}
		for _, l := range i.at.Listings {
			own := reading{l.Environment, i.file}
			if len(i.root.Listings) > 0 {
				readers[own] = cmp.Or(readers[own], i.root)
			}
			if _, isMember := layers[l.Environment]; isMember || len(i.root.Listings) == 0 || readers[own] == i.root {
				layers[l.Environment] = max(layers[l.Environment], l.Layer)
			}
		}
		for name, layer := range layers {
			members[name] = append(members[name], member{i, layer, len(i.root.Listings) > 0 && !i.root.isListedIn(name)})
		}
	}
	return grouping.Map(slices.Sorted(maps.Keys(members)), func(name string) environment {
		return environment{name, members[name], deployed(withoutShadowed(members[name]))}
	})
}

// withoutShadowed leaves out the files that nothing loads, because a reference finds a file of that name in a later path.
func withoutShadowed(members []member) []member {
	type title struct {
		kind kind
		base string
	}
	loadedFrom := map[title]int{}
	for _, m := range members {
		if t := (title{m.kind, path.Base(m.file)}); m.file != m.rootName && !m.isForeign {
			loadedFrom[t] = max(loadedFrom[t], m.layer)
		}
	}

	isShadowed := map[string]bool{}
	for _, m := range members {
		if (m.isServed() || m.isForeign) && m.layer < loadedFrom[title{m.kind, path.Base(m.file)}] {
			isShadowed[m.file] = true
		}
	}
	return grouping.Where(members, func(m member) bool { return !isShadowed[m.rootName] && (!m.isForeign || !isShadowed[m.file]) })
}

// replaced returns the items that are deployed in none of their environments.
func (x *index) replaced() map[*item]bool {
	replaced := map[*item]bool{}
	for _, e := range x.environments {
		for _, m := range e.members {
			replaced[m.item] = true
		}
	}

	for _, e := range x.environments {
		for _, i := range e.deployed {
			delete(replaced, i.original)
		}
	}
	return replaced
}

func (x *index) pairEnvironments() pairs {
	all := pairs{replaced: x.replaced(), withoutHosts: map[*item]bool{}}
	for _, e := range x.environments {
		own := infer(e.deployed, terms{})
		all.addDeclared(own, e.name)
		for _, l := range own.links {
			if l.hosts == nil {
				all.withoutHosts[l.cluster.original] = true
			}
		}
	}
	return all
}

// deployed returns copies of the members that no later one replaces. They all have one position, so that nothing is inferred.
func deployed(members []member) []*item {
	together := newPosition(Place{IsArgument: true})
	copies := map[*item]*item{}
	copyOf := func(i *item) *item {
		c := new(*i)
		c.at = new(*together)
		c.at.namespace = i.at.namespace
		return c
	}

	hasBootstrap := map[int]bool{}
	latest := map[identity][]member{} // the served ones
	for _, m := range members {
		hasBootstrap[m.layer] = hasBootstrap[m.layer] || m.kind == proxyKind
		if id := (identity{m.kind, m.name}); m.isReplaceable() {
			latest[id] = append(slices.DeleteFunc(latest[id], func(other member) bool { return other.layer < m.layer }), m)
			latest[id] = slices.DeleteFunc(latest[id], func(other member) bool { return other.layer < latest[id][0].layer })
		}
	}

	var items []*item
	for _, m := range members {
		successors := grouping.Where(latest[identity{m.kind, m.name}], func(later member) bool {
			return later.layer > m.layer && (m.isReplaceable() || m.isInOwnFile() && !hasBootstrap[later.layer])
		})
		if len(successors) == 0 {
			copies[m.item] = copyOf(m.item)
			items = append(items, copies[m.item])
		}
		for _, later := range grouping.Where(successors, func(member) bool { return !m.isReplaceable() }) {
			standIn := copyOf(later.item)
			standIn.home, standIn.root, standIn.isLoaded, standIn.loader = m.home, m.root, m.isLoaded, m.loader
			items = append(items, standIn)
		}
	}

	for _, i := range items {
		i.home, i.loader = copies[i.home], copies[i.loader]
		i.isLoaded = i.isLoaded && (i.kind != hostsKind || i.loader != nil) // the successor of its cluster can take it
	}
	return items
}

// isReplaceable reports whether an item is served, also if it is an assignment whose cluster the user has given.
func (i *item) isReplaceable() bool {
	hasGivenCluster := i.kind == hostsKind && i.resource.Cluster != nil && i.resource.Cluster.FromFlag
	return i.isServed() || hasGivenCluster && i.file == i.rootName && i.resource.Shape != eds.ShapeBootstrap
}

// isInOwnFile reports whether a reference leads to an item, as opposed to its being a part of its bootstrap or cluster.
func (i *item) isInOwnFile() bool {
	if i.kind == hostsKind {
		return i.loader != nil && i.loader.file != i.file
	}
	return i.home != nil && i.home.file != i.file || i.isLoaded
}

// addDeclared adds the pairs of an environment, which are between the copies of deployed.
func (all *pairs) addDeclared(own pairs, environment string) {
	declared := deployment.Evidence{Origin: deployment.Declared, Environment: environment}
	original := func(u use) use {
		restored := use{cluster: u.cluster.original, Evidence: declared}
		if u.hosts != nil {
			restored.hosts = u.hosts.original
		}
		if u.hosts == nil || restored.hosts.loader == restored.cluster {
			restored.Evidence = deployment.Evidence{}
		}
		return restored
	}

	all.uses = append(all.uses, grouping.Map(own.uses, original)...)
	for _, r := range own.requests {
		all.requests = append(all.requests, request{r.listener.original, r.routes.original, declared})
	}
	for _, l := range own.links {
		all.links = append(all.links, link{l.routes.original, original(l.use), declared})
	}
}

// addUnlisted adds the inferred pairs that have an unlisted file, so that a new directory is not left unchecked. A replaced
// assignment keeps its cluster, but no routes.
func (all *pairs) addUnlisted(inferred pairs) {
	isListed := func(u use) bool { return u.cluster.isListed() && u.hosts.isListed() }
	hasRoutes := map[[2]*item]bool{}
	for _, l := range inferred.links {
		if !isListed(l.use) || !l.routes.isListed() {
			all.links = append(all.links, l)
			hasRoutes[[2]*item{l.cluster, l.hosts}] = true
			delete(all.replaced, l.routes)
			delete(all.replaced, l.hosts)
		}
	}
	for _, u := range inferred.uses {
		if !isListed(u) || hasRoutes[[2]*item{u.cluster, u.hosts}] || all.replaced[u.hosts] || u.Origin == deployment.Reference {
			all.uses = append(all.uses, u)
		}
	}
	for _, r := range inferred.requests {
		if !r.listener.isListed() || !r.routes.isListed() {
			all.requests = append(all.requests, r)
		}
	}
}
