package plan

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// findDoubts returns the skipped links that are the nearest for one of their ends, unless nearer routes of the same name replace
// their own, and the links of an earlier version.
func (x *index) findDoubts(certain pairs, past *history) []link {
	isSender := func(i *item) bool { return len(i.clusters()) > 0 }
	if grouping.Every(x.items, (*item).isListed) || !x.hasRivals() || !slices.ContainsFunc(x.openItems(), isSender) {
		return past.links
	}

	type meeting struct {
		identity
		home, hosts *item
	}
	meetingOf := func(l link) meeting { return meeting{identityOf(l.routes), l.routes.home, l.hosts} }
	isMet := grouping.Set(certain.links, meetingOf)
	skipped := slices.DeleteFunc(x.pairAll(past, true).links, func(l link) bool { return isMet[meetingOf(l)] })
	return append(skipped, past.links...)
}

// hasRivals reports whether any two items have the same name. Otherwise no pair can have been skipped.
func (x *index) hasRivals() bool {
	open := slices.DeleteFunc(x.openItems(), func(i *item) bool { return i.kind == proxyKind })
	return len(grouping.Set(open, func(i *item) identity { return identity{i.kind, i.name} })) < len(open)
}

// linksIn returns the links with the items of another index of the same files.
func (all pairs) linksIn(x *index) []link {
	links := grouping.Where(all.links, func(l link) bool { return l.hosts != nil })
	return grouping.Map(links, func(l link) link {
		return link{routes: x.items[l.routes.order], use: use{cluster: x.items[l.cluster.order], hosts: x.items[l.hosts.order]}}
	})
}

// exportDoubts leaves out the links that are certain, and those that have no hosts to check.
func exportDoubts(doubts []link, certain pairs) []deployment.Use {
	if len(doubts) == 0 {
		return nil
	}

	isCertain := grouping.Set(certain.links, link.ends)
	doubtful := deployment.Evidence{Origin: deployment.Doubtful}
	var links []link
	for _, l := range doubts {
		isReferenced := l.hosts != nil && l.hosts.loader == l.cluster && l.routes.home != nil && l.routes.home == l.cluster.home
		if l.hosts != nil && !isCertain[l.ends()] && (!isReferenced || certain.replaced[l.hosts]) {
			links = append(links, link{l.routes, use{l.cluster, l.hosts, doubtful}, doubtful})
		}
	}
	return exportUses(grouping.Map(links, func(l link) use { return l.use }), links)
}
