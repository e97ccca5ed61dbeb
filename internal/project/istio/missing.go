package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file decides whether a cluster would also lack what a translation lacks: a Service, a port, a subset, Pods or a route.
// All commands go by its answers.

// MayBeElsewhere reports whether it is only a guess that the proxy lacks a cluster. Requests to it are then untraced, and Check
// reports the routes to it as information.
func (s *Sidecar) MayBeElsewhere(cluster string) bool {
	d, ok := parseDestination(cluster)
	return ok && s.doubtAbout(d, s.translation.cluster) != nil
}

// ExplainUntraced says why the translation may lack a cluster or, if that exists, its endpoints. It returns "" if nothing is in doubt.
func (s *Sidecar) ExplainUntraced(cluster string, exists bool) string {
	d, ok := parseDestination(cluster)
	c := s.translation.cluster
	why := s.doubtAbout(d, c)
	if exists {
		why = c.doubtAboutEndpoints(d.host)
	}
	if !ok || why == nil {
		return ""
	}
	text := fmt.Sprintf("requests to %s are not traced, because %s", d, why)
	if suggestion := c.suggestHost(d.host); suggestion != "" && why.cause == notInInput {
		text += "; or " + suggestion
	}
	return text
}

// doubtAbout returns why the proxy may have a cluster that its translation lacks, or nil. c holds the objects to go by.
func (s *Sidecar) doubtAbout(d destination, c *cluster) *doubt {
	visible, hidden := s.servicesFor(d.host)
	switch {
	case len(visible) == 0 && len(hidden) == 0:
		return c.doubtAboutHost(d.host)
	case len(visible) == 0:
		return cmp.Or(c.doubtAboutService(d.host), doubtOf(c.rulesOfKind("Sidecar")...), doubtOf(c.mesh.source()))
	case !slices.Contains(visible[0].Ports, d.port):
		return c.doubtAboutService(d.host)
	case len(visible[0].Rules) == 0:
		return cmp.Or(c.doubtAboutRules(d.host, d.subset), c.unreadDoubt("", "DestinationRule"))
	}
	return c.doubtAboutRules(d.host, d.subset)
}

// doubtAboutHost returns why a host that no object defines may exist, or nil. Charts, operators and other repositories create
// many of the Services that routes lead to, so absence alone is no evidence.
func (c *cluster) doubtAboutHost(host string) *doubt {
	if d := cmp.Or(c.doubtAboutService(host), doubtOf(c.mesh.source())); d != nil { // discoverySelectors can hide it
		return d
	}

	_, namespace, isLocal := splitServiceHost(host)
	isBackend := slices.ContainsFunc(c.routesTo[host], (*Object).isRoute)
	wouldBeInInput := isLocal && c.hasAllServices(namespace, isBackend)
	if wouldBeInInput || c.abbreviated(host) != nil {
		return nil
	}
	return &doubt{notInInput, "add the files or the --render command that define it"}
}

// hasAllServices reports whether the input has every Service of a namespace, because they come from a cluster. istiod's own
// conditions, and so the backends of Gateway API, also go by an input that has nothing but plain manifests.
func (c *cluster) hasAllServices(namespace string, forCondition bool) bool {
	isComplete := forCondition && c.selfContained && namespace != c.rootNamespace() // add-ons share Istio's namespace
	return slices.ContainsFunc(all[*service](c), func(s *service) bool {
		if s.source == nil || s.Metadata.Namespace != namespace {
			return false
		}
		if s.source.manifest.Live {
			return true
		}
		return isComplete && !c.podless[s.host()]
	})
}

// arePlain reports whether manifests have only objects of Kubernetes and Istio, none of which installs anything else.
func arePlain(manifests []*Manifest) bool {
	isCustom := func(o *Object) bool {
		isBuiltIn := !strings.Contains(o.Group, ".") || strings.HasSuffix(o.Group, ".k8s.io") || strings.HasSuffix(o.Group, ".istio.io")
		return !isBuiltIn || o.Group == groupKustomize
	}
	return !slices.ContainsFunc(manifests, func(m *Manifest) bool { return !m.Complete() || slices.ContainsFunc(m.Objects, isCustom) })
}

// splitServiceHost returns the parts of a host that is the full name of a Service. name is the first label of any host.
func splitServiceHost(host string) (name, namespace string, ok bool) {
	short, ok := strings.CutSuffix(host, serviceSuffix)
	name, namespace, _ = strings.Cut(short, ".")
	return name, namespace, ok
}

// serviceFor returns the Service with a host, or nil.
func (c *cluster) serviceFor(host string) *service {
	name, namespace, isLocal := splitServiceHost(host)
	if s, ok := c.byKey[objectKey{"Service", namespace, name}].(*service); ok && isLocal {
		return s
	}
	return nil
}

// abbreviated returns the Service for which a host such as cart.shop stands in DNS but not in Istio's rules, or nil.
func (c *cluster) abbreviated(host string) *service {
	return c.serviceFor(strings.TrimSuffix(host, ".svc") + serviceSuffix)
}

// suggestHost returns a hint with the Service that a missing host may be meant for, or "".
func (c *cluster) suggestHost(host string) string {
	name, namespace, _ := splitServiceHost(host)
	var neighbours []string
	for _, s := range all[*service](c) {
		// Kustomize's namePrefix and a Helm release rename a Service, but not the hosts in Istio's rules.
		isRenamed := s.Metadata.Namespace == namespace && strings.Contains("-"+s.Metadata.Name+"-", "-"+name+"-")
		if s.Metadata.Name == name || isRenamed {
			return fmt.Sprintf("did you mean %s?", s.host())
		}
		if s.Metadata.Namespace == namespace {
			neighbours = append(neighbours, s.Metadata.Name)
		}
	}
	if nearest, ok := diag.Nearest(name, neighbours); ok {
		return fmt.Sprintf("did you mean %s?", nearest)
	}
	return ""
}

// doubtAboutService returns why the Service of a host may exist, or have other ports or another selector.
func (c *cluster) doubtAboutService(host string) *doubt {
	name, namespace, _ := splitServiceHost(host)
	defines := func(o *Object, nearby bool) bool {
		switch o.Kind {
		case "Service":
			if !nearby || o.Name != name {
				return false
			}
			return o.Namespace == namespace || c.serviceFor(host) == nil
		case "ServiceEntry":
			return o.doubt != nil && o.mayServe(host)
		}
		return o.Kind == "Canary" && nearby && strings.HasPrefix(name, k8s.Text(o.spec(), "targetRef", "name"))
	}

	routes := c.routesTo[host]
	if len(routes) > 0 && !slices.ContainsFunc(routes, func(o *Object) bool { return o.doubt == nil || o.Kind == "Ingress" }) {
		return routes[0].doubt
	}
	if c.serviceFor(host) == nil {
		return cmp.Or(c.doubtAmong(host, defines), c.unreadDoubt(name, "Service"))
	}
	return c.doubtAmong(host, defines)
}

// doubtAboutRules is doubtAboutService with the DestinationRules of the host, which define its subsets. If a subset is
// given, only the redefinitions that have it count.
func (c *cluster) doubtAboutRules(host, subset string) *doubt {
	name, _, _ := splitServiceHost(host)
	applies := func(o *Object, _ bool) bool {
		if o.Kind != "DestinationRule" {
			return false
		}

		definer, _ := firstSubset([]*Object{o}, subset)
		lacksSubset := subset != "" && definer == nil
		if lacksSubset && o.unrenderedDoubt() == nil && !o.leftOut {
			return false
		}

		written := k8s.Text(o.spec(), "host")
		label, _, _ := strings.Cut(written, ".")
		namesHost := label == name || covers(written, host)
		hostIsUnknown := written == "" && c.rules[o.key()] == nil
		return namesHost || hostIsUnknown || k8s.HasVariable(label)
	}
	return cmp.Or(c.doubtAmong(host, applies), c.unreadDoubt(name, "DestinationRule"), c.doubtAboutService(host))
}

// doubtAboutEndpoints is doubtAboutRules with the workloads that the Service may select.
func (c *cluster) doubtAboutEndpoints(host string) *doubt {
	s := c.serviceFor(host)
	if s == nil {
		return c.doubtAboutRules(host, "")
	}

	mayHavePods := func(o *Object, nearby bool) bool {
		if !nearby || !o.HasPods() {
			return false
		}
		return s.selects(o) || s.isNamedAfter(o) || k8s.HasVariable(o.selections())
	}
	return cmp.Or(c.doubtAboutRules(host, ""), c.doubtAmong(host, mayHavePods), c.unreadDoubt(s.Metadata.Name, k8s.PodKinds()...))
}

// doubtAmong returns the doubt about the first definition that matters to a host. An object whose namespace differs from the
// host's only by a guess has one too. nearby says that the object is in the host's namespace, or may be.
func (c *cluster) doubtAmong(host string, matters func(o *Object, nearby bool) bool) *doubt {
	_, namespace, isLocal := splitServiceHost(host)
	anchor := &Object{}
	if s := c.serviceFor(host); s != nil && s.source != nil {
		anchor = s.source
	} else if routes := c.routesTo[host]; len(routes) > 0 && routes[0].Namespace == namespace {
		anchor = routes[0] // a short host is relative to its namespace
	}

	for _, o := range c.definitions {
		guessed := o.guessed || anchor.guessed
		displaced := isLocal && o.Namespace != namespace && guessed
		doubtful := o.doubt != nil || displaced
		if !doubtful || o.manifest.Unused {
			continue
		}

		nearby := displaced || o.Namespace == namespace
		if matters(o, nearby) {
			return cmp.Or(o.doubt, doubtOfNamespaces(o, anchor))
		}
	}
	return nil
}

// selects reports whether a Service's selector matches the Pods of a workload, in whichever namespace.
func (s *service) selects(o *Object) bool {
	return len(s.Spec.Selector) > 0 && o.PodLabels().Has(s.Spec.Selector)
}

// isNamedAfter reports whether a workload has the name of a Service, or a label with it. If the Service does not select the
// workload, that lacks a label.
func (s *service) isNamedAfter(o *Object) bool {
	return o.Name == s.Metadata.Name || slices.Contains(slices.Collect(maps.Values(o.PodLabels())), s.Metadata.Name)
}

// OtherRoutes says why a gateway may have routes for HOST[:PORT] that its translation lacks, or returns "".
func (s *Sidecar) OtherRoutes(authority string) string {
	host, _ := splitAuthority(authority, false)
	if d := s.doubtAboutRoutes(host, s.translation.cluster); d != nil {
		return d.String()
	}
	return ""
}

func (s *Sidecar) doubtAboutRoutes(host string, c *cluster) *doubt {
	if !s.IsGateway() {
		return nil
	}

	for _, o := range c.definitions {
		yieldsRoutes := o.hasRoutes() || o.isGenerator()
		if o.manifest.Unused || !yieldsRoutes || !o.mayServe(host) {
			continue
		}
		if o.doubt != nil {
			return o.doubt
		}
		for _, gateway := range s.caller.gateways {
			isMeant := func(ref objectKey) bool { return ref.name == gateway.Name }
			if d := doubtOfNamespaces(o, gateway); d != nil && slices.ContainsFunc(c.audiences[o].missing, isMeant) {
				return d
			}
		}
	}
	return cmp.Or(doubtOf(s.caller.gateways...), c.unreadDoubt("", "VirtualService", "HTTPRoute", "GRPCRoute", "Canary"))
}

// mayServe reports whether one of the hosts in a route, a generator or a ServiceEntry can be a host.
func (o *Object) mayServe(host string) bool {
	hosts := slices.Concat(k8s.Texts(k8s.Child(o.spec(), "hosts")), k8s.Texts(k8s.Child(o.spec(), "hostnames")),
		k8s.Texts(k8s.Child(o.spec(), "service", "hosts")))
	for _, rule := range k8s.Items(k8s.Child(o.spec(), "rules")) {
		if o.Kind == "Ingress" {
			hosts = append(hosts, cmp.Or(k8s.Text(rule, "host"), "*"))
		}
	}
	if len(hosts) == 0 {
		return o.Kind != "Canary" // which is then only for sidecars
	}
	return o.kustomizeDoubt(hostFields()) != nil ||
		slices.ContainsFunc(hosts, func(pattern string) bool { return covers(pattern, host) || k8s.HasVariable(pattern) })
}

// indexRoutes fills in routesTo.
func (c *cluster) indexRoutes(objects []*Object) {
	for _, o := range objects {
		if o.Kind != "Ingress" && (!o.hasRoutes() || c.rules[o.key()] != o) {
			continue
		}
		hosts := map[string]bool{}
		for _, ref := range o.backends() {
			hosts[o.hostOf(ref)] = true
		}
		k8s.Walk(o.spec(), func(f k8s.Field) {
			if slices.Contains([]string{"destination", "mirror", "service"}, f.Key.Text()) {
				hosts[o.qualify(cmp.Or(k8s.Text(f.Value, "host"), k8s.Text(f.Value, "name")))] = true
			}
		})
		for host := range hosts {
			c.routesTo[host] = append(c.routesTo[host], o)
		}
	}
}
