package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
)

const (
	declaredEnvironments = 30
	environmentClusters  = 40
	environmentHosts     = 30
)

// environmentRows measures the gate on a project with declared environments, of which a change touches none, one or all.
func environmentRows(ctx context.Context, o options, p programs) (rows []row, _ error) {
	edsctl, err := filepath.Abs(p.edsctl)
	if err != nil {
		return nil, err
	}

	for _, change := range []struct {
		what           string
		touched        int
		bar, knownMiss float64
	}{
		{"no configuration has", 0, 0.3, 0},
		{"one has", 1, 0.6, 0},
		{"all have", declaredEnvironments, 2.5, 3.8},
	} {
		dir := filepath.Join(o.dir, fmt.Sprintf("environments-%d", change.touched))
		r := row{
			name:     "environments: the gate on 30 if " + change.what + " changed, against validate",
			edsctl:   command{"env", "-C", dir, edsctl, "diff", "--base", "HEAD", "--gate", "harm"},
			baseline: command{"env", "-C", dir, edsctl, "validate", "."},
			bar:      change.bar, knownMiss: change.knownMiss, byCPU: true,
		}
		if !o.wants(r.name) {
			continue
		}

		if err := errors.Join(os.RemoveAll(dir), commitTree(ctx, dir, declaredProject()), writeTree(dir, addedHosts(change.touched))); err != nil {
			return nil, err
		}
		rows = append(rows, r)
	}
	return rows, nil
}

// addedHosts returns the files of a change to the README and to some environments.
func addedHosts(environments int) map[string]string {
	files := map[string]string{"README.md": "changed\n"}
	for i := range environments {
		maps.Copy(files, hostFiles(fmt.Sprintf("sites/site-%d", i), i, 1, environmentHosts+1))
	}
	return files
}

// declaredProject returns environments that share their clusters and routes.
func declaredProject() map[string]string {
	const cluster = "{" + configType + "cluster.v3.Cluster, name: service-#, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"
	const route = "{match: {prefix: /service-#/}, route: {cluster: service-#}}"

	files := map[string]string{
		"README.md":     "unchanged\n",
		"base/cds.yaml": "resources: " + numberedList(environmentClusters, cluster) + "\n",
		"base/rds.yaml": "{name: main, virtual_hosts: [{name: all, domains: ['*'], routes: " + numberedList(environmentClusters, route) + "}]}\n",
	}

	var settings strings.Builder
	settings.WriteString("environments:\n")
	for i := range declaredEnvironments {
		dir := fmt.Sprintf("sites/site-%d", i)
		fmt.Fprintf(&settings, "  site-%d: {paths: [base, %s]}\n", i, dir)
		maps.Copy(files, hostFiles(dir, i, environmentClusters, environmentHosts))
	}
	files[".edsctl.yaml"] = settings.String()
	return files
}

// hostFiles returns a response for each of some clusters, with addresses that no other site has.
func hostFiles(dir string, site, clusters, hosts int) map[string]string {
	const host = "{endpoint: {address: {socket_address: {address: 10.%d.%d.#, port_value: 80}}}}"
	const response = "resources: [{" + configType + "endpoint.v3.ClusterLoadAssignment, cluster_name: service-%d, endpoints: [{lb_endpoints: %s}]}]\n"

	files := map[string]string{}
	for i := range clusters {
		files[fmt.Sprintf("%s/service-%d.yaml", dir, i)] = fmt.Sprintf(response, i, numberedList(hosts, fmt.Sprintf(host, site, i)))
	}
	return files
}

// tiedProxies returns n proxies with equal clusters, and n folders of hosts that are equally near to each.
func tiedProxies(n, hosts int) map[string]string {
	const cluster = "{name: service-#, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"
	const server = "dynamic_resources: {ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: 'xds.example.com:18000', stat_prefix: xds}}]}}\n"
	const clusters = 5

	files := map[string]string{}
	for i := range n {
		files[fmt.Sprintf("proxies/proxy%d.yaml", i)] = edgeNode + server + "static_resources:\n  clusters: " + numberedList(clusters, cluster) + "\n"
		maps.Copy(files, hostFiles(fmt.Sprintf("hosts/site%d", i), i, clusters, hosts))
	}
	return files
}
