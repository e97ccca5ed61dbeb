package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// LacksListeners reports whether the proxy gets listeners from LDS that are not in the input.
func (d *Deployment) LacksListeners() bool {
	usesLDS := d.Bootstrap != nil && d.Bootstrap.Message.GetDynamicResources().GetLdsConfig() != nil
	return usesLDS && !slices.ContainsFunc(d.listeners, func(l eds.Listener) bool { return l.File != d.Bootstrap.File })
}

// linkServedRouting gives the listeners and routes without a bootstrap to those of their folder that get listeners from a server.
// Files in other folders, or with a deployment's name, are often examples or belong to another environment.
func (s *Set) linkServedRouting() {
	proxies := index[*Deployment]{}
	var named []*Deployment
	for _, d := range s.Deployments {
		if d.asksServerForListeners() {
			proxies.add("", s.locate(d.File), d)
			if s.inputs.Named[d.File] {
				named = append(named, d)
			}
		}
	}

	var loose []*Deployment
	isServed := map[*Deployment]bool{}
	isDoubtful := map[string]bool{} // by folder; linking only some of its listeners would hide the subsets of the others
	for _, d := range s.Deployments {
		if d.Bootstrap != nil || len(d.listeners)+len(d.routes) == 0 {
			continue
		}
		loose = append(loose, d)
		at := s.locate(d.File)
		if label := (FileLabel{at, words(at.label)}); !label.MayNameDeployment() {
			isServed[d] = true
		} else if len(d.listeners) > 0 {
			isDoubtful[at.dir] = true
		}
	}

	for _, d := range loose {
		if at := s.locate(d.File); isServed[d] && !isDoubtful[at.dir] {
			d.receivers, _ = proxies.nearest("", at, sameDirectory)
		}
		if len(d.receivers) == 0 && s.inputs.Named[d.File] {
			d.receivers = slices.DeleteFunc(slices.Clone(named), func(proxy *Deployment) bool { return !d.leadsToNamedCluster(proxy) })
		}
		for _, proxy := range d.receivers {
			proxy.hasServedListeners = proxy.hasServedListeners || len(d.listeners) > 0
		}
	}
}

func (d *Deployment) asksServerForListeners() bool {
	if d.Bootstrap == nil || d.dumped {
		return false
	}
	source := d.Bootstrap.Message.GetDynamicResources().GetLdsConfig()
	return source != nil && envoyapi.SourceFile(source) == ""
}

// assignmentOfReceivers returns nil if the cluster has several assignments, because the routes may be meant for only one of them.
func (d *Deployment) assignmentOfReceivers(cluster string) *eds.Resource {
	var found []*eds.Resource
	for _, proxy := range d.receivers {
		if r := proxy.clusters[cluster]; r != nil && !d.set.ambiguous[r] {
			found = append(found, d.set.originalOf(r))
		}
	}
	return only(grouping.Distinct(found))
}
