package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
)

// writeTraffic writes the inputs for the simulate and diff rows.
func writeTraffic(dir string) error {
	errs := []error{
		write(filepath.Join(dir, "fleet.yaml"), func(w io.Writer) { writeFleet(w, equalZones) }),
		write(filepath.Join(dir, "fleet-unequal.yaml"), func(w io.Writer) { writeFleet(w, unequalZones) }),
		writeGate(dir),
		writeScale(dir),
	}
	for _, policy := range []string{"ROUND_ROBIN", "RING_HASH"} {
		errs = append(errs,
			write(filepath.Join(dir, policy+"-old.yaml"), func(w io.Writer) { writePolicyClusters(w, policy, 0) }),
			write(filepath.Join(dir, policy+"-new.yaml"), func(w io.Writer) { writePolicyClusters(w, policy, 20) }))
	}
	return errors.Join(errs...)
}

// writeFleet writes a zone-aware bootstrap: 10,000 endpoints and 100 callers, in 30 zones.
func writeFleet(w io.Writer, weight weighting) {
	fmt.Fprint(w, "node: {id: bench, cluster: callers, locality: {zone: zone-0}}\n")
	fmt.Fprint(w, "cluster_manager: {local_cluster_name: callers}\nstatic_resources:\n  clusters:\n")
	writeZonedCluster(w, "service", "ROUND_ROBIN", 30, 10_000, weight)
	writeZonedCluster(w, "callers", "ROUND_ROBIN", 30, 100, equalZones)
}

// writePolicyClusters writes 2,000 clusters of five endpoints. The first few, as many as changed, get a sixth.
func writePolicyClusters(w io.Writer, policy string, changed int) {
	fmt.Fprint(w, "static_resources:\n  clusters:\n")
	for i := range 2000 {
		endpoints := 5
		if i < changed {
			endpoints++
		}
		writeZonedCluster(w, fmt.Sprint("service-", i), policy, 1, endpoints, equalZones)
	}
}

// weighting returns the weight of a zone's i-th endpoint.
type weighting func(zone, i int) int

func equalZones(_, i int) int { return 1 + i%3 }

// unequalZones makes --failures simulate every zone, whereas equal zones share their results.
func unequalZones(zone, i int) int { return zone + equalZones(zone, i) }

func writeZonedCluster(w io.Writer, name, policy string, zones, endpoints int, weight weighting) {
	fmt.Fprintf(w, "  - name: %s\n    lb_policy: %s\n    load_assignment:\n      cluster_name: %[1]s\n      endpoints:\n", name, policy)
	for zone := range zones {
		fmt.Fprintf(w, "      - locality: {zone: zone-%d}\n        lb_endpoints:\n", zone)
		for n := zone; n < endpoints; n += zones {
			fmt.Fprintf(w, `        - endpoint:
            address:
              socket_address:
                address: 10.0.%d.%d
                port_value: 8080
          load_balancing_weight: %d
`, n>>8, n&255, weight(zone, n/zones))
		}
	}
}
