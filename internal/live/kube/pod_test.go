package kube

import (
	"testing"

	"sigs.k8s.io/yaml"
)

func TestAdminPort(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{
		`spec: {containers: [{name: app}, {name: istio-proxy}]}`:                                                             15000,
		`spec: {initContainers: [{name: istio-proxy, restartPolicy: Always}]}`:                                               15000,
		`spec: {initContainers: [{name: istio-proxy}]}`:                                                                      0,
		`spec: {containers: [{name: istio-proxy, args: [proxy, ztunnel]}]}`:                                                  0,
		`spec: {containers: [{name: istio-proxy, env: [{name: DISABLE_ENVOY, value: "true"}]}]}`:                             0,
		`spec: {containers: [{name: istio-proxy, env: [{name: PROXY_CONFIG, value: '{"proxyAdminPort":7}'}]}]}`:              7,
		`{metadata: {annotations: {proxy.istio.io/config: "proxyAdminPort: 8"}}, spec: {containers: [{name: istio-proxy}]}}`: 8,
		`spec: {containers: [{name: kuma-sidecar}]}`:                                                                         9901,
		`{metadata: {annotations: {kuma.io/envoy-admin-port: "9"}}, spec: {containers: [{image: "kumahq/kuma-dp:2"}]}}`:      9,
		`spec: {containers: [{name: consul-dataplane}]}`:                                                                     19000,
		`spec: {containers: [{name: consul-dataplane-web, args: [-envoy-admin-bind-port=19001, -x=1]}]}`:                     19001,
		`spec: {containers: [{image: "example.com:5000/gloo-envoy-wrapper:1"}]}`:                                             19000,
		`{metadata: {labels: {app.kubernetes.io/managed-by: envoy-gateway}}, spec: {containers: [{name: envoy}]}}`:           19000,
		`spec: {initContainers: [{name: envoy-initconfig}], containers: [{name: envoy}]}`:                                    9001,
		`spec: {containers: [{name: edge, image: "envoyproxy/envoy@sha256:0"}]}`:                                             9901,
		`spec: {containers: [{name: front-envoy, ports: [{name: admin, containerPort: 10}]}]}`:                               10,
		`spec: {containers: [{name: istio-proxy, ports: [{name: envoy-admin, containerPort: 11}]}]}`:                         11,
		`spec: {containers: [{name: app, ports: [{name: admin, containerPort: 12}]}, {name: envoy}]}`:                        9901,
		`spec: {containers: [{name: envoy-gateway, image: envoyproxy/gateway}, {name: envoy-ratelimit}, {name: renvoy}]}`:    0,
	} {
		var p pod
		if err := yaml.Unmarshal([]byte(text), &p); err != nil {
			t.Fatal(err)
		}
		if got := p.adminPort(); got != want {
			t.Errorf("%s: got %d, want %d", text, got, want)
		}
	}
}
