package plan

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Scope names the files with all that the proxies of an environment receive, apart from those that these files reference.
type Scope struct {
	Environment string
	Files       []string // that it lists, unless later paths replace all their resources
	Replaced    []string // its other files with resources
	// Borrowed are in no environment. They ask for its resources, or have a name that it does not list.
	Borrowed []string
}

// Replaced returns the resources of some files that later paths replace in all their environments.
func Replaced(files []*eds.File, locate func(file string) Place) map[proto.Message]bool {
	return messagesOf(newIndex(files, locate).replaced())
}

// scopes returns one for each environment that lists any item. earlier may be nil.
func (x *index) scopes(all pairs, homes map[proto.Message]deployment.Home, earlier *Record) []Scope {
	if len(x.environments) == 0 {
		return nil
	}

	chains := x.chainsWithUnlisted(all, homes)
	return grouping.Map(x.environments, func(e environment) Scope {
		scope := Scope{Environment: e.name}
		for _, i := range e.deployed {
			switch own := i.original; {
			case len(own.root.Listings) == 0:
				scope.Borrowed = append(scope.Borrowed, own.rootName)
			case own.root.isListedIn(e.name) && (own.loader == nil || i.loader != nil):
				scope.Files = append(scope.Files, own.rootName)
			default: // what loads it is not deployed here
				scope.Files = append(scope.Files, own.file)
			}
		}

		for _, i := range e.borrow(chains, earlier.namesListedIn(e.name)) {
			scope.Borrowed = append(scope.Borrowed, i.rootName)
		}
		scope.Files, scope.Borrowed = grouping.Distinct(scope.Files), grouping.Distinct(scope.Borrowed)

		isDeployed := grouping.Set(scope.Files, func(name string) string { return name })
		for _, m := range e.members {
			if m.root.isListedIn(e.name) && !isDeployed[m.rootName] {
				scope.Replaced = append(scope.Replaced, m.rootName)
			}
		}
		return scope
	})
}

func (p *position) isListedIn(environment string) bool {
	return slices.ContainsFunc(p.Listings, func(l Listing) bool { return l.Environment == environment })
}

// chain is some paired items, each of which asks for the next.
type chain []*item

// chainsWithUnlisted returns the pairs that have an unlisted item, under each of their items.
func (x *index) chainsWithUnlisted(all pairs, homes map[proto.Message]deployment.Home) map[*item][]chain {
	chains := map[*item][]chain{}
	add := func(items ...*item) {
		if !grouping.Every(items, (*item).isListed) {
			items = slices.DeleteFunc(items, func(i *item) bool { return i == nil })
			for _, i := range items {
				chains[i] = append(chains[i], items)
			}
		}
	}

	for _, r := range all.requests {
		add(r.listener, r.routes)
	}
	for _, l := range all.links {
		add(l.routes, l.cluster, l.hosts)
	}
	for _, u := range all.uses {
		add(u.cluster, u.hosts)
	}
	for _, i := range x.items {
		add(x.proxies[homes[i.message].Receiver], i)
	}
	return chains
}

// borrow returns the unlisted items that are paired with those of an environment, directly or through each other. None answers
// for a name that the environment lists, and none takes the place of one that it listed before.
func (e environment) borrow(chains map[*item][]chain, listedBefore map[identity]bool) (borrowed []*item) {
	queue := grouping.Map(e.deployed, func(i *item) *item { return i.original })
	has, isListed := grouping.Set(queue, func(i *item) *item { return i }), e.names()
	fits := func(c chain) bool {
		isAskedFor := false
		for _, i := range c {
			name := identity{i.kind, i.name}
			isLost := listedBefore[name] && !isListed[name]
			if !has[i] && (i.isListed() || isLost || isAskedFor && isListed[name]) {
				return false
			}
			isAskedFor = isAskedFor || has[i]
		}
		return true
	}

	for ; len(queue) > 0; queue = queue[1:] {
		for _, i := range slices.Concat(grouping.Where(chains[queue[0]], fits)...) {
			if !has[i] {
				has[i], queue, borrowed = true, append(queue, i), append(borrowed, i)
			}
		}
	}
	return borrowed
}

func (e environment) names() map[identity]bool {
	return grouping.Set(e.deployed, func(i *item) identity { return identity{i.kind, i.name} })
}

// namesListedIn returns what an environment had. r may be nil.
func (r *Record) namesListedIn(name string) map[identity]bool {
	if r == nil {
		return nil
	}
	if i := slices.IndexFunc(r.environments, func(e environment) bool { return e.name == name }); i >= 0 {
		return r.environments[i].names()
	}
	return nil
}
