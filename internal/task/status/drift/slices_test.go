package drift

import (
	"slices"
	"strings"
	"testing"
)

const twoPorts = `
kind: Endpoints
metadata: {namespace: shop, name: web}
subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{name: http, port: 80}, {name: metrics, port: 90}]}]
`

// TestSliceNames uses a proxy that holds the port http.
func TestSliceNames(t *testing.T) {
	t.Parallel()
	o := against(t, twoPorts)
	for name, want := range map[string]State{
		"shop/web":                           InSync,
		"shop/web/http":                      InSync,
		"shop/web/metrics":                   Stale,
		"shop/web/grpc":                      Unknown,
		"shop/web/8080/da39a3ee5e":           InSync,
		"service/shop/web/8080":              InSync,
		"service/shop/web/8080/http2":        InSync,
		"service/shop/web/da39a3ee5e":        Unknown,
		"service/test/web/8080":              Unknown,
		"httproute/shop/web/rule/0":          Unknown,
		"kri_msvc_default__shop_web_http":    InSync,
		"kri_msvc_default_z_shop_web_8080":   InSync,
		"kri_msvc_default__shop_web_metrics": Stale,
		"kri_msvc_default__test_web_http":    Unknown,
		"kri_extsvc_default__shop_web_http":  Unknown,
		"default_web_shop_z_msvc_8080":       InSync,
		"default_web_shop_z_mzsvc_8080":      Unknown,
	} {
		fleet := startFleet(t, fakeEnvoy{clusters: map[string][]fakeHost{name: hosts(1)}})
		if got := run(t, fleet, o).Proxies[0].State; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// A service may map its port 90 to the pods' port 80, so the endpoints are not known to be wrong.
func TestAmbiguousPortNumber(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{"outbound|90||web.shop.svc": true, "service/shop/web/90": true, "service/shop/web/80": false, "service/shop/web/1": false} {
		report := run(t, startFleet(t, fakeEnvoy{clusters: map[string][]fakeHost{name: hosts(1)}}), against(t, twoPorts))
		noted := slices.ContainsFunc(report.Notes, func(n *Note) bool { return strings.Contains(n.Message, "different ports") })
		if noted != want || report.Proxies[0].State != InSync {
			t.Errorf("%s: %s, noted: %t", name, report.Proxies[0].State, noted)
		}
	}
}

func TestServiceWithoutEndpoints(t *testing.T) {
	t.Parallel()
	fleet := startFleet(t, fakeEnvoy{clusters: map[string][]fakeHost{"shop/web/http": hosts(1)}})
	checkReport(t, run(t, fleet, against(t, "{kind: Endpoints, metadata: {namespace: shop, name: web}}")), "stale | shop/web/http [a] 100% extra .1")
}

func TestInternalTrafficPolicy(t *testing.T) {
	t.Parallel()
	const (
		istio = "outbound|80||web.shop.svc.cluster.local"
		// The node of a fake proxy is called CANARY.
		slice = `{kind: EndpointSlice, metadata: {namespace: shop, name: a, labels: {kubernetes.io/service-name: web}},
  addressType: IPv4, ports: [{port: 80}],
  endpoints: [{addresses: [192.0.2.1], nodeName: CANARY}, {addresses: [192.0.2.2], nodeName: other}]}`
		plain = "\n---\n{apiVersion: v1, kind: Service, metadata: {namespace: shop, name: web}}"
		local = "\n---\n{apiVersion: v1, kind: Service, metadata: {namespace: shop, name: web}, spec: {internalTrafficPolicy: Local}}"
	)
	for name, tt := range map[string]struct {
		service, cluster, metadata string
		hosts                      []fakeHost
		want                       State
		noted                      bool
	}{
		"its own node":          {local, istio, "NODE_NAME", hosts(1), InSync, false},
		"every node":            {local, istio, "NODE_NAME", hosts(1, 2), Stale, false},
		"no endpoint":           {local, istio, "NODE_NAME", nil, Stale, false},
		"unknown node":          {local, istio, "", hosts(1), Unknown, true},
		"another control plane": {local, "shop/web", "NODE_NAME", hosts(1, 2), InSync, false},
		"default policy":        {plain, istio, "NODE_NAME", hosts(1), Stale, false},
		"unknown policy":        {"", istio, "NODE_NAME", hosts(1), Stale, true},
		"wrong for any policy":  {"", istio, "NODE_NAME", hosts(2), Stale, false},
	} {
		fleet := startFleet(t, fakeEnvoy{metadata: tt.metadata, clusters: map[string][]fakeHost{tt.cluster: tt.hosts}})
		report := run(t, fleet, against(t, slice+tt.service))
		noted := slices.ContainsFunc(report.Notes, func(n *Note) bool { return strings.Contains(n.Message, "internalTrafficPolicy") })
		if got := report.Proxies[0].State; got != tt.want || noted != tt.noted {
			t.Errorf("%s: got %s, noted: %t", name, got, noted)
		}
	}
}

func TestWhichClustersSlicesApplyTo(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name   string
		config clusterConfig
		want   []string
	}{
		{"by its assignment", clusterConfig{name: "x", service: "shop/web/metrics", kind: kindEDS}, []string{"192.0.2.1:90"}},
		{"by its own name", clusterConfig{name: "shop/web/metrics", service: "x", kind: kindEDS}, []string{"192.0.2.1:90"}},
		{"of an unknown type", clusterConfig{name: "shop/web/http", service: "shop/web/http"}, []string{"192.0.2.1:80"}},
		{"no endpoint tells the port", clusterConfig{name: "service/shop/web/80", service: "service/shop/web/80", kind: kindEDS}, []string{"192.0.2.1:80"}},
	} {
		s := newSnapshot("a", nil)
		s.clusters[tt.config.name] = &cluster{tt.config, &endpointSet{}}
		if err := against(t, twoPorts).Reference.expect(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		if got := s.expected[tt.config.name]; got == nil || !slices.Equal(got.addresses(), tt.want) || len(s.notes) > 0 {
			t.Errorf("%s: got %+v with the notes %s, want %q", tt.name, got, notesOf(s), tt.want)
		}
	}
}

func TestPolicyDoesNotMatterIfAllEndpointsAreLocal(t *testing.T) {
	t.Parallel()
	const slice = `{kind: EndpointSlice, metadata: {namespace: shop, name: web}, ports: [{port: 80}], endpoints: [{addresses: [192.0.2.1], nodeName: CANARY}]}`
	fleet := startFleet(t, fakeEnvoy{metadata: "NODE_NAME", clusters: map[string][]fakeHost{"outbound|80||web.shop.svc": hosts(1)}})
	report := run(t, fleet, against(t, slice))
	checkReport(t, report, "in_sync")
	checkNotes(t, report, "one of the inputs does not show them")
}
