package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
)

// writeScale writes the inputs that show how simulate grows with routes, clusters and zones.
func writeScale(dir string) error {
	var errs []error
	add := func(name string, content func(io.Writer)) {
		errs = append(errs, write(filepath.Join(dir, name+".yaml"), content))
	}
	for _, policy := range []string{"ROUND_ROBIN", "MAGLEV"} {
		add("many-routes-"+policy, func(w io.Writer) { writeProxy(w, policy, 5000, 20, 10) })
	}
	for _, n := range []int{100, 1000} {
		add(fmt.Sprint("weighted-", n), func(w io.Writer) { writeWeightedClusters(w, n) })
	}
	for _, n := range []int{100, 300} {
		add(fmt.Sprint("zones-", n), func(w io.Writer) {
			_, _ = fmt.Fprint(w, "static_resources:\n  clusters:\n")
			writeZonedCluster(w, "service", "ROUND_ROBIN", n, 10*n, unequalZones)
		})
	}
	return errors.Join(errs...)
}

// writeWeightedClusters writes one route to clusters that each have their own weight and three hosts.
func writeWeightedClusters(w io.Writer, clusters int) {
	_, _ = fmt.Fprint(w, listenerBeforeRoutes+"              - match: {prefix: /}\n                route:\n                  weighted_clusters:\n                    clusters:\n")
	for i := range clusters {
		_, _ = fmt.Fprintf(w, "                    - {name: service-%d, weight: %d}\n", i, i+1)
	}
	_, _ = fmt.Fprint(w, "  clusters:\n")
	for i := range clusters {
		_, _ = fmt.Fprintf(w, "  - name: service-%d\n    load_assignment:\n      cluster_name: service-%[1]d\n      endpoints:\n      - lb_endpoints:\n", i)
		for host := range 3 {
			_, _ = fmt.Fprintf(w, "        - endpoint: {address: {socket_address: {address: 10.%d.%d.%d, port_value: 8080}}}\n", i>>8, i&255, host+1)
		}
	}
}
