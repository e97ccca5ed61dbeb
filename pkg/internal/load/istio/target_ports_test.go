package istio

import (
	"fmt"
	"strings"
	"testing"
)

func TestAbandonedPorts(t *testing.T) {
	const want = "Service shop/cart still targets port 8080, but Deployment shop/%s declares only other ports"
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
			if !strings.Contains(change.Text, "hides") { // the recorder's proxies see no Service
				texts = append(texts, change.Text)
			}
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
