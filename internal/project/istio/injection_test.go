package istio

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestTLSModeOfAssumedPods(t *testing.T) {
	one := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 1")
	with := func(metadata string) string { return replacedOnce(t, one, "labels: {app: cart}", metadata) }
	namespace := func(label string) string {
		return "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {" + label + "}}}"
	}
	for _, tt := range []struct {
		name    string
		objects []string
		want    string // of each Pod, with the assumed replica last
	}{
		{"a replica", []string{one}, "istio"},
		{"a bare Pod", []string{barePod}, "istio"},
		{"its own mode", []string{with("labels: {security.istio.io/tlsMode: disabled}")}, "disabled"},
		{"off by label", []string{with(`labels: {sidecar.istio.io/inject: "false"}`)}, ""},
		{"off by annotation", []string{with(`labels: {app: cart}, annotations: {sidecar.istio.io/inject: "false"}`)}, ""},
		{"off in the namespace", []string{one, namespace("istio-injection: disabled")}, ""},
		{"ambient", []string{one, namespace("istio.io/dataplane-mode: ambient")}, ""},
	} {
		r, _ := translateFor(t, Options{}, manifest(t, "a.yaml", tt.objects...))
		var modes []string
		for _, o := range r.request.Objects {
			var h header
			if err := json.Unmarshal(o.Body, &h); err != nil {
				t.Fatal(err)
			}
			if o.Kind == "Pod" {
				modes = append(modes, h.Metadata.Labels[labelTLSMode])
			}
		}
		if got := strings.Join(modes, ","); got != tt.want {
			t.Errorf("%s: got the modes %q, want %q", tt.name, got, tt.want)
		}
	}
}
