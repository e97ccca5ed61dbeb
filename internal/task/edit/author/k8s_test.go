package author

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Slices as `kubectl get endpointslices -o yaml` prints them, with one that is being rewritten.
const kubectlSlices = `apiVersion: v1
items:
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.1.5
    conditions:
      ready: true
      serving: true
      terminating: false
    nodeName: node-a
    targetRef:
      kind: Pod
      name: web-7d4b9c-abcde
      namespace: shop
      uid: 0b2f
    zone: eu-west-1a
  - addresses:
    - 10.244.2.7
    conditions:
      ready: false
      serving: true
      terminating: true
    nodeName: node-b
    zone: eu-west-1b
  - addresses:
    - 10.244.2.8
    conditions:
      ready: false
      serving: false
      terminating: false
    zone: eu-west-1b
  kind: EndpointSlice
  metadata:
    generateName: web-
    labels:
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: web
    name: web-4x9kq
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      kind: Service
      name: web
  ports:
  - name: http
    port: 8080
    protocol: TCP
  - name: metrics
    port: 9090
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.1.5
    conditions:
      ready: true
    zone: eu-west-1a
  - addresses:
    - 10.244.3.1
    conditions: {}
  kind: EndpointSlice
  metadata:
    labels:
      kubernetes.io/service-name: web
    name: web-zz2l8
    namespace: shop
  ports:
  - name: http
    port: 8081
    protocol: TCP
kind: List
metadata:
  resourceVersion: ""
`

func TestReadSlices(t *testing.T) {
	t.Parallel()
	v1beta1 := `{"kind": "EndpointSlice", "apiVersion": "discovery.k8s.io/v1beta1", "metadata": {"name": "s", "namespace": "n", "labels": {"kubernetes.io/service-name": "old"}},
		"addressType": "IPv6", "ports": [{"port": 80}], "endpoints": [{"addresses": ["2001:db8::1"], "topology": {"topology.kubernetes.io/zone": "z", "topology.kubernetes.io/region": "r"}}]}`
	tests := []struct {
		name    string
		text    string
		options SliceOptions
		want    []string
		notes   int
		err     string
	}{
		{"one service", kubectlSlices, SliceOptions{Port: "http"}, []string{
			"priority 0, locality /eu-west-1a: 10.244.1.5:8080 HEALTHY, 10.244.1.5:8081 HEALTHY",
			"priority 0, locality /eu-west-1b: 10.244.2.7:8080 DRAINING, 10.244.2.8:8080 UNHEALTHY",
			"priority 0: 10.244.3.1:8081 HEALTHY",
		}, 0, ""},
		{"a port that one slice has", kubectlSlices, SliceOptions{Port: "9090"}, []string{
			"priority 0, locality /eu-west-1a: 10.244.1.5:9090 HEALTHY", "priority 0, locality /eu-west-1b: 10.244.2.7:9090 DRAINING, 10.244.2.8:9090 UNHEALTHY",
		}, 1, ""},
		{"port not chosen", kubectlSlices, SliceOptions{}, nil, 0, `slice "web-4x9kq" has several ports: http (8080), metrics (9090)`},
		{"v1beta1", v1beta1, SliceOptions{}, []string{"priority 0, locality r/z: [2001:db8::1]:80 HEALTHY"}, 0, ""},
		{"two services", kubectlSlices + "---\n" + v1beta1, SliceOptions{Port: "80"}, nil, 0, "several services: n/old, shop/web"},
		{"chosen service", kubectlSlices + "---\n" + v1beta1, SliceOptions{Service: "old"}, []string{"priority 0, locality r/z: [2001:db8::1]:80 HEALTHY"}, 0, ""},
		{"no such service", v1beta1, SliceOptions{Service: "x"}, nil, 0, `no EndpointSlice belongs to the service "x"; available services: n/old`},
		{"two address types", v1beta1 + "\n---\n" + strings.Replace(v1beta1, "IPv6", "IPv4", 1), SliceOptions{}, nil, 0, "several address types: ipv6, ipv4"},
		{"other objects", "kind: Service\n---\nkind: Pod\n", SliceOptions{}, nil, 0, "no EndpointSlice found"},
		{"no text", "a: [", SliceOptions{}, nil, 0, "slices.yaml: line 1: end of sequence flow not found"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := ReadSlices([]SliceText{{"slices.yaml", []byte(tt.text)}}, tt.options)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Fatalf("error %v, want %q", err, tt.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, summary(t, got.Endpoints)); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
			if len(got.Notes) != tt.notes {
				t.Errorf("notes %q", got.Notes)
			}
		})
	}
}

func TestReadSlicesProtocol(t *testing.T) {
	t.Parallel()
	const text = "kind: EndpointSlice\nports: [{name: dns, port: 53, protocol: UDP}, {name: dns-tcp, port: 53}]\nendpoints: [{addresses: [10.0.0.1]}]"
	for port, want := range map[string]string{"dns": "UDP", "53": "TCP"} {
		got, err := ReadSlices([]SliceText{{"s.yaml", []byte(text)}}, SliceOptions{Port: port})
		if err != nil {
			t.Fatal(err)
		}
		socket := got.Endpoints[0].Endpoint.GetEndpoint().GetAddress().GetSocketAddress()
		if socket.GetProtocol().String() != want || len(got.Notes) != 1 {
			t.Errorf("port %s: got %v with notes %q, want %s and a note", port, socket, got.Notes, want)
		}
	}
}
