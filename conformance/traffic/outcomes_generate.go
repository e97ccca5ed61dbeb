package main

import (
	"fmt"
	"time"
)

// deadScenario is a route to clusters in which some hosts refuse connections.
type deadScenario struct {
	routedScenario
	refused int           // the port of the dead hosts
	rotates bool          // consecutive picks depend on each other
	warmUp  time.Duration // how long outlier detection needs requests
}

func (g *generator) deadScenario(name string, refused int) *deadScenario {
	s := &deadScenario{routedScenario: routedScenario{name: name, probes: []probe{{method: "GET", host: "x", path: "/"}}}, refused: refused}
	action, host := tree{"cluster": name}, tree{"name": "all", "domains": []string{"*"}, "include_attempt_count_in_response": true}
	switch g.rng.IntN(8) {
	case 0:
		members := []string{g.deadCluster(s, "RANDOM"), g.deadCluster(s, pick(g, "RANDOM", "LEAST_REQUEST"))}
		s.clusters = append(s.clusters, aggregateCluster(name, tree{"lb_policy": "CLUSTER_PROVIDED", "circuit_breakers": manyRetries()}, members))
	case 1:
		action = tree{"weighted_clusters": tree{"clusters": []tree{
			{"name": g.deadCluster(s, "RANDOM"), "weight": 1 + g.rng.IntN(3)}, {"name": g.deadCluster(s, "MAGLEV"), "weight": 1},
		}}}
	default:
		action["cluster"] = g.deadCluster(s, pick(g, "RANDOM", "RANDOM", "LEAST_REQUEST", "ROUND_ROBIN", "RING_HASH", "MAGLEV"))
	}
	if g.chance(75) {
		action["hash_policy"] = []tree{{"header": tree{"header_name": keyHeader}}}
	}
	if g.chance(85) {
		pick(g, action, action, host)["retry_policy"] = g.retryPolicy()
	}
	host["routes"] = []tree{{"match": tree{"prefix": "/"}, "route": action}}
	s.proxy = connectionManager(tree{"virtual_hosts": []tree{host}})
	return s
}

func manyRetries() tree { return tree{"thresholds": []tree{{"max_retries": 1000}}} }

func (g *generator) retryPolicy() tree {
	policy := tree{
		"retry_on":       pick(g, "connect-failure", "connect-failure,refused-stream", "5xx", "gateway-error", "reset", "reset-before-request", "retriable-status-codes,unavailable"),
		"retry_back_off": tree{"base_interval": "0.001s", "max_interval": "0.002s"}, "retriable_status_codes": []int{503},
	}
	if g.chance(85) {
		policy["num_retries"] = pick(g, 0, 1, 2, 2, 3, 4, 6)
	}
	if g.chance(60) {
		policy["retry_host_predicate"] = []tree{{"name": "hosts", "typed_config": tree{"@type": extensionTypes + "retry.host.previous_hosts.v3.PreviousHostsPredicate"}}}
		policy["host_selection_retry_max_attempts"] = pick(g, 0, 1, 3, 5)
	}
	if g.chance(50) {
		config := tree{"@type": extensionTypes + "retry.priority.previous_priorities.v3.PreviousPrioritiesConfig", "update_frequency": pick(g, 1, 1, 2)}
		policy["retry_priority"] = tree{"name": "priorities", "typed_config": config}
	}
	return policy
}

// deadCluster adds a cluster with at least one dead host to the scenario and returns its name.
func (g *generator) deadCluster(s *deadScenario, policy string) string {
	name, cluster := fmt.Sprint(s.name, "-", len(s.clusters)), tree{"lb_policy": policy, "circuit_breakers": manyRetries()}
	s.rotates = s.rotates || policy == "ROUND_ROBIN"
	// Which hosts are ejected under a limit is a matter of chance, so such a cluster needs hosts that are all alike.
	alike := false
	switch outlier := (tree{"base_ejection_time": "3600s", "max_ejection_percent": 100}); g.rng.IntN(10) {
	case 0, 1:
		cluster["health_checks"] = []tree{{"timeout": "20s", "interval": "60s", "unhealthy_threshold": 2, "healthy_threshold": 1, "tcp_health_check": tree{}}}
	case 2, 3, 4, 5:
		alike = policy != "RING_HASH" && g.chance(60)
		cluster["outlier_detection"], s.warmUp = outlier, max(s.warmUp, g.varyOutlierDetection(outlier, alike))
	}
	priorities, hosts := pick(g, 1, 2, 2, 3), 2+g.rng.IntN(4)
	if alike {
		priorities, hosts = 1, 5+g.rng.IntN(6)
	}
	var groups []tree
	deadPercent := pick(g, 10, 40, 70)
	for priority := range priorities {
		var endpoints []tree
		for i := range hosts + g.rng.IntN(2) {
			address := fmt.Sprintf("127.%d.%d.%d", 20+len(s.clusters), priority, i+1)
			e := endpoint(address, g.port)
			if priority+i == 0 || g.chance(deadPercent) {
				e, s.unreachable = endpoint(address, s.refused), append(s.unreachable, address)
				if !alike && g.chance(15) {
					e["health_status"] = "UNHEALTHY"
				}
			} else if !alike && g.chance(10) {
				e["health_status"] = "DEGRADED"
			}
			if !alike && policy != "LEAST_REQUEST" { // with weights it rotates, by the active requests
				e["load_balancing_weight"] = 1 + g.rng.IntN(3)
			}
			endpoints = append(endpoints, e)
		}
		groups = append(groups, tree{"priority": priority, "lb_endpoints": endpoints})
	}
	// By default an ejection can take a second to reach the workers, which would outlast the warm-up.
	common := tree{"update_merge_window": "0s"}
	if g.chance(30) {
		common["healthy_panic_threshold"] = tree{"value": pick(g, 0, 20, 80)}
	}
	cluster["common_lb_config"] = common
	assignment := tree{"endpoints": groups}
	if g.chance(10) {
		assignment["policy"] = dropPolicy(20)
	}
	s.clusters = append(s.clusters, staticCluster(name, cluster, assignment))
	return name
}

// varyOutlierDetection chooses the rules and limits, and returns how long they need requests to settle.
func (g *generator) varyOutlierDetection(config tree, alike bool) time.Duration {
	config["enforcing_success_rate"], config["consecutive_5xx"] = 0, pick(g, 1, 2)
	if alike {
		config["max_ejection_percent"], config["always_eject_one_host"] = pick(g, 0, 10, 25, 50, 100), g.chance(30)
	}
	switch kind := g.rng.IntN(7); {
	case kind == 0:
		config["enforcing_consecutive_5xx"] = 0
	case kind == 1:
		config["consecutive_5xx"], config["consecutive_gateway_failure"], config["enforcing_consecutive_gateway_failure"] = 0, 1, 50
	case kind == 2:
		config["split_external_local_origin_errors"], config["enforcing_local_origin_success_rate"] = true, 0
		config["consecutive_local_origin_failure"], config["enforcing_consecutive_local_origin_failure"] = 2, pick(g, 0, 100, 100)
	case kind <= 4 && alike:
		rule := pick(g, "success_rate", "failure_percentage")
		config["enforcing_consecutive_5xx"], config["interval"] = 0, "2s"
		config["enforcing_"+rule], config[rule+"_request_volume"] = 100, 3
		return 7 * time.Second
	}
	return time.Second
}
