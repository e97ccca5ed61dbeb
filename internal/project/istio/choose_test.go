package istio

import (
	"slices"
	"strings"
	"testing"
)

// expectNoteOnlyIf checks whether some note of a translation contains a text.
func expectNoteOnlyIf(t *testing.T, want bool, translation *Translation, text string) {
	t.Helper()
	found := false
	for _, note := range translation.Notes {
		found = found || strings.Contains(note.Text, text)
	}
	if found != want {
		t.Errorf("a note with %q: got %t in %v", text, found, translation.Notes)
	}
}

func TestRulesThatSidecarsGet(t *testing.T) {
	for spec, want := range map[string]bool{
		"hosts: [cart]":          true,
		"gateways: [edge]":       false,
		"gateways: [edge, mesh]": true,
	} {
		c := checkerOver(t, "shop", scope{}, networkingRule("VirtualService", "shop/cart", spec))
		if got := c.cluster.isFor(c.cluster.object("VirtualService", "shop/cart"), c.sidecar); got != want {
			t.Errorf("%s: got %t", spec, got)
		}
	}
}

func TestParentWithAnExplicitKind(t *testing.T) {
	for kind, want := range map[string]int{"Gateway": 1, "Mesh": 0} {
		route := strings.Replace(httpRoute, "{name: edge}", "{kind: "+kind+", name: edge}", 1)
		m := manifest(t, "a.yaml", apiGateway, route)
		if got := indexRules([]*Manifest{m}).audienceOf(m.Objects[1]).gateways; len(got) != want {
			t.Errorf("%s: got the Gateways %v", kind, got)
		}
	}
}

func TestNamespacesAndWorkloadsThatAreCallers(t *testing.T) {
	cart := strings.Replace(cartDeployment, "name: cart", "name: cart, namespace: shop", 1)
	const selector = "workloadSelector: {labels: {app: cart}}"
	priority := func(label string) string {
		return networkingRule("DestinationRule", "shop/cart",
			"host: cart, trafficPolicy: {loadBalancer: {localityLbSetting: {failoverPriority: ["+label+"]}}}")
	}
	for _, tt := range []struct {
		name    string
		objects []string
		want    []string
	}{
		{"no namespaced object", []string{node}, []string{"default"}},
		{"only a gateway", []string{classicGateway}, []string{"default/gateway/edge"}},
		{"only a rule", []string{networkingRule("DestinationRule", "web/cart", "host: example.com")}, []string{"web"}},
		{"a grant is no sign of callers",
			[]string{cart, "{apiVersion: " + groupGatewayAPI + "/v1beta1, kind: ReferenceGrant, metadata: {name: a, namespace: certs}}"},
			[]string{"shop"}},
		{"priority by a label of the caller", []string{cart, priority("app")}, []string{"shop", "shop/cart"}},
		{"priority by zone", []string{cart, priority(labelZone)}, []string{"shop"}},
		{"a filter in the root namespace", []string{cart, networkingRule("EnvoyFilter", "istio-system/a", selector)},
			[]string{"istio-system", "shop", "shop/cart"}},
		{"a filter in another namespace", []string{cart, networkingRule("EnvoyFilter", "ops/a", selector)}, []string{"ops", "shop"}},
	} {
		_, translation := translateFor(t, Options{All: true}, manifest(t, "a.yaml", tt.objects...))
		var got []string
		for _, p := range translation.callers {
			got = append(got, p.String())
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestReplicasThatStandForACaller(t *testing.T) {
	east := strings.NewReplacer("n1", "n2", "west", "east", "zone: w", "zone: e").Replace(node)
	second := strings.NewReplacer("cart-1", "cart-2", "n1", "n2", "192.0.2.1", "192.0.2.2").Replace(livePod)
	unready := strings.NewReplacer(`"True"`, `"False"`).Replace
	for _, tt := range []struct {
		name, caller string
		pods         []string
		zone         string
		othersDiffer bool
	}{
		{"one replica", "cart", []string{livePod}, "west/w", false},
		{"two zones", "cart", []string{livePod, second}, "west/w", true},
		{"ready replicas come first", "cart", []string{unready(livePod), second}, "east/e", false},
		{"none is ready", "cart", []string{unready(livePod)}, "west/w", false},
		{"a Pod of a Deployment by name", "cart-2", []string{livePod, second}, "east/e", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			live := manifest(t, "k8s://shop?objects", append([]string{node, east, cartDeployment}, tt.pods...)...)
			_, translation := translateFor(t, Options{Workloads: inShop(tt.caller)}, live)
			if got := translation.Sidecars[0].Locality.String(); got != tt.zone {
				t.Errorf("the caller is in %q, want %q", got, tt.zone)
			}
			expectNoteOnlyIf(t, tt.othersDiffer, translation, "other replicas may differ")
		})
	}
}

func TestCallerOnAnUnknownNodeIsTriedInEachZone(t *testing.T) {
	lost := strings.Replace(livePod, "n1", "n9", 1)
	_, translation := translateFor(t, Options{Workloads: inShop("cart-1"), Callers: AllReplicas}, manifest(t, "a.yaml", node, lost))
	if s := translation.Sidecars[0]; s.Locality.String() != "west/w" || s.node != "n9" {
		t.Errorf("the caller is in %q on %q", s.Locality, s.node)
	}
}

func TestMovedSidecarsKeepOnlyNodesOfTheirZone(t *testing.T) {
	moved := moveTo(zones("east/a", "east/b"), []*Sidecar{{Locality: splitLocality("east/a"), node: "n1"}})
	if moved[0].node != "n1" || moved[1].node != "" {
		t.Errorf("got the Nodes %q and %q", moved[0].node, moved[1].node)
	}
}

func TestNotesAboutACallersProxy(t *testing.T) {
	const noSidecar, otherRelease = "has no sidecar", "the Pods run Istio 1.27"
	withProxy := func(tag string) string {
		return strings.Replace(livePod, "containers: [", `containers: [{name: istio-proxy, image: "proxyv2:`+tag+`"}, `, 1)
	}
	optedOut := strings.Replace(livePod, "labels:", `annotations: {sidecar.istio.io/inject: "false"}, labels:`, 1)
	for _, tt := range []struct {
		name, file, pod, note string
		want                  bool
	}{
		{"a manifest before injection", "a.yaml", livePod, noSidecar, false},
		{"an annotation turns injection off", "a.yaml", optedOut, noSidecar, true},
		{"a live Pod without a proxy", "k8s://shop?objects", livePod, noSidecar, true},
		{"a live Pod with a proxy", "k8s://shop?objects", withProxy("1.31.0"), noSidecar, false},
		{"the same release", "k8s://shop?objects", withProxy("1.31.2"), "the Pods run Istio", false},
		{"an older release", "k8s://shop?objects", withProxy("1.27.3"), otherRelease, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, translation := translateFor(t, Options{Workloads: inShop("cart-1")}, manifest(t, tt.file, tt.pod))
			expectNoteOnlyIf(t, tt.want, translation, tt.note)
		})
	}
}

func TestGatewayPodsAsCallers(t *testing.T) {
	const unselected = "no Gateway of Istio in the input selects it"
	public := Options{Workloads: []Workload{{Namespace: "infra", Name: "ingress"}}}
	_, translation := translateFor(t, public, manifest(t, "a.yaml", ingress))
	expectNoteOnlyIf(t, true, translation, unselected)
	_, translation = translateFor(t, public, manifest(t, "a.yaml", ingress, classicGateway))
	expectNoteOnlyIf(t, false, translation, unselected)

	deployed := strings.Replace(ingress, "istio: ingressgateway", labelGatewayName+": edge", 1)
	_, translation = translateFor(t, public, manifest(t, "a.yaml", deployed, apiGateway))
	if !translation.Sidecars[0].serves(objectKey{kindAPIGateway, "infra", "edge"}) {
		t.Error("the Deployment of a Gateway does not serve it")
	}
}
