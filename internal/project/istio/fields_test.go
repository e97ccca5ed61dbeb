package istio

import (
	"fmt"
	"strings"
	"testing"
)

func TestChangesToFieldsThatAffectTraffic(t *testing.T) {
	edit := func(object, old, replacement string) string { return replacedOnce(t, object, old, replacement) }
	namespace := func(label string) string {
		return "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {" + label + "}}}"
	}
	annotated := func(annotation string) string {
		return edit(cartDeployment, "labels: {app: cart}", "labels: {app: cart}, annotations: {"+annotation+"}")
	}
	stopped := edit(cartDeployment, "replicas: 3", "replicas: 0")
	variable := edit(cartDeployment, "replicas: 3", `replicas: "${REPLICAS}"`)
	exposed := edit(cartService, "spec: {", "spec: {type: LoadBalancer, ")
	type objects = []string
	for _, tt := range []struct {
		name          string
		before, after objects
		hidden        bool // the callers do not see the Service
		want          string
	}{
		{"a stop that shows", objects{cartService, cartDeployment}, objects{cartService, stopped}, false, ""},
		{"a hidden stop", objects{cartService, cartDeployment}, objects{cartService, stopped}, true, "whether it has replicas, but a Sidecar"},
		{"hidden replicas", objects{cartService, cartDeployment}, objects{cartService, edit(cartDeployment, "replicas: 3", "replicas: 4")}, true, ""},
		{"a hidden removal", objects{cartService, cartDeployment}, objects{cartDeployment}, true, "was removed, but a Sidecar"},
		{"a selector without Pods", objects{cartService}, objects{edit(cartService, "app: cart", "app: a")}, false, "its selector, but its Pods"},
		{"a target without Pods", objects{cartService}, objects{edit(cartService, "web", "81")}, false, "a target port, but its Pods"},
		{"a port without Pods", objects{cartService}, objects{edit(cartService, "[{", "[{port: 81}, {")}, false, ""},
		{"no load balancer", objects{exposed}, objects{cartService}, false, "its type"},
		{"a new load balancer", objects{cartService}, objects{exposed}, false, ""},
		{"an overridden stop", objects{cartDeployment, cartDeployment}, objects{stopped, cartDeployment}, false, "another definition"},
		{"overridden replicas", objects{cartDeployment, cartDeployment}, objects{edit(cartDeployment, "replicas: 3", "replicas: 4"), cartDeployment}, false, ""},
		{"a port beside variables", objects{variable}, objects{edit(variable, "8080", "9090")}, false, "unsubstituted variables"},
		{"an image beside variables", objects{variable}, objects{edit(variable, "name: app", "name: app, image: a")}, false, ""},
		{"injection", objects{namespace("")}, objects{namespace("istio-injection: enabled")}, false, "the injection"},
		{"revision", objects{namespace("")}, objects{namespace("istio.io/rev: canary")}, false, "the injection"},
		{"another label", objects{namespace("")}, objects{namespace("team: a")}, false, ""},
		{"proxy settings", objects{cartDeployment}, objects{annotated("proxy.istio.io/config: a")}, false, "the injection"},
		{"proxy resources", objects{cartDeployment}, objects{annotated("sidecar.istio.io/proxyCPU: a")}, false, ""},
	} {
		c := compared(t, tt.before, tt.after)
		c.before.Sidecars[0].Services[0].Visible = !tt.hidden
		got := c.UnreflectedChanges()
		if (len(got) == 1) != (tt.want != "") || len(got) > 0 && (tt.want == "" || !strings.Contains(got[0].Text, tt.want)) {
			t.Errorf("%s: got %+v, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAbandonedPorts(t *testing.T) {
	const want = "Deployment shop/%s changes a container port that its Service still targets"
	svc := replacedOnce(t, cartService, "targetPort: web", "targetPort: 8080")
	implicit := replacedOnce(t, cartService, "port: 80, targetPort: web", "port: 8080")
	moved := replacedOnce(t, cartDeployment, "8080", "9090")
	undeclared := replacedOnce(t, cartDeployment, ", ports: [{name: web, containerPort: 8080}]", "")
	second := func(deployment string) string { return replacedOnce(t, deployment, "name: cart", "name: cart-v2") }
	proxy := func(deployment string) string { return replacedOnce(t, deployment, "name: app", "name: istio-proxy") }
	for _, tt := range []struct {
		name          string
		before, after []string
		workload      string
	}{
		{"the container moves", []string{svc, cartDeployment}, []string{svc, moved}, "cart"},
		{"no targetPort", []string{implicit, cartDeployment}, []string{implicit, moved}, "cart"},
		{"with running Pods", []string{svc, cartDeployment, livePod}, []string{svc, moved, livePod}, "cart"},
		{"one of two moves", []string{svc, cartDeployment, second(cartDeployment)}, []string{svc, cartDeployment, second(moved)}, "cart-v2"},
		{"a replacement", []string{svc, cartDeployment}, []string{svc, second(moved)}, "cart-v2"},
		{"the Service moves too", []string{svc, cartDeployment}, []string{replacedOnce(t, svc, "8080", "9090"), moved}, ""},
		{"a named port", []string{cartService, cartDeployment}, []string{cartService, moved}, ""},
		{"the declaration is removed", []string{svc, cartDeployment}, []string{svc, undeclared}, ""},
		{"it was never declared", []string{svc, undeclared}, []string{svc, moved}, ""},
		{"one never declared it", []string{svc, cartDeployment, second(moved)}, []string{svc, cartDeployment, second(moved)}, ""},
		{"a gateway's proxy", []string{svc, proxy(cartDeployment)}, []string{svc, proxy(moved)}, ""},
	} {
		var texts []string
		for _, change := range compared(t, tt.before, tt.after).UnreflectedChanges() {
			texts = append(texts, change.Text)
		}
		expected := ""
		if tt.workload != "" {
			expected = fmt.Sprintf(want, tt.workload)
		}
		if got := strings.Join(texts, "\n"); got != expected {
			t.Errorf("%s: got %q, want %q", tt.name, got, expected)
		}
	}
}
