package istio

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

// routeThrough returns a route whose Gateway is in a namespace. Either namespace may be empty.
func routeThrough(name, own, parent string) string {
	return fmt.Sprintf(`{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s, namespace: %q},
  spec: {parentRefs: [{name: edge, namespace: %q}]}}`, name, own, parent)
}

func TestGatewaysGoWhereRoutesLook(t *testing.T) {
	const (
		infra   = `{apiVersion: v1, kind: Namespace, metadata: {name: infra}}`
		service = `{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: a}, spec: {gateways: [infra/edge]}}`
	)
	first := routeThrough("a", "shop", "infra")
	for _, tt := range []struct {
		name, gateway string
		routes        []string
		want          string
		warnings      int
	}{
		{"parentRef", apiGateway, []string{first}, "infra", 0},
		{"the route's own", apiGateway, []string{routeThrough("a", "shop", "")}, "shop", 0},
		{"VirtualService", classicGateway, []string{service}, "infra", 0},
		{"other kind", classicGateway, []string{first}, "default", 0},
		{"disagreement", apiGateway, []string{infra, first, routeThrough("b", "shop", "")}, "default", 0},
		{"a route in default", apiGateway, []string{infra, first, routeThrough("b", "", "")}, "default", 0},
		{"typing error", apiGateway, []string{infra, first, routeThrough("b", "shop", "infar")}, "infra", 0},
		{"stated", strings.Replace(apiGateway, "name: edge}", "name: edge, namespace: web}", 1), []string{first}, "web", 1},
	} {
		gateway := manifest(t, "gateway/a.yaml", tt.gateway)
		other := manifest(t, "other/a.yaml", cartService)
		_, translation := translateFor(t, Options{All: true}, gateway, other, manifest(t, "routes/a.yaml", tt.routes...))
		warnings := 0
		for _, p := range translation.cluster.misnamedGateways() {
			if p.Severity > diag.Info {
				warnings++
			}
		}
		if got := gateway.Objects[0].Namespace; got != tt.want || warnings != tt.warnings {
			t.Errorf("%s: the Gateway is in %s with %d warnings, want %s with %d", tt.name, got, warnings, tt.want, tt.warnings)
		}
		if got := other.Objects[0].Namespace; got != defaultNamespace {
			t.Errorf("%s: an unrelated Service is in %s", tt.name, got)
		}
	}
}

func TestConditionsThatRestOnAGuess(t *testing.T) {
	gateway := strings.Replace(apiGateway, "name: edge}", "name: edge, namespace: infra}", 1)
	condition := statusCondition{Type: "Accepted", Reason: "NotAllowedByListeners", Message: `namespace "default" is not allowed`}
	for namespace, want := range map[string]diag.Severity{"": diag.Info, "default": diag.Error} {
		m := manifest(t, "a.yaml", routeThrough("a", namespace, "infra"), gateway)
		_, translation := translateFor(t, Options{All: true}, m)
		if got := translation.cluster.explain(m.Objects[0], condition); got.Severity != want {
			t.Errorf("in namespace %q: got %+v, want %s", namespace, got, want)
		}
	}
}

func TestGatewayInAnotherRendering(t *testing.T) {
	routes := manifest(t, "routes.yaml", httpRoute)
	_, own := translateFor(t, Options{}, routes)
	_, other := translateFor(t, Options{}, manifest(t, "chart", apiGateway))
	route := Definition{routes.Objects[0].Object, routes.File}
	if _, why := own.find(route); why != "its Gateway shop/edge is not in the input" {
		t.Errorf("alone: got %q", why)
	}
	own.Siblings = []*Translation{own, other}
	if _, why := own.find(route); why != "its Gateway shop/edge is in chart, and each rendering is translated on its own" {
		t.Errorf("beside a rendering: got %q", why)
	}
}

func TestWordsForWhatIsLeftOut(t *testing.T) {
	broken := Scan("a.yaml", []byte("apiVersion: v1\n- kind: Service\n"), document.Limits{})
	nameless := manifest(t, "a.yaml", `{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator}`)
	changed := strings.Replace(rule, "host: cart", "host: web", 1)
	_, twice := translateFor(t, Options{}, manifest(t, "a.yaml", rule), manifest(t, "b.yaml", changed))
	for got, want := range map[string]string{
		broken.broken.Message:                                        "YAML syntax error: end of map not found",
		nameless.Objects[0].withPlace():                              "IstioOperator (a.yaml:1)",
		oneLine("3 errors occurred:\n\t* a\n\t* b\n\t* a\n\n") + ".": "a; b.",
		strings.Join(twice.Notes.Format(nil), "\n"):                  "the overridden definitions in a.yaml were not checked",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestConflictsBetweenOverlays(t *testing.T) {
	loser := manifest(t, "dev.yaml", rule).Objects[0]
	overlay := manifest(t, "prod.yaml", rule).Objects[0]
	base := manifest(t, "base.yaml", rule).Objects[0]
	for _, tt := range []struct {
		winners []*Object
		want    diag.Severity
	}{
		{[]*Object{overlay}, diag.Info},
		{[]*Object{overlay, base}, diag.Warning},
		{nil, diag.Warning},
	} {
		c := &checker{Translation: &Translation{alternatives: func(_, b string) bool { return b == "prod.yaml" }}}
		c.reportConflict(loser.problem(ruleShadowed, diag.Warning, loser.Node, "ignored"), tt.winners...)
		if got := c.problems[0].Severity; got != tt.want {
			t.Errorf("beside %v: got %s, want %s", tt.winners, got, tt.want)
		}
	}
}
