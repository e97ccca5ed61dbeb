package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const manifestsRow = "manifests: the gate on 2,000 in one directory, against 200"

// manifestsRows measures a change of one host among many proxies whose ConfigMaps all use the same keys.
func manifestsRows(ctx context.Context, o options, p programs) ([]row, error) {
	if !o.wants(manifestsRow) {
		return nil, nil
	}
	edsctl, err := filepath.Abs(p.edsctl)
	if err != nil {
		return nil, err
	}

	gates := map[int]command{}
	for _, count := range []int{200, 2000} {
		dir := filepath.Join(o.dir, fmt.Sprintf("manifests-%d", count))
		files := proxyManifests(count / 2)
		changed := map[string]string{"app0-hosts.yaml": strings.Replace(files["app0-hosts.yaml"], "192.0.2.2", "192.0.2.3", 1)}
		if err := errors.Join(os.RemoveAll(dir), commitTree(ctx, dir, files), writeTree(dir, changed)); err != nil {
			return nil, err
		}
		gates[count] = command{"env", "-C", dir, edsctl, "diff", "--base", "HEAD", "--gate", "harm"}
	}
	return []row{{name: manifestsRow, edsctl: gates[2000], baseline: gates[200], bar: 12}}, nil
}

// proxyManifests returns two files for each proxy: its bootstrap with its Deployment, and its hosts.
func proxyManifests(proxies int) map[string]string {
	files := map[string]string{}
	for i := range proxies {
		name := fmt.Sprintf("app%d", i)
		files[name+"-proxy.yaml"] = fmt.Sprintf(proxyManifest, name)
		files[name+"-hosts.yaml"] = fmt.Sprintf(hostsManifest, name)
	}
	return files
}

const proxyManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: %[1]s-proxy}
data:
  envoy.yaml: |
    node: {id: %[1]s, cluster: %[1]s}
    static_resources:
      clusters:
      - name: %[1]s
        type: EDS
        eds_cluster_config:
          eds_config:
            path_config_source: {path: /etc/xds/eds.yaml, watched_directory: {path: /etc/xds}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  template:
    spec:
      containers:
      - name: envoy
        image: envoyproxy/envoy
        args: [-c, /etc/envoy/envoy.yaml]
        volumeMounts: [{name: proxy, mountPath: /etc/envoy}, {name: hosts, mountPath: /etc/xds}]
      volumes:
      - {name: proxy, configMap: {name: %[1]s-proxy}}
      - {name: hosts, configMap: {name: %[1]s-hosts}}
`

const hostsManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: %[1]s-hosts}
data:
  eds.yaml: |
    resources:
    - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
      cluster_name: %[1]s
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
`
