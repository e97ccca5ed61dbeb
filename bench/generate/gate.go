package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// writeGate writes the inputs for the rows of diff's gate.
func writeGate(dir string) error {
	errs := []error{writeRepository(filepath.Join(dir, "repository"))}
	for _, policy := range []string{"ROUND_ROBIN", "MAGLEV"} {
		for side, weight := range map[string]int{"old": 10, "new": 20} {
			errs = append(errs, write(filepath.Join(dir, "routes-"+policy+"-"+side+".yaml"), func(w io.Writer) { writeProxy(w, policy, 300, 20, weight) }))
		}
	}
	return errors.Join(errs...)
}

// writeRepository commits 2,000 bootstraps and then changes one.
func writeRepository(dir string) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	proxy := func(i, weight int) error {
		return write(filepath.Join(dir, fmt.Sprintf("proxy%d.yaml", i)), func(w io.Writer) {
			_, _ = fmt.Fprintf(w, "node: {id: proxy%d, cluster: edge}\n", i)
			writeProxy(w, "ROUND_ROBIN", 3, 2, weight)
		})
	}
	for i := range 2000 {
		if err := proxy(i, 10); err != nil {
			return err
		}
	}
	for _, args := range [][]string{{"init"}, {"add", "."}, {"commit", "--no-gpg-sign", "-m", "base"}} {
		cmd := exec.Command("git", append([]string{"-C", dir, "-c", "user.name=bench", "-c", "user.email=bench@example.com"}, args...)...)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("git %s: %w\n%s", args[0], err, out)
		}
	}
	return proxy(1000, 15)
}

// listenerBeforeRoutes is the start of a bootstrap, up to the list of routes.
const listenerBeforeRoutes = `static_resources:
  listeners:
  - name: web
    address: {socket_address: {address: 0.0.0.0, port_value: 8080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: web
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config:
            virtual_hosts:
            - name: all
              domains: ["*"]
              routes:
`

// writeProxy writes a bootstrap whose routes each split between two of its clusters, giving weight percent to the second.
func writeProxy(w io.Writer, policy string, routes, clusters, weight int) {
	_, _ = fmt.Fprint(w, listenerBeforeRoutes)
	for i := range routes {
		_, _ = fmt.Fprintf(w, `              - match: {prefix: /s%d/}
                route:
                  hash_policy: [{header: {header_name: x-user}}]
                  weighted_clusters: {clusters: [{name: service-%d, weight: %d}, {name: service-%d, weight: %d}]}
`, i, i%clusters, 100-weight, (i+1)%clusters, weight)
	}
	_, _ = fmt.Fprint(w, "  clusters:\n")
	for i := range clusters {
		writeZonedCluster(w, fmt.Sprint("service-", i), policy, 1, 5, equalZones)
	}
}
