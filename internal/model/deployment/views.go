package deployment

import (
	"maps"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ViewsOf returns the deployments in which a listener or a route configuration of d has to be judged, so that it meets every cluster
// that one of its names can mean. d comes first, and may be nil.
func (d *Deployment) ViewsOf(routes proto.Message) []*Deployment {
	if d == nil || d.set == nil {
		return []*Deployment{d}
	}
	others, _ := d.set.views.LoadOrStore(routes, sync.OnceValue(func() []*Deployment { return d.set.findOtherViews(routes) }))
	return append([]*Deployment{d}, others.(func() []*Deployment)()...)
}

// HasTie reports whether a listener or a route configuration has a name that can mean several clusters. d may be nil.
func (d *Deployment) HasTie(routes proto.Message) bool {
	if d == nil || len(d.tied) == 0 || routes == nil {
		return false
	}
	return slices.ContainsFunc(NamesIn(routes).Clusters, func(name string) bool { return d.tied[name] != nil })
}

// findOtherViews returns the proxies that request some routes and have other clusters than the routes' own deployment, and copies of
// any of these in which the ties are broken.
func (s *Set) findOtherViews(routes proto.Message) (views []*Deployment) {
	holders := s.holders[routes]
	if len(holders) == 0 || len(holders) == 1 && len(holders[0].tied) == 0 {
		return nil
	}

	home, names := holders[0], NamesIn(routes).Clusters
	views = home.withEachTie(routes, names)
	for _, proxy := range holders[1:] {
		differs := func(name string) bool {
			return proxy.Lacks(name) && !home.Lacks(name) || proxy.Assignment(name) != home.Assignment(name)
		}
		if proxy.Bootstrap != nil && slices.ContainsFunc(names, differs) {
			views = slices.Concat(views, []*Deployment{proxy}, proxy.withEachTie(routes, names))
		}
	}
	return views
}

// withEachTie returns as many copies of d as it takes for the names in some routes to mean each of their tied clusters once.
func (d *Deployment) withEachTie(routes proto.Message, names []string) (copies []*Deployment) {
	tied := map[string][]*eds.Resource{}
	for _, name := range names {
		tied[name] = grouping.Where(d.tied[name], func(r *eds.Resource) bool { return d.Meets(routes, r) }) // d may have other routes too
	}

	for turn := 0; ; turn++ {
		names = grouping.Where(names, func(name string) bool { return turn < len(tied[name]) })
		if len(names) == 0 {
			return copies
		}

		c := d.withRouting(d.listeners, d.routes)
		c.reached, c.aggregates = maps.Clone(d.reached), slices.Clip(d.aggregates)
		for _, name := range names {
			c.reach(name, []*eds.Resource{tied[name][turn]})
		}
		copies = append(copies, c)
	}
}
