package istio

import (
	"strings"
	"testing"
)

func TestConditionPointsAtItsListener(t *testing.T) {
	gateway := strings.Replace(apiGateway, "listeners: [", "listeners: [{name: http, port: 80, protocol: HTTP}, ", 1)
	_, translation := translateFor(t, edge(), manifest(t, "a.yaml", gateway))
	c := translation.cluster
	p := c.explain(c.gateways()[0], statusCondition{Listener: "https", Type: "ResolvedRefs", Reason: "InvalidRouteKinds"})
	expectProblems(t, []Problem{p}, "error istio-gateway-condition spec.listeners[1].name:")
}

// The labels of a Namespace that the input lacks may well satisfy the listener.
func TestRefusalByANamespaceSelector(t *testing.T) {
	const namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"
	selecting := strings.Replace(apiGateway, "port: 443,", "port: 443, allowedRoutes: {namespaces: {from: Selector}},", 1)
	for _, tt := range []struct{ name, gateway, namespace, reason, want string }{
		{"unknown labels", selecting, "", "NotAllowedByListeners", "warning ...add Namespace shop to the input"},
		{"known labels", selecting, namespace, "NotAllowedByListeners", "error"},
		{"no selector", apiGateway, "", "NotAllowedByListeners", "error"},
		{"another reason", selecting, "", "NoMatchingListenerHostname", "error"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, translation := translateFor(t, edge(), manifest(t, "a.yaml", tt.gateway, httpRoute, tt.namespace))
			c := translation.cluster
			p := c.explain(c.object("HTTPRoute", "shop/cart"), statusCondition{Parent: "edge", Type: "Accepted", Reason: tt.reason})
			expectProblems(t, []Problem{p}, tt.want)
		})
	}
}

func TestOnlyTheBackendWithAWrongPortIsReported(t *testing.T) {
	backends := "{name: cart, port: 80}, {name: login, port: 81}, {name: cart, port: 81}"
	c := checkerOver(t, "shop", cartInScope(), apiGateway, strings.Replace(httpRoute, "{name: cart, port: 80}", backends, 1))
	c.uses = []use{{
		sources:  []*Object{c.cluster.object("HTTPRoute", "shop/cart")},
		clusters: []string{c.addCartCluster(""), "outbound|81||" + checkedHost},
	}}
	c.checkBackends()
	expectProblems(t, c.problems, "warning istio-host-unknown spec.rules[0].backendRefs[2].port: ...no port 81...its ports are 80")
}
