package eds

import (
	"io/fs"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
)

func TestCopyHasItsOwnMessages(t *testing.T) {
	t.Parallel()
	const text = `resources:
- {"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, cluster_name: web,
   endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]}
---
resources:
- {"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster, name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}
`
	for part := range strings.SplitSeq(text, "---\n") {
		f := NewLoader(Options{}).Load("list.yaml", []byte(part), false)
		copied := f.Copy()
		if copied == nil {
			t.Fatalf("no copy of %s", part)
		}

		was, now := f.Resources[0], copied.Resources[0]
		if was == now || was.Response == now.Response || was.Assignment != nil && was.Assignment == now.Assignment {
			t.Errorf("the copy shares a part of %s", part)
		}
		if !proto.Equal(was.Assignment, now.Assignment) || now.Original != nil && now.Original != now.Assignment {
			t.Errorf("got %v with the original %v, want %v", now.Assignment, now.Original, was.Assignment)
		}
		if was.Cluster != nil && (was.Cluster.Message == now.Cluster.Message || !proto.Equal(was.Cluster.Message, now.Cluster.Message)) {
			t.Errorf("got the cluster %v, want a copy of %v", now.Cluster.Message, was.Cluster.Message)
		}
	}
}

func TestCopyRefusesWhatIsLinkedOrFaulty(t *testing.T) {
	t.Parallel()
	readNothing := func(_, name string) (string, []byte, error) { return name, nil, fs.ErrNotExist }
	const response = `resources: [{"@type": type.googleapis.com/envoy.config.`
	for _, text := range []string{
		"static_resources: {clusters: [{name: web}]}",
		response + "endpoint.v3.ClusterLoadAssignment, cluster_name: web, endpionts: []}]",
		response + "cluster.v3.Cluster, name: web, load_assignment: {cluster_name: web}}]",
		response + "cluster.v3.Cluster, name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: eds.yaml}}}}]",
		response + "route.v3.RouteConfiguration, name: main}]",
	} {
		if NewLoader(Options{ReadFile: readNothing}).Load("list.yaml", []byte(text), true).Copy() != nil {
			t.Errorf("copied %s", text)
		}
	}
}
