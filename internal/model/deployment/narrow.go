package deployment

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Narrow returns a copy of the set with only the deployments, listeners and route configurations that some linked files have. The
// deployments keep all their clusters.
func (s *Set) Narrow(files ...*eds.File) *Set {
	used := map[*Deployment]bool{}
	routing := map[proto.Message]bool{}
	for _, f := range files {
		for _, r := range f.Resources {
			used[s.Of(r)] = true
		}
		for _, c := range f.Configs {
			used[s.OfConfig(c)] = true
			routing[c.Message] = true
		}
		for _, l := range f.Listeners() {
			routing[l.Message] = true
		}
	}

	narrow := new(*s)
	narrow.Deployments = nil
	copies := map[*Deployment]*Deployment{}
	for _, d := range s.Deployments {
		if used[d] {
			listeners := grouping.Where(d.listeners, func(l eds.Listener) bool { return routing[l.Message] })
			routes := grouping.Where(d.routes, func(rc eds.RouteConfig) bool { return routing[rc.Message] })
			copies[d] = d.withRouting(listeners, routes)
			narrow.Deployments = append(narrow.Deployments, copies[d])
		}
	}

	narrow.groups = map[Group]*Deployment{}
	for g, d := range s.groups {
		narrow.groups[g] = copies[d]
	}
	return narrow
}

func (d *Deployment) withRouting(listeners []eds.Listener, routes []eds.RouteConfig) *Deployment {
	return &Deployment{
		File: d.File, Bootstrap: d.Bootstrap, set: d.set, clusters: d.clusters, aggregates: d.aggregates,
		retired: d.retired, dumped: d.dumped, cdsResponses: d.cdsResponses, whole: d, reached: d.reached, served: d.served,
		tied: d.tied, isLastResort: d.isLastResort, suppliers: d.suppliers, listeners: listeners, routes: routes,
		hasInferredRoutes: d.hasInferredRoutes,
	}
}

// PreferRoutesIn leaves out the routes that are not selected, wherever one of some files has routes of the same name for the same
// hosts. Call it before any concurrent use.
func (s *Set) PreferRoutesIn(files map[string]bool) {
	nameOf := func(reach Reach) string {
		named, _ := reach.Message.(interface{ GetName() string })
		return string(proto.MessageName(reach.Message)) + " " + named.GetName()
	}

	for _, first := range s.uses {
		isPreferred := map[string]bool{}
		for _, reach := range first.reaches {
			isPreferred[nameOf(reach)] = isPreferred[nameOf(reach)] || files[reach.File]
		}

		isDisplaced := func(reach Reach) bool { return isPreferred[nameOf(reach)] && s.inputs.Unselected[reach.File] }
		maps.DeleteFunc(first.reaches, func(_ proto.Message, reach Reach) bool { return isDisplaced(reach) })
		for _, u := range first.equals {
			u.Routes = slices.DeleteFunc(slices.Clone(u.Routes), isDisplaced)
		}
	}
}
