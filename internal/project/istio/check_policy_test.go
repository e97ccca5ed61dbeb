package istio

import (
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// assignmentInZones returns an assignment with one endpoint in each locality.
func assignmentInZones(localities ...string) *endpointv3.ClusterLoadAssignment {
	assignment := &endpointv3.ClusterLoadAssignment{}
	for _, l := range zones(localities...) {
		assignment.Endpoints = append(assignment.Endpoints, &endpointv3.LocalityLbEndpoints{
			Locality:    &corev3.Locality{Region: l.Region, Zone: l.Zone},
			LbEndpoints: []*endpointv3.LbEndpoint{{}},
		})
	}
	return assignment
}

func TestTrafficPolicyFindings(t *testing.T) {
	const (
		outlier   = "outlierDetection: {consecutive5xxErrors: 5}"
		locality  = "loadBalancer: {localityLbSetting: {enabled: true}}"
		failover  = "localityLbSetting: {failover: [{from: east, to: west}]}"
		dropped   = "warning istio-port-drops-outlier-detection "
		noEffect  = "warning istio-locality-without-outlier-detection "
		noTargets = "error istio-distribute-target-empty "
	)
	policy := func(fields ...string) string { return "trafficPolicy: {" + strings.Join(fields, ", ") + "}" }
	port := func(number, fields string) string {
		return "portLevelSettings: [{port: {number: " + number + "}, " + fields + "}]"
	}
	distribute := func(from string) string {
		entry := `{from: "` + from + `", to: {east/a/*: 80, east/b/*: 20}}`
		return policy("loadBalancer: {localityLbSetting: {distribute: [" + entry + "]}}")
	}
	twoZones := assignmentInZones("east/a", "east/b")
	ranked := assignmentInZones("east/a", "east/b")
	ranked.Endpoints[1].Priority = 1
	// istiod keeps the localities that are not targets, without their endpoints.
	emptied := assignmentInZones("west/c")
	emptied.Endpoints[0].LbEndpoints = nil

	for _, tt := range []struct {
		name, spec, mesh, subset string
		assignment               *endpointv3.ClusterLoadAssignment
		ejects                   bool // the cluster has outlier detection
		want                     []string
	}{
		{name: "a port drops outlier detection", spec: policy(outlier, port("80", locality)), assignment: twoZones,
			want: []string{dropped + "spec.trafficPolicy.portLevelSettings[0].port: ...port 80, so cart.shop:80 has neither"}},
		{name: "a port of a subset drops it", subset: "v1", assignment: twoZones,
			spec: policy(outlier) + ", subsets: [{name: v1, " + policy(port("80", locality)) + "}]",
			want: []string{dropped + "spec.subsets[0].trafficPolicy.portLevelSettings[0].port: ...subset v1 of cart.shop:80"}},
		{name: "settings of another port", spec: policy(port("81", locality)), assignment: twoZones},
		{name: "the port repeats it", spec: policy(outlier, port("80", outlier)), assignment: twoZones, ejects: true},
		{name: "nothing to drop", spec: policy(port("80", "tls: {mode: DISABLE}")), assignment: twoZones},

		{name: "locality without outlier detection", spec: policy(locality), assignment: twoZones,
			want: []string{noEffect + "spec.trafficPolicy.loadBalancer.localityLbSetting:"}},
		{name: "locality with it", spec: policy(locality, outlier), assignment: assignmentInZones("east/a"), ejects: true},
		{name: "locality turned off", spec: policy("loadBalancer: {localityLbSetting: {enabled: false}}"), assignment: twoZones},
		{name: "istiod ranked the zones anyway", spec: policy(locality), assignment: ranked},
		{name: "failover in the mesh settings", mesh: failover, assignment: twoZones,
			want: []string{noEffect + "spec.meshConfig.localityLbSetting:"}},
		{name: "nowhere to fail over to", mesh: failover, assignment: assignmentInZones("east/a")},
		{name: "the default of the mesh", mesh: "localityLbSetting: {enabled: true}", assignment: twoZones},

		{name: "all targets have endpoints", spec: distribute("east/*"), assignment: twoZones},
		{name: "one target is empty", spec: distribute("east/*"), assignment: assignmentInZones("east/a"),
			want: []string{`warning istio-distribute-target-empty ...no endpoint in "east/b/*", so its 20% go`}},
		{name: "all targets are empty", spec: distribute("*"), assignment: emptied,
			want: []string{noTargets + `..."east/a/*"...from east/a fail`, noTargets + `..."east/b/*"`}},
		{name: "an entry for other callers", spec: distribute("west/*"), assignment: assignmentInZones("east/a")},
		{name: "another setting is in force", spec: distribute("east/*"), assignment: assignmentInZones("east/a", "west/c")},
		{name: "the endpoints are unknown", spec: distribute("east/*")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			objects := []string{networkingRule("DestinationRule", "shop/cart", "host: cart, "+tt.spec)}
			if tt.mesh != "" {
				objects = append(objects,
					"{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator, spec: {meshConfig: {"+tt.mesh+"}}}")
			}
			c := checkerOver(t, "shop", cartInScope("shop/cart"), objects...)
			name := c.addCartCluster(tt.subset)
			u := c.clusters[name]
			u.assignment = tt.assignment
			if tt.ejects {
				u.cluster.OutlierDetection = &clusterv3.OutlierDetection{}
			}
			c.clusters[name] = u
			c.uses = []use{{host: checkedHost, clusters: []string{name}}}
			c.checkPolicies()
			expectProblems(t, c.problems, tt.want...)
		})
	}
}

func TestEmptySubsetSeverities(t *testing.T) {
	const finding = " istio-subset-empty spec.subsets[1].name: subset v2 of cart.shop:80 ...{version=v2}; "
	subsets := networkingRule("DestinationRule", "shop/cart",
		"host: cart, subsets: [{name: v1, labels: {version: v1}}, {name: v2, labels: {version: v2}}]")
	mirrorTo := func(subset string) []string {
		spec := "hosts: [cart], http: [{route: [{destination: {host: cart}}], mirror: {host: cart, subset: " + subset + "}}]"
		return []string{networkingRule("VirtualService", "shop/cart", spec)}
	}
	for _, tt := range []struct {
		name       string
		assignment *endpointv3.ClusterLoadAssignment
		routed     bool
		others     []string
		want       []string
	}{
		{"with endpoints", assignmentInZones("east/a"), true, nil, nil},
		{"unknown endpoints", nil, true, nil, nil},
		{"routed", assignmentInZones(), true, nil, []string{"error" + finding + "the requests that are routed to it fail"}},
		{"mirrored", assignmentInZones(), false, mirrorTo("v2"), []string{"warning" + finding + "...VirtualService shop/cart"}},
		{"unused", assignmentInZones(), false, mirrorTo("v1"), []string{"info" + finding + "no route uses it"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := checkerOver(t, "shop", cartInScope("shop/cart"), slices.Concat([]string{subsets}, tt.others)...)
			name := c.addCartCluster("v2")
			u := c.clusters[name]
			u.assignment = tt.assignment
			c.clusters[name] = u
			if tt.routed {
				c.uses = []use{{host: checkedHost, clusters: []string{name}}}
			}
			c.checkPolicies()
			expectProblems(t, c.problems, tt.want...)
		})
	}
}
