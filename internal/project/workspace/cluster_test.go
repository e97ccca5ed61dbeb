package workspace

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	clusterType    = `"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster`
	assignmentType = `"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment`
)

func edsCluster(name, service string) string {
	return fmt.Sprintf("{%s, name: %s, type: EDS, eds_cluster_config: {service_name: %s, eds_config: {ads: {}}}}", clusterType, name, service)
}

func response(resources ...string) string {
	return "resources: [" + strings.Join(resources, ", ") + "]"
}

func assignmentsNamed(names ...string) string {
	var resources []string
	for _, name := range names {
		resources = append(resources, "{"+assignmentType+", cluster_name: "+name+
			", endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]}")
	}
	return response(resources...)
}

func TestClusterFile(t *testing.T) {
	t.Parallel()
	one, static := response(edsCluster("one", "web")), proxyWith("name: a", "192.0.2.1", "80")
	for _, tt := range []struct{ name, clusters, assignments, want string }{
		{"by name", one, assignmentsNamed("web", "db"), "web:one db"},
		{"misspelt name", one, assignmentsNamed("wbe"), "wbe:one"},
		{"a static cluster applies to all", static, assignmentsNamed("a", "db"), "a:a db:a"},
		{"several names", response(edsCluster("one", "web"), edsCluster("two", "api")), assignmentsNamed("api", "db"), "api:two db"},
		{"one name twice", response(edsCluster("one", "web"), edsCluster("two", "web")), assignmentsNamed("web"), "web:one web:two(copy)"},
		{"an own cluster stays", one, static, "a:a"},
	} {
		ws := openWith(t, Config{ClusterFile: writeTree(t, "clusters.yaml", tt.clusters)})
		var got []string
		for _, r := range ws.Parse("a.yaml", []byte(tt.assignments), true).Resources {
			text := r.Name
			if r.Cluster != nil {
				text += ":" + r.Cluster.Message.GetName()
			}
			if r.Followed {
				text += "(copy)"
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %s", tt.name, got, tt.want)
		}
	}
}

func TestClusterFileSaysWhereTheAssignmentComesFrom(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		clusters string
		source   eds.Source
		fromCDS  bool
	}{
		{response(edsCluster("one", "web")), eds.FromSotW, true},
		{response(strings.Replace(edsCluster("one", "web"), "ads: {}", "path_config_source: {path: /etc/web.yaml}", 1)), eds.FromFile, true},
		{proxyWith("name: a", "192.0.2.1", "80"), eds.FromCDS, false},
	} {
		ws := openWith(t, Config{ClusterFile: writeTree(t, "clusters.yaml", tt.clusters)})
		if r := ws.Parse("a.yaml", []byte(assignmentsNamed("web")), true).Resources[0]; r.Source != tt.source || (r.Origin == eds.OriginCDS) != tt.fromCDS {
			t.Errorf("%s: got the source %v and the origin %v", tt.clusters, r.Source, r.Origin)
		}
	}
}

func TestClusterFileWithoutClusters(t *testing.T) {
	t.Parallel()
	_, err := Open(t.Context(), Config{ClusterFile: writeTree(t, "a.yaml", assignmentsNamed("web"))})
	if err == nil || !strings.Contains(err.Error(), "no cluster found") {
		t.Errorf("got the error %v", err)
	}
}

func TestLoneClusterNamesOnlyItsOwnAssignment(t *testing.T) {
	t.Parallel()
	ws := openWith(t, Config{ClusterFile: writeTree(t, "a.yaml", response(edsCluster("one", "web")))})
	for _, tt := range []struct {
		assignment, name string
		want             bool
	}{{"web", "web", true}, {"web", "one", true}, {"web", "two", false}, {"wbe", "one", false}} {
		a := Assignment{Resource: ws.Parse("a.yaml", []byte(assignmentsNamed(tt.assignment)), true).Resources[0]}
		if got := a.HasName(tt.name); got != tt.want {
			t.Errorf("assignment %s has the name %s: got %t", tt.assignment, tt.name, got)
		}
	}
}
