package istio

import (
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file decides whether a host or workload that the input lacks is a mistake. Its absence alone is no evidence, because charts,
// operators and other repositories create many of the Services that routes lead to.

// MayBeElsewhere reports whether the proxy lacks a cluster only because its Service is not in the input, or because a
// Kustomize patch is left out. Check reports the routes to such a cluster as not checked.
func (s *Sidecar) MayBeElsewhere(cluster string) bool {
	d, ok := parseDestination(cluster)
	visible, hidden := s.servicesFor(d.host)
	if !ok || len(visible) == 0 && len(hidden) > 0 {
		return false
	}
	c := s.translation.cluster
	if len(visible) > 0 {
		return c.patchOfSubset(d) != nil
	}
	restsOnGuess := func(rule *Object) bool {
		return rule.leadsTo(d) && slices.ContainsFunc(c.separated(rule, d.host), func(o *Object) bool { return o.guessed })
	}
	return !c.isMistaken(strings.TrimSuffix(d.host, ".")) || slices.ContainsFunc(c.declared, restsOnGuess)
}

// splitServiceHost returns the parts of a host that is the full name of a Service.
func splitServiceHost(host string) (name, namespace string, ok bool) {
	short, ok := strings.CutSuffix(host, serviceSuffix)
	name, namespace, _ = strings.Cut(short, ".")
	return name, namespace, ok
}

// isMistaken reports whether the input shows that a host which it lacks does not exist.
func (c *cluster) isMistaken(host string) bool {
	name, namespace, isLocal := splitServiceHost(host)
	if !isLocal {
		return c.isMistakenDomain(host)
	}
	for _, s := range all[*service](c) {
		isNeighbour := s.source != nil && s.Metadata.Namespace == namespace
		// Kustomize's namePrefix renames a Service, but not the hosts in Istio's rules.
		isMeant := isTypo(name, s.Metadata.Name) || strings.HasSuffix(s.Metadata.Name, "-"+name)
		if s.Metadata.Name == name || isNeighbour && (isMeant || c.showsAllBeside(s)) {
			return true
		}
	}
	return slices.ContainsFunc(all[*workload](c), func(w *workload) bool { // whose Service was forgotten
		return w.Metadata.Name == name && w.Metadata.Namespace == namespace
	})
}

// maySelectElsewhere reports whether a Service that selects none of the Pods in its namespace is probably meant for others, such
// as a chart's. A comparison does not assume that, because the change may have removed its workload.
func (c *cluster) maySelectElsewhere(s *service, pods []*pod) bool {
	if c.compared || c.selfContained || s.source == nil || s.source.manifest.Live {
		return false
	}
	return !slices.ContainsFunc(pods, func(p *pod) bool { return p.source != nil && p.source.manifest.Live || s.resembles(p) })
}

// resembles reports whether a Pod is named after a Service, or has a label value like one in its selector.
func (s *service) resembles(p *pod) bool {
	wanted := slices.Collect(maps.Values(s.Spec.Selector))
	for _, value := range p.Metadata.Labels {
		if value == s.Metadata.Name || slices.ContainsFunc(wanted, func(w string) bool { return isTypo(w, value) }) {
			return true
		}
	}
	return p.owner != nil && p.owner.Metadata.Name == s.Metadata.Name
}

// showsAllBeside reports whether the input evidently has all Services of a Service's namespace. Add-ons share Istio's own.
func (c *cluster) showsAllBeside(s *service) bool {
	return s.source.manifest.Live || c.selfContained && !c.lacksPods(s) && s.Metadata.Namespace != c.rootNamespace()
}

// arePlain reports whether manifests have only objects of Kubernetes and Istio, none of which installs anything else.
func arePlain(manifests []*Manifest) bool {
	isCustom := func(o *Object) bool {
		isBuiltIn := !strings.Contains(o.Group, ".") || strings.HasSuffix(o.Group, ".k8s.io") || strings.HasSuffix(o.Group, ".istio.io")
		return !isBuiltIn || o.Group == groupKustomize
	}
	return !slices.ContainsFunc(manifests, func(m *Manifest) bool { return !m.Complete() || slices.ContainsFunc(m.Objects, isCustom) })
}

// isMistakenDomain is isMistaken for a host that is not the full name of a Service.
func (c *cluster) isMistakenDomain(host string) bool {
	name, domain, _ := strings.Cut(host, ".")
	namespace, rest, _ := strings.Cut(domain, ".")
	if rest == "svc" || strings.HasPrefix(rest, "svc.") || isTypo("."+rest, serviceSuffix) {
		return true
	}
	return slices.ContainsFunc(c.objects, func(t typed) bool {
		o := t.head().source
		switch {
		case o == nil:
			return false
		case o.manifest.Live, rest == "" && (o.Namespace == namespace || o.Kind == "Service" && o.Name == name):
			return true
		}
		isMeant := func(other string) bool { return isTypo(host, other) }
		return o.Kind == "ServiceEntry" && slices.ContainsFunc(k8s.Texts(k8s.Child(o.spec(), "hosts")), isMeant)
	})
}

// isTypo is stricter than diag.Nearest, which takes user-service for auth-service.
func isTypo(written, meant string) bool {
	limit := 1
	if len(written) >= 8 {
		limit = 2
	}
	return diag.Distance(written, meant) <= limit
}
