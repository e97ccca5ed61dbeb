package istio

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file says for which proxies an object is written.

const (
	istioController = "istio.io/gateway-controller"
	// kindAPIGateway tells Gateway API's Gateway from Istio's in an objectKey.
	kindAPIGateway = "KubernetesGateway"
)

// isRule reports whether an object is of a kind that istiod turns into routes, listeners or clusters.
func (o *Object) isRule() bool {
	return o.Is(groupIstio, "DestinationRule", "VirtualService", "Gateway", "ServiceEntry", "WorkloadEntry", "Sidecar", "EnvoyFilter") ||
		o.Is(groupGatewayAPI, "GatewayClass", "Gateway", "ListenerSet", "ReferenceGrant") || o.isRoute()
}

func (o *Object) isRoute() bool {
	return o.Is(groupGatewayAPI, "HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute")
}

func (o *Object) key() objectKey {
	if o.Is(groupGatewayAPI, "Gateway") {
		return objectKey{kindAPIGateway, o.Namespace, o.Name}
	}
	return objectKey{o.Kind, o.Namespace, o.Name}
}

// audience holds the proxies that a rule is for.
type audience struct {
	sidecars bool
	gateways []*Object    // Istio's, of either kind
	missing  []objectKey  // the Gateways that are not in the input
	foreign  []controller // the other controllers
}

func (a audience) hasIstio() bool { return a.sidecars || len(a.gateways) > 0 }

// ruleIndex holds the last definition of each rule.
type ruleIndex map[objectKey]*Object

func indexRules(manifests []*Manifest) ruleIndex {
	x := ruleIndex{}
	for _, o := range inOrderOfApplication(manifests) {
		if o.isRule() {
			x[o.key()] = o
		}
	}
	return x
}

// controller returns the name of the controller of a Gateway API Gateway or, failing that, describes its class.
func (x ruleIndex) controller(gateway *Object) controller {
	name := k8s.Text(gateway.spec(), "gatewayClassName")
	if class := x[objectKey{"GatewayClass", "", name}]; class != nil {
		return controller{name: k8s.Text(class.spec(), "controllerName")}
	}
	if name == "istio" {
		return controller{name: istioController}
	}
	return controller{class: name}
}

func (x ruleIndex) audienceOf(o *Object) audience {
	var a audience
	switch {
	case o.Is(groupIstio, "Gateway"), o.Is(groupGatewayAPI, "Gateway"):
		x.addGateway(&a, o)
	case o.Is(groupIstio, "VirtualService"):
		x.addNamedGateways(&a, o)
	case o.Is(groupGatewayAPI, "ListenerSet"):
		x.addParent(&a, o, k8s.Child(o.spec(), "parentRef"))
	case o.isRoute():
		for _, parent := range k8s.Items(k8s.Child(o.spec(), "parentRefs")) {
			x.addParent(&a, o, parent)
		}
	case o.Is(groupGatewayAPI, "GatewayClass") && k8s.Text(o.spec(), "controllerName") != istioController:
		a.foreign = []controller{{name: k8s.Text(o.spec(), "controllerName")}}
	default:
		a.sidecars = true
	}
	return a
}

// addNamedGateways adds the gateways that a VirtualService or its matches name. The name "mesh" stands for the sidecars.
func (x ruleIndex) addNamedGateways(a *audience, vs *Object) {
	names := k8s.Items(k8s.Child(vs.spec(), "gateways"))
	a.sidecars = len(names) == 0
	for _, match := range vs.matches() {
		names = append(names, k8s.Items(k8s.Child(match, "gateways"))...)
	}

	for _, name := range names {
		if name.Text() == "mesh" {
			a.sidecars = true
		} else {
			x.addReference(a, vs.gatewayKey(name.Text()))
		}
	}
}

func (x ruleIndex) addParent(a *audience, o *Object, parent document.Node) {
	key := objectKey{kindAPIGateway, cmp.Or(k8s.Text(parent, "namespace"), o.Namespace), k8s.Text(parent, "name")}
	switch kind := k8s.Text(parent, "kind"); {
	case kind == "Service" || kind == "ServiceEntry":
		a.sidecars = true
	case kind == "ListenerSet" && o.isRoute() && x[objectKey{kind, key.namespace, key.name}] != nil:
		set := x[objectKey{kind, key.namespace, key.name}]
		x.addParent(a, set, k8s.Child(set.spec(), "parentRef"))
	case kind == "" || kind == "Gateway":
		x.addReference(a, key)
	default:
		key.kind = kind
		a.missing = append(a.missing, key)
	}
}

func (x ruleIndex) addReference(a *audience, key objectKey) {
	if gateway := x[key]; gateway != nil {
		x.addGateway(a, gateway)
	} else {
		a.missing = append(a.missing, key)
	}
}

func (x ruleIndex) addGateway(a *audience, gateway *Object) {
	if gateway.Group == groupGatewayAPI && x.controller(gateway).name != istioController {
		a.foreign = append(a.foreign, x.controller(gateway))
	} else if !slices.Contains(a.gateways, gateway) {
		a.gateways = append(a.gateways, gateway)
	}
}

// gatewayKey resolves an entry of a VirtualService's gateways: NAME, NAMESPACE/NAME or the old NAME.NAMESPACE.svc....
func (o *Object) gatewayKey(ref string) objectKey {
	if namespace, name, ok := strings.Cut(ref, "/"); ok {
		if namespace == "." {
			namespace = o.Namespace
		}
		return objectKey{"Gateway", namespace, name}
	}
	parts := append(strings.Split(ref, "."), o.Namespace)
	return objectKey{"Gateway", parts[1], parts[0]}
}

// routes returns the HTTP, TLS and TCP routes of a VirtualService.
func (o *Object) routes() []document.Node {
	var routes []document.Node
	for _, protocol := range []string{"http", "tls", "tcp"} {
		routes = append(routes, k8s.Items(k8s.Child(o.spec(), protocol))...)
	}
	return routes
}

// matches returns the conditions of all routes of a VirtualService.
func (o *Object) matches() []document.Node {
	var matches []document.Node
	for _, route := range o.routes() {
		matches = append(matches, k8s.Items(k8s.Child(route, "match"))...)
	}
	return matches
}

// controller implements Gateways. If their GatewayClass is not in the input, only the name of the class is known.
type controller struct{ name, class string }

func (c controller) String() string {
	if c.name == "" {
		return "the controller of class " + c.class
	}
	return c.name
}
