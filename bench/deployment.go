package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

const servedCluster = `- name: service-%d
  type: EDS
  eds_cluster_config: {eds_config: {ads: {}}}
  common_lb_config: {locality_weighted_lb_config: {}}
`

const servedEndpoints = `- cluster_name: service-%d
  endpoints:
  - locality: {zone: a}
    load_balancing_weight: 9
    lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]
  - locality: {zone: b}
    load_balancing_weight: 1
    lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}]
`

// writeDeployment writes n pairs of cluster and endpoint files into one directory. The clusters share a few names, which is
// the hardest case for pairing.
func writeDeployment(dir string, n int) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for i := range n {
		for kind, format := range map[string]string{"clusters": servedCluster, "endpoints": servedEndpoints} {
			name := filepath.Join(dir, fmt.Sprintf("proxy%d.%s.yaml", i, kind))
			if err := os.WriteFile(name, fmt.Appendf(nil, format, i%10), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

// folderRow writes a work tree with assignments in eds/, and a file beside it whose clusters ask a server for them.
func folderRow(ctx context.Context, o options, p programs) (row, error) {
	dir := filepath.Join(o.dir, "folder")
	assignments := filepath.Join(dir, "eds")
	errs := []error{os.RemoveAll(dir), os.MkdirAll(assignments, 0o700)}

	var clusters []byte
	for i := range 10_000 {
		clusters = fmt.Appendf(clusters, servedCluster, i)
		name := filepath.Join(assignments, fmt.Sprintf("service-%d.yaml", i))
		errs = append(errs, os.WriteFile(name, fmt.Appendf(nil, servedEndpoints, i), 0o600))
	}
	errs = append(errs, os.WriteFile(filepath.Join(dir, "cds.yaml"), clusters, 0o600), commitTree(ctx, dir, nil))

	return row{
		name:     "10,000 served assignments in eds/, against naming their clusters too",
		edsctl:   command{p.edsctl, "validate", assignments},
		baseline: command{p.edsctl, "validate", dir},
		bar:      2,
	}, errors.Join(errs...)
}
