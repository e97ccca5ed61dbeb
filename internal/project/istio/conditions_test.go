package istio

import (
	"strings"
	"testing"
)

func TestConditionSeverities(t *testing.T) {
	backend := statusCondition{Type: "ResolvedRefs", Reason: "BackendNotFound", Message: "backend(cart.shop.svc.cluster.local) not found"}
	parent := statusCondition{Type: "Accepted", Reason: "NoMatchingParent", Parent: "edge", Message: `parent service: "edge" not found`}
	hostname := func(name string) statusCondition {
		return statusCondition{Type: "Accepted", Reason: "NoMatchingListenerHostname", Message: "no hostnames matched " + name}
	}
	named := func(name string) string { return strings.Replace(cartService, "name: cart", "name: "+name, 1) }
	withListener := replacedOnce(t, apiGateway, "listeners: [{", `listeners: [{hostname: "*.${DOMAIN}", `)
	withVariable := strings.Replace(httpRoute, "rules:", `hostnames: ["a.${DOMAIN}"], rules:`, 1)
	for _, tt := range []struct {
		name, object string
		condition    statusCondition
		want         string
	}{
		{"backend elsewhere", named("login"), backend, "info"},
		{"misspelled backend", named("carts"), backend, "info"},
		{"parent elsewhere", named("login"), parent, "info"},
		{"hostname", "", hostname("a.example"), "error"},
		{"variable in the listener", withListener, hostname("a.example"), "info"},
		{"variable in the route", withVariable, hostname("a.example"), "info"},
		{"parameters", "", statusCondition{Reason: "InvalidParameters", Message: "ConfigMap shop/a does not exist"}, "warning"},
		{"kind of parameters", "", statusCondition{Reason: "InvalidParameters", Message: "unknown kind"}, "error"},
	} {
		_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, httpRoute, tt.object))
		c := translation.cluster
		if p := c.explain(c.object("HTTPRoute", "shop/cart"), tt.condition); p.Severity.String() != tt.want {
			t.Errorf("%s: got %s: %s", tt.name, p.Severity, p.Message)
		}
	}
}

func TestGatewayParameters(t *testing.T) {
	gateway := strings.Replace(apiGateway, "listeners:", "infrastructure: {parametersRef: {kind: ConfigMap, name: options}}, listeners:", 1)
	for _, tt := range []struct {
		file, metadata string
		sent           bool
	}{
		{"a.yaml", "name: options", true},
		{"a.yaml", "name: other", false},
		{"a.yaml", "name: options, namespace: other", false},
		{"k8s://shop?objects", "name: other", true},
	} {
		r, _ := translateFor(t, edge(), manifest(t, tt.file, gateway, "{apiVersion: v1, kind: ConfigMap, metadata: {"+tt.metadata+"}}"))
		if got := r.sent("ConfigMap"); strings.Contains(got, `"options"`) != tt.sent {
			t.Errorf("%s with %s: sent %q", tt.file, tt.metadata, got)
		}
	}
}
