package istio

import (
	"slices"
	"strings"
	"testing"
)

func TestWhyAChangeIsUnseen(t *testing.T) {
	const (
		nowhere = "shows in no translation"
		hidden  = "what inbound requests or other callers get"
		grant   = `{apiVersion: gateway.networking.k8s.io/v1beta1, kind: ReferenceGrant, metadata: {name: g}, spec: {to: [{kind: Service}]}}`
		reply   = "directResponse: {status: 404}"
	)
	withMetadata := func(object, fields string) string {
		return replacedOnce(t, object, "metadata: {", "metadata: {"+fields+", ")
	}
	ruleWith := func(fields string) string { return replacedOnce(t, rule, "host: cart", "host: cart, "+fields) }
	filter := func(context, fields string) string {
		return "{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: f}, spec: {" + fields +
			"configPatches: [{match: {context: " + context + "}}]}}"
	}
	selecting := func(role string) string { return "workloadSelector: {labels: {istio: " + role + "}}, " }
	from := func(namespace string) string {
		return virtualServiceYAML("cart", "hosts: [cart], http: [{match: [{sourceNamespace: "+namespace+"}], "+reply+"}]")
	}
	for _, tt := range []struct {
		name, was, now           string
		gateway, harmless, shown bool
		want                     string
	}{
		{name: "moved", was: rule, now: rule},
		{name: "mesh settings", was: meshWithTimeout, now: replacedOnce(t, meshWithTimeout, "1s", "2s"), shown: true},
		{name: "new rule without effect", now: rule, want: nowhere},
		{name: "new grant", now: grant, want: nowhere},
		{name: "removed grant", was: grant, want: nowhere},
		{name: "edit of an unused rule", was: rule, now: ruleWith("subsets: []"), want: nowhere},
		{name: "label", was: rule, now: withMetadata(rule, "labels: {team: a}"), harmless: true},
		{name: "outbound patch", now: filter("SIDECAR_OUTBOUND", ""), shown: true},
		{name: "inbound patch", now: filter("SIDECAR_INBOUND", ""), shown: true, want: hidden},
		{name: "gateway patch", now: filter("GATEWAY", ""), gateway: true, shown: true},
		{name: "patch of all proxies", now: filter("ANY", ""), gateway: true, shown: true, want: hidden},
		{name: "patch of this gateway", now: filter("ANY", selecting("ingressgateway")), gateway: true, shown: true},
		{name: "patch of another gateway", now: filter("ANY", selecting("egressgateway")), gateway: true, shown: true, want: hidden},
		{name: "route for the caller", now: from("shop"), shown: true},
		{name: "route for another namespace", now: from("bank"), shown: true, want: hidden},
		{name: "route for sidecars", now: from("shop"), gateway: true, shown: true, want: "it is for other callers"},
		{name: "delegate", now: virtualServiceYAML("inner", "http: [{"+reply+"}]"), gateway: true, shown: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var o Options
			if tt.gateway {
				o = edge()
			}
			side := func(object string) (*Translation, Definition) {
				objects := []string{cartService, cartDeployment, classicGateway}
				var d Definition
				if object != "" {
					objects = append(objects, object)
					d = Definition{manifest(t, "a.yaml", objects...).Objects[3].Object, "a.yaml"}
				}
				_, translation := translateFor(t, o, manifest(t, "a.yaml", objects...))
				return translation, d
			}
			before, was := side(tt.was)
			after, now := side(tt.now)
			c := &Comparison{before: before, after: after}
			c.findChanges()
			for _, ch := range c.changes {
				ch.shown = tt.shown
			}
			if got := c.unseen(was, now, tt.harmless); !strings.Contains(got, tt.want) || tt.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestFreshAndKnownRefusals(t *testing.T) {
	misspelt := func(name string) string {
		return "{apiVersion: networking.istio.io/v1, kind: VirtualServise, metadata: {name: " + name + "}}"
	}
	names := func(problems []Problem) []string {
		var out []string
		for _, p := range problems {
			out = append(out, p.source.Name)
		}
		return out
	}
	c := compared(t, []string{cartService, misspelt("old")}, []string{cartService, misspelt("old"), misspelt("new")})
	if fresh, known := c.Refusals(); !slices.Equal(names(fresh), []string{"new"}) || !slices.Equal(names(known), []string{"old"}) {
		t.Errorf("got the fresh %q and the known %q", names(fresh), names(known))
	}
	c.before = nil
	if fresh, known := c.Refusals(); len(fresh) != 2 || len(known) != 0 {
		t.Errorf("without an old side, got the fresh %q and the known %q", names(fresh), names(known))
	}
}
