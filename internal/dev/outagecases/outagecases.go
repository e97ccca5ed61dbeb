// Package outagecases has a matrix of outages and their sound twins: each way in which a proxy may use the cluster web, with each
// change to its hosts. A test in internal/cli gives every case to all commands, and conformance/gate checks what Envoy does with it.
package outagecases

import (
	"fmt"
	"strings"
)

// Case is a change to the hosts of a proxy that served every request.
type Case struct {
	Name     string
	Old, New Version
	Edit     []string // the verb of edsctl edit that makes the change in web.yaml
	Lost     bool     // some requests fail afterwards

	// Objectors are the commands that exit 1 although no request is lost yet, or none that the input shows.
	Objectors []string
}

// Version is the files of a proxy that listens on the Unix socket in.sock.
type Version struct {
	Files   map[string]string
	Sockets []string // of its hosts
}

// All returns the cases.
func All() (all []Case) {
	for _, u := range uses() {
		for _, c := range changes() {
			all = append(all, u.after(c))
		}
	}
	return all
}

func (u use) after(c change) Case {
	u.hasNoPanic = c.hasNoPanic
	one := Case{Name: u.name + ", " + c.name, Old: u.version(healthy, healthy), New: u.version(c.first, c.second), Edit: strings.Fields(c.edit)}

	// In panic, Envoy sends requests to the draining hosts. They still answer, but will soon stop.
	isInPanic := c.second == draining && !c.hasNoPanic
	switch {
	case c.second == healthy:
	case u.isNeeded && isInPanic:
		one.Objectors = []string{"why", "diff", "edit"}
	case u.isNeeded:
		one.Lost = true
	case u.mayHaveOtherCallers && isInPanic:
		one.Objectors = []string{"diff", "edit"}
	case u.mayHaveOtherCallers:
		one.Objectors = []string{"simulate", "diff", "edit"}
	}
	return one
}

// state is the health_status of a host, or removed.
type state string

const (
	healthy  state = "HEALTHY"
	draining state = "DRAINING"
	removed  state = ""
)

// change sets the states of the two hosts that web has in the region east.
type change struct {
	name, edit    string
	first, second state
	hasNoPanic    bool // in both versions
}

func changes() []change {
	return []change{
		{name: "one host is removed", edit: "remove zone=a", first: removed, second: healthy},
		{name: "both hosts are removed", edit: "remove region=east", first: removed, second: removed},
		{name: "both hosts drain", edit: "drain region=east", first: draining, second: draining},
		{name: "one host drains without panic", edit: "drain zone=a", first: draining, second: healthy, hasNoPanic: true},
		{name: "both hosts drain without panic", edit: "drain region=east", first: draining, second: draining, hasNoPanic: true},
	}
}

func (u use) version(first, second state) Version {
	v := Version{Files: map[string]string{"envoy.yaml": u.bootstrap()}}
	host := func(region, zone string, s state) string {
		if s == removed {
			return ""
		}
		socket := zone + ".sock"
		v.Sockets = append(v.Sockets, socket)
		return fmt.Sprintf(locality, region, zone, socket, s)
	}
	assign := func(cluster, hosts string) {
		v.Files[cluster+".yaml"] = fmt.Sprintf(assignment, cluster)
		if hosts != "" {
			v.Files[cluster+".yaml"] += "  endpoints:\n" + hosts
		}
	}

	web := host("east", "a", first) + host("east", "b", second)
	if u.hasSubsets {
		web += host("west", "c", healthy)
	}
	assign("web", web)
	assign("other", host("north", "d", healthy))
	if u.hasEmptyCluster {
		assign("empty", "")
	}
	return v
}

const assignment = `resources:
- "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  cluster_name: %s
`

const locality = `  - locality: {region: %[1]s, zone: %[2]s}
    lb_endpoints:
    - endpoint: {address: {pipe: {path: %[3]s}}}
      health_status: %[4]s
      metadata: {filter_metadata: {envoy.lb: {side: %[1]s}}}
`
