package plan

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// This file turns pairs of items into the links that package deployment applies.

func (all pairs) export() deployment.Links {
	links := deployment.Links{Uses: exportUses(all.uses, all.links), Replaced: messagesOf(all.replaced), WithoutHosts: messagesOf(all.withoutHosts)}
	for _, r := range all.preferredRequests() {
		links.Requests = append(links.Requests, deployment.Request{Listener: r.listener.part(), Routes: r.routes.part(), Evidence: r.Evidence})
	}
	return links
}

func messagesOf(items map[*item]bool) map[proto.Message]bool {
	return grouping.Set(slices.Collect(maps.Keys(items)), func(i *item) proto.Message { return i.message })
}

// preferredRequests returns each request once. A listener's first for each name is the one that gives it its routes.
func (all pairs) preferredRequests() []request {
	requests := slices.Clone(all.requests)
	slices.SortStableFunc(requests, func(a, b request) int {
		return cmp.Or(cmp.Compare(a.Origin, b.Origin), comparePreference(a.routes, b.routes))
	})

	isKnown := map[[2]*item]bool{}
	return slices.DeleteFunc(requests, func(r request) bool {
		ends := [2]*item{r.listener, r.routes}
		wasKnown := isKnown[ends]
		isKnown[ends] = true
		return wasKnown
	})
}

// comparePreference breaks a tie, where one of several items has to come first. A new file does not displace an old one, and
// neither does a variant with a longer name.
func comparePreference(a, b *item) int {
	age := map[bool]int{false: 0, true: 1}
	return cmp.Or(cmp.Compare(age[a.isNew], age[b.isNew]), cmp.Compare(len(a.at.words), len(b.at.words)), cmp.Compare(a.at.Path, b.at.Path))
}

// exportUses returns each use once, with its routes.
func exportUses(uses []use, links []link) []deployment.Use {
	uses = slices.Clone(uses)
	slices.SortStableFunc(uses, func(a, b use) int { return cmp.Compare(a.cluster.order, b.cluster.order) })

	var exported []deployment.Use
	indexes := map[[2]*item]int{}
	hasHosts := map[*item]bool{}
	for _, u := range uses {
		hasHosts[u.cluster] = hasHosts[u.cluster] || u.hosts != nil
	}
	for _, u := range uses {
		ends := [2]*item{u.cluster, u.hosts}
		if _, isKnown := indexes[ends]; isKnown || u.hosts == nil && hasHosts[u.cluster] {
			continue
		}

		out := deployment.Use{Cluster: u.cluster.resource, Evidence: u.Evidence}
		if u.hosts != nil {
			out.Hosts, out.IsNew = u.hosts.resource, u.hosts.isNew
		}
		indexes[ends] = len(exported)
		exported = append(exported, out)
	}

	isAdded := map[[3]*item]bool{}
	for _, l := range links {
		i, isUsed := indexes[[2]*item{l.cluster, l.hosts}]
		if !isUsed || isAdded[l.ends()] {
			continue
		}
		isAdded[l.ends()] = true
		l.evidence.IsNew = l.end().isNew
		exported[i].Routes = append(exported[i].Routes, deployment.Reach{Part: l.routes.part(), Evidence: l.evidence})
	}
	return exported
}

func (l link) ends() [3]*item { return [3]*item{l.routes, l.cluster, l.hosts} }
