package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// writeDeployment writes n pairs of cluster and endpoint files into one directory. The clusters share a few names, which is
// the hardest case for pairing.
func writeDeployment(dir string, n int) error {
	const cluster = `- name: service-%d
  type: EDS
  eds_cluster_config: {eds_config: {ads: {}}}
  common_lb_config: {locality_weighted_lb_config: {}}
`
	const endpoints = `- cluster_name: service-%d
  endpoints:
  - locality: {zone: a}
    load_balancing_weight: 9
    lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]
  - locality: {zone: b}
    load_balancing_weight: 1
    lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}]
`
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for i := range n {
		for kind, format := range map[string]string{"clusters": cluster, "endpoints": endpoints} {
			name := filepath.Join(dir, fmt.Sprintf("proxy%d.%s.yaml", i, kind))
			if err := os.WriteFile(name, fmt.Appendf(nil, format, i%10), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
