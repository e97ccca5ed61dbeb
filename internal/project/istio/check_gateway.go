package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file finds the problems of Gateways and of Gateway API's routes.

// explain returns a condition that istiod sets on an object as a problem at the field that causes it.
func (c *cluster) explain(o *Object, k statusCondition) Problem {
	parts := strings.Split(oneLine(k.Message), "; ")
	if k.Parent != "" && k.Type == "Accepted" { // there is a part for each listener, in random order
		slices.Sort(parts)
	}
	message := strings.Join(slices.Compact(parts), "; ")

	at, target := o.locateCondition(k)
	p := o.problem(ruleGatewayCondition, diag.Error, at, "istiod reports %s: %s", k.Reason, message)
	p = c.qualifyCondition(p, k, target)
	p.detaches = k.Type == "Accepted" && o.isRoute()
	return p
}

// locateCondition returns the field that causes a condition, and the reference that the condition is about, if any.
func (o *Object) locateCondition(k statusCondition) (at, target document.Node) {
	at = k8s.LookUp(o.Node, "spec").Key
	for _, listener := range k8s.Items(k8s.Child(o.spec(), "listeners")) {
		if k8s.Text(listener, "name") == k.Listener {
			at = k8s.Child(listener, "name")
		}
	}
	if k.Reason == "InvalidParameters" {
		at = cmp.Or(k8s.Child(o.spec(), "infrastructure", "parametersRef", "name"), at)
	}

	for _, parent := range k8s.Items(k8s.Child(o.spec(), "parentRefs")) {
		if k8s.Text(parent, "name") == k.Parent && k.Type == "Accepted" {
			at = k8s.Child(parent, "name")
			target = parent
		}
	}

	for _, ref := range slices.Backward(o.backends()) {
		name := k8s.Child(ref, "name")
		namespace := cmp.Or(k8s.Text(ref, "namespace"), o.Namespace)
		for _, form := range []string{"(%s.%s.", "backendRef %s/%s ", "(%[1]s)"} {
			if k.Type == "ResolvedRefs" && strings.Contains(k.Message, fmt.Sprintf(form, name.Text(), namespace)) {
				at = name
				target = ref
			}
		}
	}
	return at, target
}

// qualifyCondition lowers a condition that objects outside the translation could resolve. target is the reference that it is about.
func (c *cluster) qualifyCondition(p Problem, k statusCondition, target document.Node) Problem {
	o := p.source
	gateways := c.audiences[o].gateways
	namespace := c.byKey[objectKey{"Namespace", "", o.Namespace}]
	namespaceIsAssumed := namespace != nil && namespace.head().source == nil

	switch {
	case k.Reason == "BackendNotFound" || strings.HasPrefix(k.Message, "parent service"):
		p.Severity = diag.Warning
		p.Hint = "correct the name, or add the Service to the input if it is defined elsewhere"
		if d := c.doubtAboutHost(o.hostOf(target)); d != nil && target.IsValid() {
			p.Severity = diag.Info
			p.Message += "; it is not in the input and was not checked"
			p.Hint = d.hint(c.suggestHost(o.hostOf(target)))
		}
	case k.Reason == "InvalidParameters" && strings.HasSuffix(k.Message, "does not exist"):
		p.Severity = diag.Warning
		p.Hint = "correct the name, or add the ConfigMap to the input if it is defined elsewhere"
	case k.Reason == "NotAllowedByListeners" && namespaceIsAssumed && slices.ContainsFunc(gateways, selectsNamespaces):
		p.Severity = diag.Warning
		p.Hint = fmt.Sprintf("the listener selects namespaces by their labels; add Namespace %s to the input", o.Namespace)
	}

	if k.Reason == "NotAllowedByListeners" || k.Reason == "RefNotPermitted" {
		p = p.restingOn(doubtOfNamespaces(o, o))
		p = p.restingOn(c.unreadDoubt("", "ReferenceGrant")).restingOn(doubtOf(c.rulesOfKind("ReferenceGrant")...))
	}
	if k.Type == "Accepted" {
		p = p.restingOn(doubtOf(gateways...))
	}
	return p.restingOn(o.doubt)
}

// hostOf returns the host of a backendRef or parentRef.
func (o *Object) hostOf(ref document.Node) string {
	if k8s.Text(ref, "kind") == "Hostname" {
		return k8s.Text(ref, "name")
	}
	return k8s.Text(ref, "name") + "." + cmp.Or(k8s.Text(ref, "namespace"), o.Namespace) + serviceSuffix
}

// backends returns the backendRefs of a Gateway API route, including those of its mirrors.
func (o *Object) backends() []document.Node {
	var refs []document.Node
	k8s.Walk(k8s.Child(o.spec(), "rules"), func(f k8s.Field) {
		switch f.Key.Text() {
		case "backendRefs":
			refs = append(refs, k8s.Items(f.Value)...)
		case "backendRef":
			refs = append(refs, f.Value)
		}
	})
	return refs
}

// backendsFor returns the backendRefs that name a destination.
func (o *Object) backendsFor(d destination) []document.Node {
	return slices.DeleteFunc(o.backends(), func(ref document.Node) bool {
		return o.hostOf(ref) != d.host || k8s.Text(ref, "port") != d.port
	})
}

// checkBackends reports the backends whose Service exists but has no cluster for the caller. istiod sets no condition for them.
func (c *checker) checkBackends() {
	for _, u := range c.uses {
		for _, d := range c.missingClusters(u) {
			visible, hidden := c.sidecar.servicesFor(d.host)
			doubt := c.sidecar.doubtAbout(d, c.cluster)
			for _, route := range u.sources {
				for _, ref := range route.backendsFor(d) {
					switch {
					case len(visible) > 0:
						c.report(route.problem(ruleHostUnknown, diag.Warning, k8s.Child(ref, "port"),
							"%s has no port %s, so requests to this backend fail", d.host, d.port).
							withHint("its ports are %s", strings.Join(visible[0].Ports, ", ")).about(d).restingOn(doubt))
					case len(hidden) > 0:
						c.report(route.problem(ruleHostUnknown, diag.Warning, k8s.Child(ref, "name"),
							"a Sidecar or an exportTo hides %s from the caller, so requests to this backend fail", d.host).about(d).restingOn(doubt))
					}
				}
			}
		}
	}
}

// unexposedPorts reports the ports of Gateways to which none of the Services in front of their proxies leads.
func (t *Translation) unexposedPorts() []Problem {
	var problems []Problem
	for _, gateway := range t.cluster.gateways() {
		services, ports := t.exposure(gateway)
		for _, server := range slices.Concat(k8s.Items(k8s.Child(gateway.spec(), "servers")), k8s.Items(k8s.Child(gateway.spec(), "listeners"))) {
			number := cmp.Or(k8s.Child(server, "port", "number"), k8s.Child(server, "port"))
			if len(services) == 0 || ports[number.Text()] || number.Text() == "0" { // port 0 stands for a Unix socket
				continue
			}
			problems = append(problems, gateway.problem(rulePortNotExposed, diag.Warning, number,
				"%s has no port that leads to port %s, so no request reaches it through the Service", services[0].seenFrom(gateway), number.Text()).
				withHint("add the port to the Service, or use one of its ports").restingOn(doubtOf(append(services, gateway)...)))
		}
	}
	return problems
}

// exposure returns the Services of the input that select a Gateway's proxies, and their ports and target ports.
func (t *Translation) exposure(gateway *Object) (services []*Object, ports map[string]bool) {
	ports = map[string]bool{}
	selector, _ := t.cluster.selectorOf(gateway)
	for _, proxy := range t.callers {
		if !slices.Contains(proxy.gateways, gateway) {
			continue
		}
		for _, s := range all[*service](t.cluster) {
			if s.source == nil || len(s.Spec.Selector) == 0 {
				continue
			}
			selectsProxy := s.Metadata.Namespace == proxy.namespace && proxy.labels.Has(s.Spec.Selector)
			sharesSelector := len(selector) > 0 && s.Spec.Selector.Has(selector)
			if !selectsProxy && !sharesSelector {
				continue
			}

			if s.Spec.Selector.Has(selector) || !proxy.assumed { // the other labels of an assumed proxy are a guess
				services = append(services, s.source)
			}
			for _, p := range s.Spec.Ports {
				ports[fmt.Sprint(p.Port)] = true
				ports[fmt.Sprint(cmp.Or(p.TargetPort.Number, proxy.namedPorts()[p.TargetPort.Name]))] = true
			}
		}
	}
	return services, ports
}
