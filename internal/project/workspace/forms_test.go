package workspace_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

type object = map[string]any

func with(base object, key string, value any) object {
	out := maps.Clone(base)
	out[key] = value
	return out
}

func randomAssignment(rng *rand.Rand, name string, priorities int) object {
	var groups []object
	for z, zone := range []string{"a", "b", "c"} {
		var hosts []object
		for i := range 1 + rng.IntN(4) {
			address := object{"socket_address": object{"address": fmt.Sprintf("10.0.%d.%d", z, i+1), "port_value": 80}}
			hosts = append(hosts, object{
				"endpoint": object{"address": address}, "load_balancing_weight": 1 + rng.IntN(3),
				"health_status": []string{"HEALTHY", "HEALTHY", "HEALTHY", "UNHEALTHY"}[rng.IntN(4)],
			})
		}
		groups = append(groups, object{
			"locality": object{"zone": zone}, "load_balancing_weight": 1 + rng.IntN(9), "priority": z / 2 * rng.IntN(priorities), "lb_endpoints": hosts,
		})
	}
	return object{"cluster_name": name, "endpoints": groups}
}

// randomForms writes one deployment in each of the forms in which people keep it.
func randomForms(t *testing.T, rng *rand.Rand) map[string]files {
	text := func(v any) string {
		data, err := yaml.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	typed := func(o object, name string) object { return with(o, "@type", "type.googleapis.com/envoy."+name) }
	response := func(o object) string { return text(object{"resources": []object{o}}) }
	file := func(name string) object {
		return object{"path_config_source": object{"path": "/etc/edsctl-test/" + name}}
	}

	assignment := randomAssignment(rng, "web", 2)
	local := object{"name": "local", "load_assignment": randomAssignment(rng, "local", 1)}
	cluster := object{"name": "web", "lb_policy": []string{"ROUND_ROBIN", "RANDOM", "RING_HASH"}[rng.IntN(3)]}
	if rng.IntN(2) == 0 {
		cluster["common_lb_config"] = object{"locality_weighted_lb_config": object{}}
	}
	runtime := object{"upstream.healthy_panic_threshold": rng.IntN(100), "upstream.zone_routing.min_cluster_size": 1}
	bootstrap := object{
		"node":             object{"id": "n", "cluster": "c", "locality": object{"zone": "a"}},
		"cluster_manager":  object{"local_cluster_name": "local"},
		"layered_runtime":  object{"layers": []object{{"name": "static", "static_layer": runtime}}},
		"static_resources": object{"clusters": []object{local}},
	}
	dynamic := func(source object) object { return with(bootstrap, "dynamic_resources", object{"cds_config": source}) }
	edsCluster := func(source object) object {
		return typed(with(with(cluster, "type", "EDS"), "eds_cluster_config", object{"eds_config": source}), "config.cluster.v3.Cluster")
	}
	ads, cla := object{"ads": object{}}, typed(assignment, "config.endpoint.v3.ClusterLoadAssignment")
	chain := files{"envoy.yaml": text(dynamic(file("one.yaml"))), "one.yaml": response(edsCluster(file("two.yaml"))), "two.yaml": response(cla)}
	return map[string]files{
		"bootstrap": {"envoy.yaml": text(with(bootstrap, "static_resources", object{"clusters": []object{local, with(cluster, "load_assignment", assignment)}}))},
		"chain":     chain,
		"mounted":   {"envoy.yaml": chain["envoy.yaml"], "configs/one.yaml": chain["one.yaml"], "configs/two.yaml": chain["two.yaml"]},
		"ConfigMap": {"map.yaml": text(object{"apiVersion": "v1", "kind": "ConfigMap", "data": chain})},
		"responses": {"envoy.yaml": text(dynamic(ads)), "cds.yaml": response(edsCluster(ads)), "eds.yaml": response(cla)},
		"dump": {"dump.yaml": text(object{"configs": []object{
			typed(object{"bootstrap": dynamic(ads)}, "admin.v3.BootstrapConfigDump"),
			typed(object{"static_clusters": []object{{"cluster": local}}, "dynamic_active_clusters": []object{{"cluster": edsCluster(ads)}}}, "admin.v3.ClustersConfigDump"),
			typed(object{"dynamic_endpoint_configs": []object{{"endpoint_config": cla}}}, "admin.v3.EndpointsConfigDump"),
		}})},
	}
}

func TestEveryFormGivesTheSameShares(t *testing.T) {
	t.Parallel()
	shares := func(contents files) (out []float64) {
		for _, r := range simulateFiles(t, contents) {
			for _, e := range r.Endpoints {
				if r.Name == "web" {
					out = append(out, e.Share)
				}
			}
		}
		return out
	}
	for seed := range uint64(testsample.Count(10, 40)) {
		forms := randomForms(t, rand.New(rand.NewPCG(seed, 0)))
		want := shares(forms["bootstrap"])
		for name, contents := range forms {
			if diff := cmp.Diff(want, shares(contents)); diff != "" || len(want) < 3 {
				t.Fatalf("seed %d (-bootstrap +%s):\n%s", seed, name, diff)
			}
		}
	}
}
