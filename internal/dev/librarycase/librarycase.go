// Package librarycase has the configurations on which gRPC's libraries differ, with what each does. The offline tests compare
// edsctl with them, and the end-to-end tests compare them with the real grpc-java and C-core.
package librarycase

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// Case is what one target gets. Its fields are YAML, and replace or add to those of a sound configuration. See Ports for the variables.
type Case struct {
	Name string

	Filters   string // of the listener
	Hosts     string // the virtual hosts
	Routes    string // of the only virtual host, before the one that forwards
	Action    string // of the route that forwards
	Cluster   string // further fields
	Type      string // the fields that give the cluster's type
	Member    string // further fields of the cluster $NAME-member, which has the same assignment
	Endpoints string
	Policy    string // of the assignment

	Stops diag.Libraries // those that reject it, or fail every call
	Rule  string         // of the error, as a regular expression
	// ShareOfA is the share of the calls that $A gets with grpc-go, grpc-java and C-core. It is nil if that is of no interest.
	ShareOfA []float64
}

// Ports are those of the backends: $A, $B and $C on 127.0.0.1, and $V6 on ::1.
type Ports struct{ A, B, C, V6 int }

// Bootstrap is the part of the clients' bootstrap that the cases rely on.
const Bootstrap = `"certificate_providers": {"default": {"plugin_name": "file_watcher", "config": {"ca_certificate_file": "absent.pem"}}}`

const (
	types = "type.googleapis.com/envoy."
	eds   = "type: EDS, eds_cluster_config: {service_name: $NAME, eds_config: {ads: {}}}"
)

// Resources returns the resources of the case by type URL, as YAML.
func (c *Case) Resources(p Ports) map[string][]string {
	at := func(address string, port int) string { return endpoint(address, strconv.Itoa(port)) }
	expand := strings.NewReplacer("$NAME", c.Name, "$PORT6", strconv.Itoa(p.V6), "$PORT", strconv.Itoa(p.A),
		"$A", at("127.0.0.1", p.A), "$B", at("127.0.0.1", p.B), "$C", at("127.0.0.1", p.C), "$V6", at("::1", p.V6)).Replace

	manager := extension("filters.network.http_connection_manager.v3.HttpConnectionManager",
		"stat_prefix: s, rds: {route_config_name: $NAME, config_source: {ads: {}}}, http_filters: ["+cmp.Or(c.Filters, router)+"]")
	routes := join(c.Routes, "{match: {prefix: /}, route: {"+cmp.Or(c.Action, "cluster: $NAME")+"}}")
	hosts := cmp.Or(c.Hosts, "{name: all, domains: ['*'], routes: ["+routes+"]}")

	clusters := []string{expand(join("name: $NAME", cmp.Or(c.Type, eds), c.Cluster))}
	if strings.Contains(c.Type+c.Action+c.Hosts, "$NAME-member") {
		clusters = append(clusters, expand(join("name: $NAME-member", eds, c.Member)))
	}
	return map[string][]string{
		types + "config.listener.v3.Listener":        {expand("name: $NAME, api_listener: {api_listener: " + manager + "}")},
		types + "config.route.v3.RouteConfiguration": {expand("name: $NAME, virtual_hosts: [" + hosts + "]")},
		types + "config.cluster.v3.Cluster":          clusters,
		types + "config.endpoint.v3.ClusterLoadAssignment": {
			expand("cluster_name: $NAME, endpoints: [" + cmp.Or(c.Endpoints, zone("a", 1, "{$A}")) + "], policy: {" + c.Policy + "}"),
		},
	}
}

// Write saves the case in a directory, with a response for each type.
func (c *Case) Write(dir string, p Ports) error {
	files := map[string]string{".Listener": "lds.yaml", ".RouteConfiguration": "rds.yaml", ".Cluster": "cds.yaml", ".ClusterLoadAssignment": "eds.yaml"}
	for url, resources := range c.Resources(p) {
		text := "type_url: " + url + "\nresources:\n"
		for _, r := range resources {
			text += fmt.Sprintf("- {'@type': %s, %s}\n", url, r)
		}
		if err := os.WriteFile(filepath.Join(dir, files[filepath.Ext(url)]), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// join makes a list of the items that are not empty.
func join(items ...string) (list string) {
	for _, item := range items {
		if item != "" {
			list += ", " + item
		}
	}
	return strings.TrimPrefix(list, ", ")
}

func extension(name, fields string) string {
	return "{" + join("'@type': "+types+"extensions."+name, fields) + "}"
}

func endpoint(address, port string) string {
	return "endpoint: {address: " + socket(address, port) + "}"
}

func socket(address, port string) string {
	return "{socket_address: {address: '" + address + "', port_value: " + port + "}}"
}

func zone(name string, weight uint32, endpoints string, more ...string) string {
	return "{" + join(fmt.Sprintf("locality: {zone: %s}, load_balancing_weight: %d, lb_endpoints: [%s]", name, weight, endpoints), join(more...)) + "}"
}
