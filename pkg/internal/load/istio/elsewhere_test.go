package istio

import (
	"slices"
	"strings"
	"testing"
)

func TestIsMistaken(t *testing.T) {
	objects := []string{
		cartService, strings.Replace(cartService, "name: cart", "name: auth-service", 1),
		strings.ReplaceAll(cartDeployment, "cart", "search"),
		`{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: a}, spec: {hosts: [api.example.com]}}`,
	}
	_, files := translateFor(t, Options{}, manifest(t, "a.yaml", objects...))
	_, live := translateFor(t, Options{}, manifest(t, "k8s://shop?objects", objects...))
	for _, tt := range []struct {
		host        string
		files, live bool
	}{
		{"grafana.shop" + serviceSuffix, false, true},
		{"grafana.metrics" + serviceSuffix, false, false},
		{"crat.shop" + serviceSuffix, true, true},
		{"crat.metrics" + serviceSuffix, false, false},
		{"core.shop" + serviceSuffix, false, true},
		{"auth-srvce.shop" + serviceSuffix, true, true},
		{"auth-srvc.shop" + serviceSuffix, false, true},
		{"user-service.shop" + serviceSuffix, false, true},
		{"service.shop" + serviceSuffix, true, true},
		{"auth.shop" + serviceSuffix, false, true},
		{"cart.shpo" + serviceSuffix, true, true},
		{"search.shop" + serviceSuffix, true, true},
		{"search.metrics" + serviceSuffix, false, false},
		{"grafana.shop", true, true},
		{"cart.metrics", true, true},
		{"grafana.metrics.svc", true, true},
		{"grafana.metrics.svc.cluster", true, true},
		{"grafana.metrics.scv.cluster.local", true, true},
		{"api.exmaple.com", true, true},
		{"cart.shop.example.org", false, true},
		{"example.org", false, true},
	} {
		if got := files.cluster.isMistaken(tt.host); got != tt.files {
			t.Errorf("%s in files: got %t", tt.host, got)
		}
		if got := live.cluster.isMistaken(tt.host); got != tt.live {
			t.Errorf("%s in a cluster: got %t", tt.host, got)
		}
	}
}

func TestClustersThatMayBeElsewhere(t *testing.T) {
	toBlog := virtualServiceYAML("a", "hosts: [a.example.com], http: [{route: [{destination: {host: cart.blog"+serviceSuffix+"}}]}]")
	blog := "{apiVersion: v1, kind: Namespace, metadata: {name: blog}}"
	for _, tt := range []struct {
		cluster string
		guessed bool // the namespace of Service cart
		want    bool
	}{
		{"outbound|80||grafana.shop" + serviceSuffix, false, true},
		{"outbound|80||crat.shop" + serviceSuffix, false, false},
		{"outbound|81||db.example.com", false, false}, // the proxy has the host, but not this port
		{"outbound|80||cart.blog" + serviceSuffix, false, false},
		{"outbound|80||cart.blog" + serviceSuffix, true, true},
		{"grafana", false, false},
	} {
		_, translation := translateFor(t, Options{Workloads: inShop("")}, manifest(t, "a.yaml", cartService, toBlog, blog))
		all[*service](translation.cluster)[0].source.guessed = tt.guessed
		s := &Sidecar{translation: translation, scope: scope{Services: []meshService{{Host: "*.example.com"}}}}
		if got := s.MayBeElsewhere(tt.cluster); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestServicesWhosePodsMayBeElsewhere(t *testing.T) {
	deployment := func(name, label string) string {
		return "{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, spec: {template: {metadata: {labels: {" + label + "}}}}}"
	}
	other := deployment("till", "app: till")
	for _, tt := range []struct {
		name, selector, workload string
		options                  Options
		want                     bool
	}{
		{name: "nothing resembles it", selector: "app: cart", workload: other, want: true},
		{name: "only manifests", selector: "app: cart", workload: other, options: Options{OnlyManifests: true}},
		{name: "comparison", selector: "app: cart", workload: other, options: Options{Compared: true}},
		{name: "misspelt value", selector: "app: tlil", workload: other},
		{name: "other key", selector: "name: till", workload: other},
		{name: "label with its name", selector: "app: basket", workload: deployment("till", "app: cart")},
		{name: "workload with its name", selector: "app: basket", workload: deployment("cart", "app: till")},
	} {
		svc := replacedOnce(t, cartService, "app: cart", tt.selector)
		_, translation := translateFor(t, tt.options, manifest(t, "a.yaml", svc, tt.workload))
		if got := slices.Contains(translation.cluster.unknownEndpoints, "cart.shop"+serviceSuffix); got != tt.want {
			t.Errorf("%s: got %t", tt.name, got)
		}
	}
}

func TestSelfContainedInput(t *testing.T) {
	object := func(apiVersion string) string {
		return "{apiVersion: " + apiVersion + ", kind: A, metadata: {name: a}}"
	}
	for _, tt := range []struct {
		namespace, object, other string
		want                     bool
	}{
		{"shop", cartDeployment, object("rbac.authorization.k8s.io/v1"), true},
		{"shop", cartDeployment, object("security.istio.io/v1"), true},
		{"shop", cartDeployment, object("helm.toolkit.fluxcd.io/v2"), false},
		{"shop", cartDeployment, object(groupKustomize + "/v1beta1"), false},
		{"shop", rule, "", false},
		{"istio-system", cartDeployment, "", false},
	} {
		options := Options{OnlyManifests: true, Workloads: []Workload{{Namespace: tt.namespace}}}
		_, translation := translateFor(t, options, manifest(t, "a.yaml", cartService, tt.object, tt.other))
		if got := translation.cluster.isMistaken("login." + tt.namespace + serviceSuffix); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestConditionSeverities(t *testing.T) {
	backend := statusCondition{Type: "ResolvedRefs", Reason: "BackendNotFound", Message: "backend(cart.shop.svc.cluster.local) not found"}
	parent := statusCondition{Type: "Accepted", Reason: "NoMatchingParent", Parent: "edge", Message: `parent service: "edge" not found`}
	hostname := func(name string) statusCondition {
		return statusCondition{Type: "Accepted", Reason: "NoMatchingListenerHostname", Message: "no hostnames matched " + name}
	}
	named := func(name string) string { return strings.Replace(cartService, "name: cart", "name: "+name, 1) }
	withVariable := strings.Replace(httpRoute, "rules:", `hostnames: ["a.${DOMAIN}"], rules:`, 1)
	for _, tt := range []struct {
		name, object string
		condition    statusCondition
		want         string
	}{
		{"backend elsewhere", named("login"), backend, "info"},
		{"misspelled backend", named("carts"), backend, "warning"},
		{"parent elsewhere", named("login"), parent, "info"},
		{"misspelled parent", named("edges"), parent, "warning"},
		{"hostname", "", hostname("a.example"), "error"},
		{"variable in the listener", "", hostname(`"*.${DOMAIN}"`), "info"},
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
