package istio

import "testing"

const barePod = `{apiVersion: v1, kind: Pod, metadata: {name: debug, labels: {app: cart}},
  spec: {containers: [{ports: [{name: web, containerPort: 81}]}]}}`

func TestPodManifestsBesideReplicas(t *testing.T) {
	const annotation = "annotations: {helm.sh/hook: test}, labels:"
	hook := replacedOnce(t, barePod, "labels:", annotation)
	owned := replacedOnce(t, barePod, "labels:", "ownerReferences: [{kind: ReplicaSet, name: cart-5d}], labels:")
	one := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 1")
	none := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 0")
	for _, tt := range []struct {
		name    string
		objects []string
		want    string
		unknown bool
	}{
		{"a bare Pod", []string{one, barePod}, "east.a:81 east.a:8080", false},
		{"a Pod with an owner", []string{one, owned}, "east.a:81", false},
		{"a hook", []string{one, hook}, "east.a:8080", false},
		{"a hook and no replicas", []string{none, hook}, "", false},
		{"only a hook", []string{hook}, "", true},
		{"a hook that is running", []string{replacedOnce(t, livePod, "labels:", annotation)}, "n1:81", false},
	} {
		r, _ := translateFor(t, Options{Zones: zones("east/a")}, manifest(t, "a.yaml", append(tt.objects, cartService)...))
		if got := r.endpoints(t); got != tt.want {
			t.Errorf("%s: got the endpoints %q, want %q", tt.name, got, tt.want)
		}
		if got := len(r.request.UnknownEndpoints) > 0; got != tt.unknown {
			t.Errorf("%s: the endpoints are unknown: %t, want %t", tt.name, got, tt.unknown)
		}
	}
}
