package istio

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/document"
)

func TestObjectsThatWaitForVariables(t *testing.T) {
	for replicas, want := range map[string]bool{`"${REPLICAS}"`: true, `"${REPLICAS"`: false, "three": false} {
		m := manifest(t, "a.yaml", strings.Replace(cartDeployment, "replicas: 3", "replicas: "+replicas, 1))
		if got := m.Objects[0].needsVariables("replicas is not a number"); got != want {
			t.Errorf("%s: got %t", replicas, got)
		}
	}
}

func TestHostsThatAreCertainlyMissing(t *testing.T) {
	toLogin := replacedOnce(t, httpRoute, "name: cart, port", "name: login, port")
	release := "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: a}}"
	for _, tt := range []struct {
		name, file, host string
		objects          []string
		want             bool
	}{
		{"a typing error", "a.yaml", "crat.shop" + serviceSuffix, nil, false},
		{"a short DNS name", "a.yaml", "cart.shop", nil, true},
		{"a longer DNS name", "a.yaml", "cart.shop.svc", nil, true},
		{"in a live namespace", "k8s://shop?objects", "login.shop" + serviceSuffix, nil, true},
		{"beside a live namespace", "k8s://shop?objects", "login.bank" + serviceSuffix, nil, false},
		{"a backend among plain manifests", "a.yaml", "login.shop" + serviceSuffix, []string{toLogin}, true},
		{"a backend beside a chart", "a.yaml", "login.shop" + serviceSuffix, []string{toLogin, release}, false},
	} {
		objects := append([]string{cartService, cartDeployment}, tt.objects...)
		_, translation := translateFor(t, Options{OnlyManifests: true}, manifest(t, tt.file, objects...))
		if got := translation.cluster.doubtAboutHost(tt.host) == nil; got != tt.want {
			t.Errorf("%s: certain = %t", tt.name, got)
		}
	}
}

func template(file, kind string) *Manifest {
	return Scan(file, []byte("apiVersion: v1\nkind: "+kind+"\nmetadata: {name: \"{{ .Release.Name }}\"}\n"), document.Limits{})
}

func TestDoubtsAboutAService(t *testing.T) {
	const host = "cart.shop" + serviceSuffix
	other := func(object, old, replacement string) *Manifest {
		return manifest(t, "b.yaml", replacedOnce(t, object, old, replacement))
	}
	chosen := other(cartDeployment, "labels: {app: cart}", "labels: {app: cart, v: b}")
	chosen.Chosen = true
	patch := other(rule, "host: cart", "host: cart, subsets: []")
	patch.Treatment = rendering.Treatment{Patch: true, Command: "kustomize build prod"}
	unused := other(rule, "host: cart", "host: cart, subsets: []")
	unused.Unused = true
	for _, tt := range []struct {
		name                  string
		second                *Manifest
		port, subset, podsAre string // the start of each doubt's advice
	}{
		{name: "other replicas", second: other(cartDeployment, "replicas: 3", "replicas: 4")},
		{name: "other labels", second: other(cartDeployment, "labels: {app: cart}", "labels: {app: cart, v: b}"), podsAre: "pass the file"},
		{name: "labels in a named file", second: chosen},
		{name: "other subsets", second: other(rule, "host: cart", "host: cart, subsets: []"), subset: "pass the file", podsAre: "pass the file"},
		{name: "other ports", second: other(cartService, "port: 80", "port: 81"), port: "pass the file", subset: "pass the file", podsAre: "pass the file"},
		{name: "a patch", second: patch, subset: "use --render 'kustomize build prod'", podsAre: "use --render 'kustomize"},
		{name: "an overlay that is not rendered", second: unused},
		{name: "its template", second: template("cart/templates/a.yaml", "Deployment"), podsAre: "use --render 'helm"},
		{name: "another template", second: template("blog/templates/a.yaml", "Deployment")},
		{name: "a template of another kind", second: template("cart/templates/a.yaml", "Secret")},
	} {
		_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", cartService, cartDeployment, rule), tt.second)
		c := translation.cluster
		for i, d := range []*doubt{c.doubtAboutService(host), c.doubtAboutRules(host, ""), c.doubtAboutEndpoints(host)} {
			want := []string{tt.port, tt.subset, tt.podsAre}[i]
			if (d == nil) != (want == "") || d != nil && !strings.HasPrefix(d.advice, want) {
				t.Errorf("%s: doubt %d is %v, want %q", tt.name, i, d, want)
			}
		}
		if got := slices.Contains(c.unknownEndpoints, host); got != (tt.podsAre != "") {
			t.Errorf("%s: empty clusters are untraced: %t", tt.name, got)
		}
	}
}

func TestServicesWhosePodsMayBeElsewhere(t *testing.T) {
	for workload, want := range map[string]bool{"till:till": true, "till:cart": false, "cart:till": false} {
		name, label, _ := strings.Cut(workload, ":")
		deployment := "{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, spec: {template: {metadata: {labels: {app: " + label + "}}}}}"
		_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", replacedOnce(t, cartService, "app: cart", "app: basket"), deployment))
		if got := slices.Contains(translation.cluster.unknownEndpoints, "cart.shop"+serviceSuffix); got != want {
			t.Errorf("beside %s: got %t", workload, got)
		}
	}
}

func TestRoutesThatAGatewayMayHave(t *testing.T) {
	canary := func(service string) *Manifest {
		return manifest(t, "b.yaml", "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: a}, spec: {service: {"+service+"}}}")
	}
	ingress := func(class string) *Manifest {
		return manifest(t, "b.yaml", "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {ingressClassName: "+class+"}}")
	}
	for _, tt := range []struct {
		other *Manifest
		want  string
	}{
		{canary("hosts: [a.example]"), "Canary shop/a"},
		{canary(`hosts: ["*.example"]`), "Canary shop/a"},
		{canary("hosts: [b.example]"), ""},
		{canary("port: 80"), ""},
		{ingress("istio"), "Ingress shop/a"},
		{ingress("nginx"), ""},
		{template("b.yaml", "VirtualService"), "the template b.yaml"},
		{template("b.yaml", "Service"), ""},
		{manifest(t, "b.yaml", virtualServiceYAML("a", `hosts: ["${HOST}"]`)), "unsubstituted variables"},
	} {
		_, translation := translateFor(t, edge(), manifest(t, "a.yaml", classicGateway), tt.other)
		if got := translation.Sidecars[0].OtherRoutes("a.example:80"); !strings.Contains(got, tt.want) || tt.want == "" && got != "" {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
