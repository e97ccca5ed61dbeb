package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
)

// runAggregates compares aggregate clusters over random members with Envoy.
func runAggregates(ctx context.Context, o options) ([]outcome, error) {
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 3)), port: o.port}
	var scenarios []*routedScenario
	for i := range o.size {
		scenarios = append(scenarios, g.aggregateScenario(fmt.Sprintf("aggregate-%03d", i)))
	}
	return runRouted(ctx, o, scenarios)
}

func (g *generator) aggregateScenario(name string) *routedScenario {
	s := &routedScenario{name: name, probes: []probe{{method: "GET", host: "x", path: "/"}}}
	action := tree{"cluster": name, "hash_policy": []tree{{"header": tree{"header_name": keyHeader}}}}
	var members []string
	for i := range 2 + g.rng.IntN(2) {
		m := g.scenario(fmt.Sprint(name, "-", i))
		// client_side_weighted_round_robin changes its weights a second after Envoy starts.
		if g.chance(15) || strings.Contains(fmt.Sprint(m.cluster), "client_side") {
			m = g.hashScenario(m.name)
		}
		if m.match != nil {
			action["metadata_match"] = labels(m.match)
		}
		moveToNetwork(m.assignment, 10+i)
		s.clusters, members = append(s.clusters, staticCluster(m.name, m.cluster, m.assignment)), append(members, m.name)
	}
	members = g.varyMembers(s, members, "CLUSTER_PROVIDED")
	if g.chance(10) {
		members = append([]string{"missing"}, members...)
	}
	cluster := tree{"lb_policy": "CLUSTER_PROVIDED"}
	if g.chance(40) {
		cluster["common_lb_config"] = tree{"healthy_panic_threshold": tree{"value": pick(g, 0, 20, 100)}}
	}
	if g.chance(10) {
		cluster["load_assignment"] = tree{"cluster_name": name, "policy": dropPolicy(25)}
	}
	if g.chance(50) {
		s.probes[0].headers = []string{keyHeader + ": " + name}
	}
	s.clusters, s.proxy = append(s.clusters, aggregateCluster(name, cluster, members)), singleRoute(action)
	return s
}

// grpcAggregateScenario has members that are often unusable, so that later ones are reached.
func (g *generator) grpcAggregateScenario(name string, refused int) *routedScenario {
	s := &routedScenario{name: name, proxy: singleRoute(tree{"cluster": name}), probes: []probe{{method: "POST", host: name, path: "/test/Call"}}}
	var members []string
	for i := range 2 + g.rng.IntN(2) {
		m := g.grpcScenario(fmt.Sprint(name, "-", i), refused)
		down := g.chance(45)
		for _, e := range moveToNetwork(m.assignment, 10+i) {
			socket := socketOf(e)
			if down && g.chance(50) {
				e["health_status"] = "UNHEALTHY"
			} else if down {
				socket["port_value"] = refused
			}
			if socket["port_value"] == refused {
				s.unreachable = append(s.unreachable, fmt.Sprint(socket["address"]))
			}
		}
		s.clusters, members = append(s.clusters, staticCluster(m.name, m.cluster, m.assignment)), append(members, m.name)
	}
	members = g.varyMembers(s, members, "ROUND_ROBIN")
	s.clusters = append(s.clusters, aggregateCluster(name, g.grpcPolicy(), members))
	return s
}

// varyMembers sometimes repeats a member, or puts a nested aggregate cluster first.
func (g *generator) varyMembers(s *routedScenario, members []string, policy string) []string {
	switch g.rng.IntN(8) {
	case 0:
		return append([]string{members[0]}, members...)
	case 1:
		s.clusters = append(s.clusters, aggregateCluster(s.name+"-nested", tree{"lb_policy": policy}, members[1:]))
		return append([]string{s.name + "-nested"}, members...)
	}
	return members
}

func aggregateCluster(name string, cluster tree, members []string) tree {
	config := tree{"@type": extensionTypes + "clusters.aggregate.v3.ClusterConfig", "clusters": members}
	cluster["name"], cluster["cluster_type"] = name, tree{"name": "envoy.clusters.aggregate", "typed_config": config}
	return cluster
}

func singleRoute(action tree) tree {
	return connectionManager(tree{"virtual_hosts": []tree{{"name": "all", "domains": []string{"*"}, "routes": []tree{{"match": tree{"prefix": "/"}, "route": action}}}}})
}

// moveToNetwork gives the endpoints of an assignment addresses in 127.N.0.0/16, and returns them.
func moveToNetwork(assignment tree, n int) []tree {
	var endpoints []tree
	for i, group := range assignment["endpoints"].([]any) {
		for j, e := range group.(tree)["lb_endpoints"].([]any) {
			socketOf(e.(tree))["address"] = fmt.Sprintf("127.%d.%d.%d", n, i, j+1)
			endpoints = append(endpoints, e.(tree))
		}
	}
	return endpoints
}

func socketOf(endpoint tree) tree {
	return endpoint["endpoint"].(tree)["address"].(tree)["socket_address"].(tree)
}
