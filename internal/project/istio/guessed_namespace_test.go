package istio

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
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
	}{
		{"parentRef", apiGateway, []string{first}, "infra"},
		{"the route's own", apiGateway, []string{routeThrough("a", "shop", "")}, "shop"},
		{"VirtualService", classicGateway, []string{service}, "infra"},
		{"other kind", classicGateway, []string{first}, "default"},
		{"disagreement", apiGateway, []string{infra, first, routeThrough("b", "shop", "")}, "default"},
		{"stated", strings.Replace(apiGateway, "name: edge}", "name: edge, namespace: web}", 1), []string{first}, "web"},
	} {
		gateway := manifest(t, "gateway/a.yaml", tt.gateway)
		other := manifest(t, "other/a.yaml", cartService)
		translateFor(t, Options{All: true}, gateway, other, manifest(t, "routes/a.yaml", tt.routes...))
		if got := gateway.Objects[0].Namespace; got != tt.want {
			t.Errorf("%s: the Gateway is in %s, want %s", tt.name, got, tt.want)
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

func TestWordsForWhatIsLeftOut(t *testing.T) {
	broken := Scan("a.yaml", []byte("apiVersion: v1\n- kind: Service\n"), document.Limits{})
	nameless := manifest(t, "a.yaml", `{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator}`)
	changed := strings.Replace(rule, "host: cart", "host: web", 1)
	_, twice := translateFor(t, Options{}, manifest(t, "a.yaml", rule), manifest(t, "b.yaml", changed))
	for got, want := range map[string]string{
		apply([]*Manifest{broken}, "").invalid[0].Message:            "YAML syntax error: end of map not found",
		nameless.Objects[0].withPlace():                              "IstioOperator (a.yaml:1)",
		oneLine("3 errors occurred:\n\t* a\n\t* b\n\t* a\n\n") + ".": "a; b.",
		strings.Join(twice.Notes.Format(nil), "\n"):                  "the last definition is used: DestinationRule shop/cart (b.yaml:1)",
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
