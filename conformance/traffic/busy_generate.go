package main

import (
	"fmt"
	"time"
)

// protocol is how the requests of a busy scenario reach the hosts.
type protocol string

const (
	overHTTP1 protocol = "http1"
	overHTTP2 protocol = "http2"
	overTCP   protocol = "tcp"
	overGRPC  protocol = "grpc-go"
)

// slowStartWindow has to outlast the requests of a scenario.
const slowStartWindow = 20 * time.Second

// busyScenario is a least_request cluster whose requests overlap.
type busyScenario struct {
	scenario
	protocol protocol
	inFlight int
	workers  int
	groups   []tree
	newcomer tree // an endpoint that is added once the others have left slow start, or nil
}

// busyHosts is the largest number of hosts in a scenario.
const busyHosts = 13

// busyScenario returns scenario number n. The lengths of its lists are coprime, so that all combinations occur.
func (g *generator) busyScenario(n int, ports []int) *busyScenario {
	feature := []string{"weights", "bias", "localities", "priorities", "subsets", "slow-start", "three-sizes"}[n%7]
	s := &busyScenario{
		protocol: []protocol{overHTTP1, overHTTP2, overTCP, overHTTP1, overGRPC}[n%5],
		inFlight: []int{8, 200, 32}[n%3],
		workers:  []int{1, 4}[n%2],
	}
	config := tree{}
	s.name = fmt.Sprintf("busy-%d-%s-%s", n, feature, s.protocol)
	s.cluster = tree{"lb_policy": "LEAST_REQUEST", "least_request_lb_config": config}
	host := func(weight int) tree {
		e := endpoint("127.0.0.1", ports[0])
		e["load_balancing_weight"] = weight
		e["metadata"] = labels(tree{"version": fmt.Sprint(len(ports) % 2)})
		ports = ports[1:]
		return e
	}
	addZone := func(weights ...int) (hosts []tree) {
		for _, weight := range weights {
			hosts = append(hosts, host(weight))
		}
		locality := tree{"zone": fmt.Sprint("z", len(s.groups))}
		s.groups = append(s.groups, tree{"locality": locality, "load_balancing_weight": 1 + g.rng.IntN(4), "lb_endpoints": hosts})
		return hosts
	}
	large, small := pick(g, 9, 19, 50, 99), pick(g, 1, 2, 5)
	first := addZone(large, small)
	switch feature {
	case "bias":
		config["active_request_bias"] = tree{"default_value": []float64{0.5, 2, 0, 3}[n%4], "runtime_key": "bias"}
	case "localities":
		s.cluster["common_lb_config"] = tree{"locality_weighted_lb_config": tree{}}
		addZone(small, large, large)
	case "priorities":
		first[0]["health_status"] = "UNHEALTHY"
		addZone(large, small, small)
		s.groups[1]["priority"] = 1
	case "subsets":
		s.cluster["lb_subset_config"] = tree{"subset_selectors": []any{tree{"keys": []any{"version"}}}}
		s.match = tree{"version": "1"}
		addZone(small, large, small)
	case "slow-start":
		// This aggression keeps the weight at its minimum for nearly the whole window.
		config["slow_start_config"] = tree{
			"slow_start_window":  slowStartWindow.String(),
			"aggression":         tree{"default_value": 0.01, "runtime_key": "aggression"},
			"min_weight_percent": tree{"value": pick(g, 5, 10, 25)},
		}
		first[1]["load_balancing_weight"] = large
		s.newcomer = host(large)
		s.newcomer["endpoint"].(tree)["hostname"] = "newcomer"
	case "three-sizes":
		addZone(5*large, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1)
	}
	return s
}
