package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file finds the problems of Gateways and of Gateway API's routes.

// explain returns a condition that istiod sets on an object as a problem at the field that causes it.
func (c *cluster) explain(o *Object, k statusCondition) Problem {
	at := k8s.LookUp(o.Node, "spec").Key
	for _, listener := range k8s.Items(k8s.Child(o.spec(), "listeners")) {
		if k8s.Text(listener, "name") == k.Listener {
			at = k8s.Child(listener, "name")
		}
	}
	if k.Reason == "InvalidParameters" {
		at = cmp.Or(k8s.Child(o.spec(), "infrastructure", "parametersRef", "name"), at)
	}
	var target document.Node // the reference that the condition is about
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
	parts := strings.Split(oneLine(k.Message), "; ")
	if k.Parent != "" && k.Type == "Accepted" { // there is a part for each listener, in random order
		slices.Sort(parts)
	}
	p := o.problem(ruleGatewayCondition, diag.Error, at, "istiod reports %s: %s", k.Reason, strings.Join(slices.Compact(parts), "; "))
	lacksService := k.Reason == "BackendNotFound" || strings.HasPrefix(k.Message, "parent service")
	hostnames := strings.Join(k8s.Texts(k8s.Child(o.spec(), "hostnames")), " ")
	switch namespace := c.byKey[objectKey{"Namespace", "", o.Namespace}]; {
	case variable.MatchString(k.Message), k.Reason == "NoMatchingListenerHostname" && variable.MatchString(hostnames):
		p.Severity = diag.Info
		p.Message += "; this was not checked with the values of the variables"
		p.Hint = "use --render with a command that substitutes them"
	case lacksService && target.IsValid() && !c.isMistaken(o.hostOf(target)):
		p.Severity = diag.Info
		p.Message += "; it is not in the input and was not checked"
		p.Hint = "this is a mistake unless a chart, an operator or other files define it"
	case lacksService:
		p.Severity = diag.Warning
		p.Hint = "correct the name, or add the Service to the input if it is defined elsewhere"
		p = p.restingOn(c.separated(o, o.hostOf(target))...)
	case k.Reason == "InvalidParameters" && strings.HasSuffix(k.Message, "does not exist"):
		p.Severity = diag.Warning
		p.Hint = "correct the name, or add the ConfigMap to the input if it is defined elsewhere"
	case k.Reason == "NotAllowedByListeners" && namespace != nil && namespace.head().source == nil &&
		slices.ContainsFunc(c.audiences[o].gateways, selectsNamespaces):
		p.Severity = diag.Warning
		p.Hint = fmt.Sprintf("the listener selects namespaces by their labels; add Namespace %s to the input", o.Namespace)
	}
	isForbidden := k.Reason == "NotAllowedByListeners" || k.Reason == "RefNotPermitted"
	if isForbidden && p.Severity > diag.Info && strings.Contains(k.Message, fmt.Sprintf("namespace %q", o.Namespace)) {
		p = p.restingOn(o)
	}
	p.detaches = k.Type == "Accepted" && o.isRoute()
	return p
}

// backends returns the backendRefs of a Gateway API route, including those of its mirrors.
func (o *Object) backends() []document.Node {
	var refs []document.Node
	walk(k8s.Child(o.spec(), "rules"), func(f k8s.Field) {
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
			for _, route := range u.sources {
				for _, ref := range route.backendsFor(d) {
					switch {
					case len(visible) > 0:
						c.report(route.problem(ruleHostUnknown, diag.Warning, k8s.Child(ref, "port"),
							"%s has no port %s, so requests to this backend fail", d.host, d.port).
							withHint("its ports are %s", strings.Join(visible[0].Ports, ", ")).about(d))
					case len(hidden) > 0:
						c.report(route.problem(ruleHostUnknown, diag.Warning, k8s.Child(ref, "name"),
							"a Sidecar or an exportTo hides %s from the caller, so requests to this backend fail", d.host).about(d))
					}
				}
			}
		}
	}
}

// misnamedGateways reports the references to a Gateway that the input has under a similar name or in another namespace.
// Other missing Gateways may be defined elsewhere, and a note names their routes.
func (c *cluster) misnamedGateways() []Problem {
	var problems []Problem
	for _, o := range c.declared {
		for _, missing := range c.audiences[o].missing {
			var meant []*Object
			for _, gateway := range c.gateways() {
				_, similar := diag.Nearest(missing.name, []string{gateway.Name})
				if gateway.key().kind == missing.kind && (gateway.Name == missing.name || similar && gateway.Namespace == missing.namespace) {
					meant = append(meant, gateway)
				}
			}
			if len(meant) == 0 {
				continue
			}
			p := o.problem(ruleNotVisible, diag.Warning, missing.at,
				"the input has no Gateway %s/%s, so no gateway gets the routes through this reference", missing.namespace, missing.name).
				withHint("did you mean %s?", meant[0].Ref())
			if meant[0].Name == missing.name { // only the namespace differs
				if missing.namespace == o.Namespace {
					meant = append(meant, o)
				}
				p = p.restingOn(meant...)
			}
			problems = append(problems, p)
		}
	}
	return problems
}
