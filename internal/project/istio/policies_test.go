package istio

import (
	"strings"
	"testing"
)

// compared returns the comparison of two lists of objects, without their translations.
func compared(t *testing.T, before, after []string) *Comparison {
	t.Helper()
	c := &Comparison{}
	_, c.before = translateFor(t, Options{}, manifest(t, "a.yaml", before...))
	_, c.after = translateFor(t, Options{}, manifest(t, "a.yaml", after...))
	c.before.Sidecars[0].Services = cartInScope().Services
	c.findChanges()
	return c
}

func TestWorkloadChangesThatPoliciesSee(t *testing.T) {
	const (
		label   = "a label in the selector of"
		account = "its service account"
	)
	from := func(source string) string { return "rules: [{from: [{source: {" + source + "}}]}]" }
	relabelled := strings.Replace(cartDeployment, "labels: {app: cart}", "labels: {app: cart, tier: web}", 1)
	withAccount := strings.Replace(cartDeployment, "containers:", "serviceAccountName: cart-v2, containers:", 1)
	for _, tt := range []struct{ spec, after, want string }{
		{"selector: {matchLabels: {tier: web}}", relabelled, label},
		{"selector: {matchLabels: {app: cart}}", relabelled, ""},
		{from("principals: [cluster.local/ns/shop/sa/default]"), withAccount, account},
		{from("principals: [cluster.local/ns/shop/sa/default]"), relabelled, ""},
	} {
		policy := "{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: a}, spec: {" + tt.spec + "}}"
		got := compared(t, []string{cartDeployment, policy}, []string{tt.after, policy}).UnreflectedChanges()
		if (len(got) == 1) != (tt.want != "") || len(got) > 0 && !strings.Contains(got[0].Text, tt.want) {
			t.Errorf("%s: got %+v, want %q", tt.spec, got, tt.want)
		}
	}
}

func TestRelevantConditions(t *testing.T) {
	edited := strings.Replace(httpRoute, "GET", "PUT", 1)
	for _, tt := range []struct {
		after, oldReason string
		want             int
	}{
		{httpRoute, "NotAllowedByListeners", 0},
		{httpRoute, "NoMatchingParent", 1},
		{edited, "NotAllowedByListeners", 1},
	} {
		c := compared(t, []string{apiGateway, httpRoute}, []string{apiGateway, tt.after})
		for side, reason := range map[*Translation]string{c.before: tt.oldReason, c.after: "NotAllowedByListeners"} {
			route := side.cluster.object("HTTPRoute", "shop/cart")
			side.conditions = []Problem{side.cluster.explain(route, statusCondition{Reason: reason})}
		}
		if got := c.RelevantConditions(); len(got) != tt.want {
			t.Errorf("after %s: got %+v, want %d", tt.oldReason, got, tt.want)
		}
	}
}

func TestPoliciesThatAGatewayIsSubjectTo(t *testing.T) {
	gateway := receiver{namespace: "infra", isGateway: true}
	for _, tt := range []struct {
		kind, namespace string
		want            bool
	}{
		{"AuthorizationPolicy", "infra", true},
		{"AuthorizationPolicy", "istio-system", true},
		{"AuthorizationPolicy", "shop", false},
		{"PeerAuthentication", "infra", false},
	} {
		policy := "{apiVersion: security.istio.io/v1, kind: " + tt.kind + ", metadata: {name: a, namespace: " + tt.namespace + "}}"
		if got := gateway.isSubjectTo(manifest(t, "a.yaml", policy).Objects[0], "istio-system"); got != tt.want {
			t.Errorf("%s in %s: got %t", tt.kind, tt.namespace, got)
		}
	}
}
