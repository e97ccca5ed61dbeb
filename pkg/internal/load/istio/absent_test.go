package istio

import (
	"slices"
	"strings"
	"testing"
)

func TestObjectsThatWaitForVariables(t *testing.T) {
	for replicas, want := range map[string]bool{`"${REPLICAS}"`: true, `"${REPLICAS"`: false, "three": false} {
		m := manifest(t, "a.yaml", strings.Replace(cartDeployment, "replicas: 3", "replicas: "+replicas, 1))
		if got := m.Objects[0].needsVariables("replicas is not a number"); got != want {
			t.Errorf("%s: got %t", replicas, got)
		}
	}
}

func TestChangesToObjectsWithVariables(t *testing.T) {
	cart := strings.Replace(cartDeployment, "replicas: 3", `replicas: "${REPLICAS}"`, 1)
	for _, tt := range []struct {
		name, after string
		want        int
	}{
		{"unchanged", cart, 0},
		{"edited", strings.Replace(cart, "8080", "9090", 1), 1},
		{"removed", cartService, 1},
		{"renamed", strings.Replace(cart, "name: cart", "name: basket", 1), 2},
	} {
		if got := compared(t, []string{cart}, []string{tt.after}).unsubstitutedChanges(); len(got) != tt.want {
			t.Errorf("%s: got %v", tt.name, got)
		}
	}
}

// The fake companion makes no Service visible.
func TestChangesBehindAHiddenService(t *testing.T) {
	stopped := strings.Replace(cartDeployment, "replicas: 3", "replicas: 0", 1)
	manual := strings.Replace(cartService, "selector: {app: cart}, ", "", 1)
	for _, tt := range []struct {
		name          string
		before, after []string
		inOld         []bool // for each change, whether its place is in the old file
	}{
		{"its Deployment is stopped", []string{cartService, cartDeployment}, []string{cartService, stopped}, []bool{false}},
		{"it selects nothing", []string{manual, cartDeployment}, []string{manual, stopped}, nil},
		{"it is removed", []string{cartService, cartDeployment}, []string{cartDeployment}, []bool{true}},
	} {
		got := compared(t, tt.before, tt.after).hiddenChanges()
		if !slices.EqualFunc(got, tt.inOld, func(u Unreflected, inOld bool) bool { return u.InOld == inOld }) {
			t.Errorf("%s: got %v", tt.name, got)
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
