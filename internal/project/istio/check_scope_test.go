package istio

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

func TestWhyADestinationRuleIsUnused(t *testing.T) {
	const (
		notExported = "warning istio-rule-not-visible spec.exportTo: ...leaves out its namespace "
		unexplained = "warning istio-rule-not-visible spec.host: istiod does not apply the rule"
	)
	for _, tt := range []struct {
		name, caller, namespace, spec string
		applied                       []string
		want                          string
	}{
		{"in a third namespace", "web", "ops", "", nil,
			"warning istio-rule-not-visible metadata.namespace: ...only in web, shop, istio-system; move the rule to namespace shop"},
		{"in the caller's namespace", "web", "web", "", nil, unexplained},
		{"in the service's namespace", "web", "shop", "", nil, unexplained},
		{"in the root namespace", "web", "istio-system", "", nil, unexplained},
		{"hidden by the caller's own", "web", "shop", "", []string{"web/own"},
			"warning istio-rule-shadowed spec.host: ...uses only DestinationRule web/own (line 5)"},
		{"private", "web", "shop", `exportTo: ["."]`, nil, notExported + "web"},
		{"exported to others", "shop", "shop", "exportTo: [ops]", nil, notExported + "shop"},
		{"exported to all", "web", "shop", `exportTo: ["*"]`, nil, unexplained},
		{"exported to the caller", "web", "shop", "exportTo: [web]", nil, unexplained},
		{"private to the caller", "shop", "shop", `exportTo: ["."]`, nil, unexplained},
	} {
		t.Run(tt.name, func(t *testing.T) {
			objects := []string{networkingRule("DestinationRule", tt.namespace+"/cart", "host: "+checkedHost+", "+tt.spec)}
			for _, ref := range tt.applied {
				objects = append(objects, networkingRule("DestinationRule", ref, "host: "+checkedHost))
			}
			c := checkerOver(t, tt.caller, cartInScope(tt.applied...), objects...)
			c.checkDestinationRules()
			expectProblems(t, c.problems)
			expectProblems(t, c.unused, tt.want)
		})
	}
}

func TestMergedRulesKeepTheOldestSubset(t *testing.T) {
	c := checkerOver(t, "shop", cartInScope("shop/a", "shop/b"),
		networkingRule("DestinationRule", "shop/a", "host: cart, subsets: [{name: v1}]"),
		networkingRule("DestinationRule", "shop/b", "host: cart, subsets: [{name: v2}, {name: v1}]"))
	c.checkDestinationRules()
	expectProblems(t, c.problems, `warning istio-rule-shadowed spec.subsets[1].name: subset "v1"...older DestinationRule shop/a`)
}

func TestWhyAVirtualServiceIsUnused(t *testing.T) {
	for _, tt := range []struct {
		name, spec string
		want       []string
	}{
		{"a partly qualified host", "hosts: [cart.shop]",
			[]string{"warning istio-host-unknown spec.hosts[0]: ...did you mean " + checkedHost + "?"}},
		{"outside the caller's scope", "hosts: [cart]",
			[]string{"warning istio-rule-not-visible spec.hosts[0]: istiod does not apply these routes"}},
		{"a delegate", "", nil},
		{"for a gateway", "hosts: [cart], gateways: [edge]", nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			spec := "http: [{route: [{destination: {host: cart}}]}], " + tt.spec
			c := checkerOver(t, "shop", cartInScope(), networkingRule("VirtualService", "shop/cart", spec))
			c.checkVirtualServices()
			expectProblems(t, c.unused, tt.want...)
		})
	}
}

func TestSidecarsUseOneVirtualServiceForAHost(t *testing.T) {
	const spec = "hosts: [cart], http: [{route: [{destination: {host: cart}}]}]"
	chosen := cartInScope()
	chosen.VirtualServices = []string{"shop/a", "shop/b"}
	c := checkerOver(t, "shop", chosen,
		networkingRule("VirtualService", "shop/a", spec), networkingRule("VirtualService", "shop/b", spec))
	c.uses = []use{{host: checkedHost, virtualService: "shop/a", sources: []*Object{c.cluster.object("VirtualService", "shop/a")}}}
	c.checkVirtualServices()
	expectProblems(t, c.problems)
	expectProblems(t, c.unused, "warning istio-rule-shadowed spec.hosts[0]: ...uses only VirtualService shop/a")
}

func TestRoutesThatAreNeverChosen(t *testing.T) {
	const api, v2 = "{match: [{uri: {prefix: /api}}]}", "{match: [{uri: {prefix: /api/v2}}]}"
	second := []string{"warning route-shadowed spec.http[1]...the earlier route spec.http[0] matches all of its requests"}
	for _, tt := range []struct {
		routes    string
		generated []string // the prefixes of istiod's routes
		want      []string
	}{
		{"{name: a}, {name: b}", []string{"/"}, second},
		{"{match: [{uri: {prefix: /}}]}, " + api, []string{"/"}, second},
		{api + ", " + v2, []string{"/api", "/api/v2"}, second},
		{v2 + ", " + api, []string{"/api/v2", "/api"}, nil},
		{v2 + ", " + api, []string{"/api/v2", "/api", "/api/v2", "/api"}, nil}, // for two Gateways
		{"{match: [{uri: {prefix: /api}}, {uri: {prefix: /api/v2}}]}", []string{"/api", "/api/v2"}, nil},
		{"{match: [{sourceLabels: {app: web}}]}, {name: b}", []string{"/"}, nil},
		{"{match: [{uri: {prefix: /api}, port: 80}]}, " + v2, []string{"/api", "/api/v2"}, nil},
		{"{match: [{uri: {prefix: /api}}], delegate: {name: inner}}, " + v2, []string{"/api", "/api/v2"},
			[]string{"warning route-shadowed spec.http[1]...spec.http[0] of VirtualService shop/inner"}},
	} {
		t.Run(tt.routes, func(t *testing.T) {
			c := checkerOver(t, "shop", cartInScope(), networkingRule("VirtualService", "shop/cart", "http: ["+tt.routes+"]"),
				networkingRule("VirtualService", "shop/inner", "http: [{name: a}]"))
			host := &routev3.VirtualHost{}
			for _, prefix := range tt.generated {
				u := routeUse(host, &routev3.Route{Match: &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: prefix}}})
				u.sources = []*Object{c.cluster.object("VirtualService", "shop/cart")}
				c.uses = append(c.uses, u)
			}
			c.checkRouteOrder()
			expectProblems(t, c.problems, tt.want...)
		})
	}
}

func TestRouteToAHiddenService(t *testing.T) {
	chosen := cartInScope()
	chosen.Services[0].Visible = false
	c := checkerOver(t, "shop", chosen,
		networkingRule("VirtualService", "shop/web", "hosts: [web], http: [{route: [{destination: {host: cart}}]}]"))
	c.checkDestinations(c.cluster.object("VirtualService", "shop/web"), []use{{clusters: []string{"outbound|80||" + checkedHost}}})
	expectProblems(t, c.problems,
		"warning istio-host-unknown spec.http[0].route[0].destination.host: a Sidecar or an exportTo hides "+checkedHost)
}
