package monitor

import (
	"fmt"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

func decode[M proto.Message](t *testing.T, m M, text string) M {
	t.Helper()
	if problems, err := eds.NewLoader(eds.Options{}).Unmarshal([]byte(text), m); err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	return m
}

// twoZones is a response in which zone a has the given weight, zone b has weight 1, and 10% of requests are dropped.
func twoZones(t *testing.T, weight int, cluster *eds.Cluster) *xds.Event {
	t.Helper()
	m := decode(t, &endpointv3.ClusterLoadAssignment{}, fmt.Sprintf(`
cluster_name: web
policy: {drop_overloads: {category: x, drop_percentage: {numerator: 10}}}
endpoints:
- {locality: {zone: a}, load_balancing_weight: %d, lb_endpoints: {endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}}
- {locality: {zone: b}, load_balancing_weight: 1, lb_endpoints: {endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}}
`, weight))
	r := &eds.Resource{Name: "web", APIVersion: envoyapi.V3, Source: eds.FromSotW, Assignment: m, Original: m, Cluster: cluster}
	return &xds.Event{Kind: xds.Received, TypeURL: xds.AssignmentURL(xds.V3), Resources: []xds.Resource{{Name: r.Name, Version: "", Asked: true, Assignment: r}}}
}

func TestWatcherFollowsTheClusterOfANamedAssignment(t *testing.T) {
	const base = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\n"
	plain := decode(t, &clusterv3.Cluster{}, base)
	weighted := decode(t, &clusterv3.Cluster{}, base+"common_lb_config: {locality_weighted_lb_config: {}}")
	cds := func(c *clusterv3.Cluster) *xds.Event {
		return &xds.Event{Kind: xds.Received, TypeURL: xds.ClusterURL(xds.V3), Clusters: []xds.Cluster{{Name: "web", Service: "web", Message: c}}}
	}
	var got []string
	w := &Watcher{Checker: &Checker{}, Names: []string{"web"}, Emit: func(ev Event) {
		got = append(got, fmt.Sprintf("%.3g %v", ev.Change.Moved, ev.Change.NoCluster))
	}}
	for _, ev := range []*xds.Event{
		twoZones(t, 9, nil), cds(weighted), // the late cluster is not a change
		twoZones(t, 1, &eds.Cluster{Message: weighted}), // 81/9 to 45/45
		twoZones(t, 3, &eds.Cluster{Message: weighted}), cds(weighted),
		cds(plain), // 67.5/22.5 back to 45/45, without a new assignment
	} {
		if _, nack := w.Handle(ev); nack != nil {
			t.Fatal(nack)
		}
	}
	if diff := cmp.Diff([]string{"0 true", "0.36 false", "0.225 false", "0.225 false"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestWatcherSimulatesWithTheClientsEnvironment(t *testing.T) {
	ring := decode(t, &clusterv3.Cluster{}, "{name: web, type: EDS, lb_policy: RING_HASH, eds_cluster_config: {eds_config: {ads: {}}}}")
	env := map[string]string{"GRPC_RING_HASH_CAP": "1"}
	c := &Checker{Client: diag.GRPC, Options: validate.Options{Getenv: func(name string) string { return env[name] }}}
	endpoints := c.simulate(twoZones(t, 1, &eds.Cluster{Message: ring}).Resources[0].Assignment).traffic.Endpoints
	if a, b := endpoints[0].Share, endpoints[1].Share; min(a, b) != 0 || max(a, b) == 0 {
		t.Errorf("shares %v and %v, but a ring of size 1 holds one endpoint", a, b)
	}
}

func TestAggregateFollowsItsMembers(t *testing.T) {
	const dump = `{configs: [{bootstrap: {node: {id: a}}},
  {dynamic_active_clusters: [{cluster: {name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}},
    {cluster: {name: both, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate,
      typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [web]}}}}]},
  {dynamic_endpoint_configs: [{endpoint_config: {cluster_name: both}}, {endpoint_config: {cluster_name: web, endpoints: [{lb_endpoints: [
    {endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}},
    {endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}, load_balancing_weight: WEIGHT}]}]}}]}]}`
	read := func(weight string) *version {
		f := eds.NewLoader(eds.Options{Shape: eds.ShapeConfigDump}).Load("dump.yaml", []byte(strings.Replace(dump, "WEIGHT", weight, 1)), true)
		return new(Checker).simulate(f.Resources[0])
	}
	before, after := read("1"), read("3")
	if c := compare(before, after, validate.Options{}); c.Endpoints != 2 || len(c.Changes) != 1 || movedTraffic(before, after) != 0.25 {
		t.Errorf("got %+v, want 2 endpoints and one change that moves 0.25", c)
	}
}
