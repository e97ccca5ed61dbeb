package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
)

// host is an endpoint whose address ends in id.
type host struct {
	id, priority, weight int
	zone, health         string
}

// update is a random change to the assignment of a cluster.
type update struct {
	before, after []host
	drop          int      // the percentage that only the new version drops
	edits         []string // their names

	checked, removesAtOnce, excludesNew, noPanic, slowStart, weighted bool
}

// newUpdate makes one or two edits to a cluster of two to eight hosts. Every other cluster has health checks.
func newUpdate(seed uint64, index int) *update {
	rng := rand.New(rand.NewPCG(seed, uint64(index)))
	sometimes := func() bool { return rng.IntN(4) == 0 }
	u := &update{checked: index%2 == 1, noPanic: rng.IntN(2) == 0, slowStart: rng.IntN(6) == 0, weighted: sometimes()}
	u.removesAtOnce = u.checked && rng.IntN(2) == 0
	u.excludesNew = u.checked && sometimes()
	lastID := 0
	newHost := func(zone string, priority int) host {
		lastID++
		return host{id: lastID, priority: priority, weight: 1, zone: zone, health: "UNKNOWN"}
	}
	for i := range 2 + rng.IntN(7) {
		u.before = append(u.before, newHost([]string{"a", "b"}[i%2], 0))
	}
	if len(u.before) > 3 && rng.IntN(2) == 0 {
		u.before[0].health = []string{"DRAINING", "UNHEALTHY"}[rng.IntN(2)]
	}
	if sometimes() {
		u.before = append(u.before, newHost("c", 1))
	}
	u.after = slices.Clone(u.before)
	for range 1 + rng.IntN(2) {
		u.edit(rng, newHost)
	}
	return u
}

// edit applies one kind of edit to one host, to some or to all.
func (u *update) edit(rng *rand.Rand, newHost func(zone string, priority int) host) {
	kinds := []string{"add", "add", "remove", "remove", "replace", "replace", "drain", "drain and add", "weigh", "fail", "restore", "move", "demote", "drop"}
	kind := kinds[rng.IntN(len(kinds))]
	count := 1
	switch rng.IntN(4) {
	case 0:
		count += rng.IntN(max(len(u.after), 1))
	case 1:
		count = len(u.after)
	}
	u.edits = append(u.edits, fmt.Sprint(kind, " ", count))
	for i := range min(count, len(u.after)) { // the first host may be marked as down
		h := &u.after[i]
		switch kind {
		case "add":
			u.after = append(u.after, newHost(h.zone, h.priority))
		case "remove":
			h.id = 0
		case "replace":
			*h = newHost(h.zone, h.priority)
		case "drain":
			h.health = "DRAINING"
		case "drain and add":
			h.health = "DRAINING"
			u.after = append(u.after, newHost(h.zone, h.priority))
		case "weigh":
			h.weight = 2 + rng.IntN(8)
		case "fail":
			h.health = "UNHEALTHY"
		case "restore":
			h.health = "UNKNOWN"
		case "move":
			h.zone = "b"
		case "demote":
			h.priority = 1
		case "drop":
			u.drop = 20
		}
	}
	u.after = slices.DeleteFunc(u.after, func(h host) bool { return h.id == 0 })
}

// isAlive reports whether a host answers after the update. One that was marked UNHEALTHY stays dead.
func (u *update) isAlive(id int) bool {
	listed := slices.ContainsFunc(u.after, func(h host) bool { return h.id == id })
	dead := func(h host) bool { return h.id == id && h.health == "UNHEALTHY" }
	return listed && !slices.ContainsFunc(u.before, dead) && !slices.ContainsFunc(u.after, dead)
}

type object = map[string]any

// assignment returns an EDS response. address gives the IP address of a host.
func assignment(hosts []host, drop int, address func(id int) string, port int) ([]byte, error) {
	groups := []object{}
	for _, h := range hosts {
		i := slices.IndexFunc(groups, func(g object) bool { return g["priority"] == h.priority && g["locality"].(object)["zone"] == h.zone })
		if i < 0 {
			i = len(groups)
			groups = append(groups, object{"priority": h.priority, "locality": object{"zone": h.zone}, "load_balancing_weight": 1, "lb_endpoints": []object{}})
		}
		groups[i]["lb_endpoints"] = append(groups[i]["lb_endpoints"].([]object), object{
			"endpoint":      object{"address": object{"socket_address": object{"address": address(h.id), "port_value": port}}},
			"health_status": h.health, "load_balancing_weight": h.weight,
		})
	}
	resource := object{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web", "endpoints": groups}
	if drop > 0 {
		resource["policy"] = object{"drop_overloads": []object{{"category": "load", "drop_percentage": object{"numerator": drop}}}}
	}
	return json.MarshalIndent(object{"resources": []object{resource}}, "", " ")
}

// clusterSettings returns the cluster's further fields, in YAML's flow style.
func (u *update) clusterSettings() string {
	common := "update_merge_window: 0s"
	if u.noPanic {
		common += ", healthy_panic_threshold: {value: 0}"
	}
	if u.weighted {
		common += ", locality_weighted_lb_config: {}"
	}
	settings := fmt.Sprintf("common_lb_config: {%s, ignore_new_hosts_until_first_hc: %t}, ignore_health_on_host_removal: %t", common, u.excludesNew, u.removesAtOnce)
	if u.checked {
		settings += ", health_checks: [{timeout: 120s, interval: 0.5s, no_traffic_interval: 0.5s, unhealthy_threshold: 3, healthy_threshold: 1, " +
			"http_health_check: {path: /health}}]"
	}
	if u.slowStart {
		settings += fmt.Sprintf(", round_robin_lb_config: {slow_start_config: {slow_start_window: %v}}", slowStartWindow)
	}
	return settings
}
