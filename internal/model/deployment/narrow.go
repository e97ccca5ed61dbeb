package deployment

import (
	"slices"

	"google.golang.org/protobuf/proto"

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
			copies[d] = d.withRouting(routing)
			narrow.Deployments = append(narrow.Deployments, copies[d])
		}
	}

	narrow.groups = map[group]*Deployment{}
	for g, d := range s.groups {
		narrow.groups[g] = copies[d]
	}
	return narrow
}

func (d *Deployment) withRouting(kept map[proto.Message]bool) *Deployment {
	return &Deployment{
		File: d.File, Bootstrap: d.Bootstrap, set: d.set, clusters: d.clusters, aggregates: d.aggregates,
		retired: d.retired, dumped: d.dumped, cdsResponses: d.cdsResponses, whole: d, receivers: d.receivers,
		listeners: slices.DeleteFunc(slices.Clone(d.listeners), func(l eds.Listener) bool { return !kept[l.Message] }),
		routes:    slices.DeleteFunc(slices.Clone(d.routes), func(rc eds.RouteConfig) bool { return !kept[rc.Message] }),
	}
}
