package istio

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/text/document"
)

const (
	classicGateway = `{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: edge}, spec: {selector: {istio: ingressgateway}}}`
	apiGateway     = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge}, spec: {gatewayClassName: istio,
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: edge-tls}]}}]}}`
	httpRoute = `{apiVersion: gateway.networking.k8s.io/v1beta1, kind: HTTPRoute, metadata: {name: cart},
  spec: {parentRefs: [{name: edge}], rules: [{matches: [{method: GET}], backendRefs: [{name: cart, port: 80}]}]}}`
	ingress = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: ingress, namespace: infra},
  spec: {template: {metadata: {labels: {istio: ingressgateway, tier: public}}}}}`
)

func edge() Options {
	return Options{Workloads: []Workload{{Namespace: "shop", Name: "edge", Gateway: true}}}
}

// sent returns the bodies of the request's objects of a kind.
func (r *recorder) sent(kind string) string {
	var bodies []string
	for _, o := range r.request.Objects {
		if o.Kind == kind {
			bodies = append(bodies, string(o.Body))
		}
	}
	return strings.Join(bodies, "\n")
}

func TestGatewayProxies(t *testing.T) {
	for _, tt := range []struct {
		name    string
		options Options
		objects []string
		want    string
	}{
		{"assumed", edge(), []string{classicGateway}, "istio-system map[app:istio-ingressgateway istio:ingressgateway]"},
		{"Deployment", edge(), []string{classicGateway, ingress}, "infra map[istio:ingressgateway tier:public]"},
		{
			"named by its Deployment", Options{Workloads: []Workload{{Namespace: "infra", Name: "ingress"}}},
			[]string{classicGateway, ingress}, "infra map[istio:ingressgateway tier:public]",
		},
		{"Gateway API", edge(), []string{apiGateway}, "shop map[gateway.networking.k8s.io/gateway-name:edge]"},
	} {
		r, _ := translateFor(t, tt.options, manifest(t, "a.yaml", tt.objects...))
		if sent := r.request.Sidecars[0]; !sent.Gateway || fmt.Sprint(sent.Namespace, " ", sent.Labels) != tt.want {
			t.Errorf("%s: sent %+v, want a gateway with %s", tt.name, sent, tt.want)
		}
	}
}

func TestWhatGatewayAPINeeds(t *testing.T) {
	secret := `{apiVersion: v1, kind: Secret, metadata: {name: edge-tls}, stringData: {tls.key: private}}`
	r, _ := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, httpRoute, secret))
	for kind, want := range map[string]string{
		"Service":   `"port":443`,
		"Secret":    `"name":"edge-tls"`,
		"Namespace": `"kubernetes.io/metadata.name":"shop"`,
		"HTTPRoute": `"path":{"type":"PathPrefix","value":"/"}`,
	} {
		if got := r.sent(kind); !strings.Contains(got, want) || strings.Contains(got, "private") {
			t.Errorf("sent %s for the %s, want %s", got, kind, want)
		}
	}
}

func TestOtherControllers(t *testing.T) {
	objects := []string{strings.Replace(apiGateway, "istio", "public", 1), httpRoute,
		`{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: public}, spec: {controllerName: ` + envoyGatewayController + `}}`}
	options := edge()
	options.Companion = new(recorder).run
	_, err := Translate(t.Context(), []*Manifest{manifest(t, "a.yaml", objects...)}, &options)
	if !errors.As(err, new(outcome.ArgumentError)) || !strings.Contains(err.Error(), envoyGatewayController) {
		t.Errorf("got %v", err)
	}
	m := manifest(t, "a.yaml", objects...)
	r, translation := translateFor(t, Options{All: true}, m)
	notes := findUnevaluated([]*Manifest{m}, translation).Notes("edsctl validate .").Format(nil)
	if len(r.request.Objects) > 0 || len(notes) != 1 || !strings.Contains(notes[0], "HTTPRoute default/cart") || !strings.Contains(notes[0], "egctl config") {
		t.Errorf("sent %d objects, with the notes %q", len(r.request.Objects), notes)
	}
}

func TestAllCallers(t *testing.T) {
	deployment := func(name, app string) string {
		return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {template: {metadata: {labels: {app: %s}}}}}`, name, app)
	}
	_, translation := translateFor(t, Options{All: true, Workloads: inShop("")}, manifest(t, "a.yaml",
		classicGateway, strings.Replace(classicGateway, "edge", "second", 1), ingress,
		deployment("plain", "plain"), deployment("web-1", "web"), deployment("web-2", "web"), deployment("batch", "batch"),
		`{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a}, spec: {workloadSelector: {labels: {app: batch}}}}`,
		`{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: a}, spec: {http: [{match: [{sourceLabels: {app: web}}]}]}}`,
		`{apiVersion: v1, kind: Namespace, metadata: {name: infra, labels: {istio-injection: disabled}}}`))
	var got []string
	for _, s := range translation.Sidecars {
		got = append(got, strings.Join(callerNames(s.Callers), "+"))
	}
	if want := []string{"shop/gateway/edge+shop/gateway/second", "shop", "shop/batch", "shop/web-1+shop/web-2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExpectedNamespace(t *testing.T) {
	ruleFor := func(namespace string) string {
		return strings.Replace(rule, "host: cart", "host: cart."+namespace+serviceSuffix, 1)
	}
	for want, objects := range map[string][]string{
		"store":          {cartService, ruleFor("store")},
		defaultNamespace: {cartService, ruleFor("a"), ruleFor("b")},
	} {
		if got := new(Options).apply([]*Manifest{manifest(t, "a.yaml", objects...)}).namespace; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestConditionPlaces(t *testing.T) {
	_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, httpRoute))
	c := translation.cluster
	for want, k := range map[string]statusCondition{
		"info spec.rules[0].backendRefs[0].name": {Type: "ResolvedRefs", Reason: "BackendNotFound", Message: "backend(cart.shop.svc.cluster.local) not found"},
		"error spec.parentRefs[0].name":          {Type: "Accepted", Reason: "NotAllowedByListeners", Parent: "edge"},
	} {
		if p := c.explain(c.object("HTTPRoute", "shop/cart"), k); fmt.Sprint(p.Severity, " ", p.Path) != want {
			t.Errorf("%s: got %s at %s, want %s", k.Reason, p.Severity, p.Path, want)
		}
	}
}

func TestMeshLayers(t *testing.T) {
	configMap := func(name, mesh string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {mesh: %q}}`, name, mesh)
	}
	for want, objects := range map[string][]string{
		`{"a":1,"b":2}`: {configMap("istio-asm-1", "b: 2"), configMap(sharedPrefix+"-asm-1", "{a: 1, b: 1}")},
		`{"a":"old"}`: {configMap("istio-old", "a: old"), configMap("istio-new", "a: new"),
			`{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio.io/rev: old}}}`},
		`{"a":{"b":1,"c":2}}`: {`{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator,
  spec: {meshConfig: {a: {c: 2}}, values: {meshConfig: {a: {b: 1, c: 1}}}}}`},
	} {
		if r, _ := translateFor(t, Options{}, manifest(t, "a.yaml", objects...)); r.request.Mesh != want {
			t.Errorf("got %s, want %s", r.request.Mesh, want)
		}
	}
}

func TestRolloutWithWorkloadRef(t *testing.T) {
	r, _ := translateFor(t, Options{Zones: zones("east/a")}, manifest(t, "a.yaml", cartService,
		strings.Replace(cartDeployment, "replicas: 3", "replicas: 0", 1),
		`{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: cart}, spec: {replicas: 2, workloadRef: {kind: Deployment, name: cart}}}`))
	if got := r.endpoints(t); got != "east.a:8080 east.a:8080" {
		t.Errorf("got the endpoints %q", got)
	}
}

func TestProgramsAreNotManifests(t *testing.T) {
	for name, start := range map[string]string{"apply.sh": "", "apply": "#!/bin/sh\n", "mesh.jsonnet": ""} {
		if m := Scan(name, []byte(start+"cat <<EOF\napiVersion: v1\nkind: Service\nEOF\n"), document.Limits{}); m != nil {
			t.Errorf("%s is read as a manifest", name)
		}
	}
}

func TestConditionOfSeveralListeners(t *testing.T) {
	_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, httpRoute))
	c := translation.cluster
	k := statusCondition{Type: "Accepted", Reason: "NotAllowedByListeners", Parent: "edge", Message: "b; a; b"}
	if got, want := c.explain(c.object("HTTPRoute", "shop/cart"), k).Message, "istiod reports NotAllowedByListeners: a; b"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func findUnevaluated(manifests []*Manifest, t *Translation) (u Unevaluated) {
	u.Add(manifests, t)
	return u
}
