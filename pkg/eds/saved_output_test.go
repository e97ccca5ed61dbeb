package eds

import (
	"fmt"
	"strings"
	"testing"
)

// savedOutputs are inputs as proxies and control planes print them, and files of other programs that resemble them.
// want lists each resource as name/shape/source, with its cluster and problems, or the reason for skipping the file.
var savedOutputs = []struct {
	name, file string
	named      bool
	text, want string
}{
	{"clusters text", "a.txt", true, "a::added_via_api::true\na::eds_service_name::svc\n", "svc/host-status/file"},
	{"clusters text through grep", "a.txt", true, "a::10.0.0.1:80::health_flags::healthy\n", "a/host-health/file"},
	{"damaged clusters text", "a.txt", true, "a::added_via_api::true\nwhat\n", "/host-status/file syntax"},
	{"istioctl table", "<stdin>", true, "ENDPOINT STATUS OUTLIER CHECK CLUSTER\n10.0.0.1:80 HEALTHY OK a\n", "a/host-health/file"},
	{"clusters JSON", "a.json", false, `{"cluster_statuses":[{"name":"a","added_via_api":true,"newer":1},{"name":"b"}]}`, "a/host-status/file, b/host-status/file"},
	{"istioctl YAML", "a.yaml", false, "- {name: a, hostStatuses: [{healthStatus: {}}]}", "a/host-status/file"},
	{"unknown host health", "a.yaml", false, "- {name: a, hostStatuses: [{healthStatus: {edsHealthStatus: ILL}}]}", "/host-status/file value-type"},
	{"dump entry", "a.yaml", false, "endpoint_config: {CLA}", "a/config-dump/file"},
	{"dump section", "a.yaml", false, "dynamic_endpoint_configs: [{endpoint_config: {CLA}}]", "a/config-dump/file"},
	{"dumped assignment", "a.yaml", false, "{CLA, policy: {overprovisioning_factor: 140}, endpoints: [{lb_endpoints: [{endpoint: {health_check_config: {}}, health_status: HEALTHY, load_balancing_weight: 1}]}]}", "a/config-dump/file"},
	{"written assignment", "a.yaml", false, "{CLA, policy: {overprovisioning_factor: 140}, endpoints: [{load_balancing_weight: 0, lb_endpoints: [{endpoint: {}}]}]}", "a/any/file"},
	{"received assignment", "a.yaml", false, "{endpoint_config: {CLA}, client_status: ACKED}", "a/any/file"},
	{"dumped clusters", "a.yaml", true, "configs: [{'@type': x/DynamicCluster, cluster: {CLUSTER, eds_cluster_config: {}}}]", "a/config-dump/file in a"},
	{"shared service name", "a.yaml", true, `configs:
- dynamic_active_clusters: [{cluster: {name: x, eds_cluster_config: {service_name: a}}}, {cluster: {name: z, eds_cluster_config: {service_name: a}}}]
  dynamic_warming_clusters: [{cluster: {name: x, eds_cluster_config: {service_name: b}}}]
- dynamic_endpoint_configs: [{endpoint_config: {CLA}}, {endpoint_config: {CLA}}]`, "a/config-dump/file in x update-warming, a/config-dump/file in z"},
	{"cluster of the dumped bootstrap", "a.yaml", false, "configs: [{bootstrap: {STATIC}}, {dynamic_endpoint_configs: [{endpoint_config: {CLA}}]}]", "a/config-dump/file, s/config-dump/file in s"},
	{"Kuma", "a.yaml", false, "resources: [{name: a, resource: {CLUSTER}}, {name: a, resource: {CLA}}]", "a/delta-response/cds in a, a/delta-response/delta"},
	{"stream", "a.json", false, strings.Repeat("{\n\"nonce\": \"1\",\n\"resources\": [{CLA}]\n}\n", 2), "a/response/sotw, a/response/sotw"},
	{"Cilium", "a.yaml", false, "{apiVersion: cilium.io/v2, kind: CiliumEnvoyConfig, spec: {services: [], resources: [{CLUSTER, type: EDS}]}}", "a/cluster/cds in a"},
	{"Helm values", "a.yaml", true, "resources: []\nclusterName: prod\nconfig: |\n  STATIC\n", "s/bootstrap/bootstrap in s"},
	{"unrelated Helm values", "a.yaml", true, "replicas: 1\nresources: {}\n", "/response/file no-assignment"},
	{"DNS cache", "a.yaml", false, "{clusterName: a, filter: {dnsCacheConfig: {name: a, dnsLookupFamily: AUTO}}}", "no clusters or assignments"},
	{"other endpoints", "a.yaml", false, "{clusterName: a, endpoints: [10.0.0.1], token: x}", "no clusters or assignments"},
	{"dashboard", "a.json", false, `{"panels": [{"legendFormat": "{{cluster_name}}"}]}`, "Grafana dashboard"},
	{"other template", "a.yaml", false, "{{- if .a }}\nclusterName: {{ .b }}\n{{- end }}\n", "template without Envoy configuration"},
	{"Envoy template", "a.yaml", false, "{{- if .a }}\nstatic_resources: {}\n{{- end }}\n", "/bootstrap/bootstrap template-unrendered"},
	{"broken assignment", "a.yaml", false, "cluster_name: a: b\n", "/response/file syntax"},
	{"descriptor set", "a.pb", false, "\n\t\n\x07a.proto", "protobuf descriptor set"},
	{"other protobuf", "a.pb", false, "\x08\x01", "binary file without clusters or assignments"},
}

var savedOutputParts = strings.NewReplacer(
	"{CLA", `{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "a"`,
	"{CLUSTER", `{"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "a"`,
	"STATIC", "static_resources: {clusters: [{name: s, load_assignment: {cluster_name: s}}]}",
)

func TestSavedOutput(t *testing.T) {
	t.Parallel()
	for _, tt := range savedOutputs {
		f := NewLoader(Options{}).Load(tt.file, []byte(savedOutputParts.Replace(tt.text)), tt.named)
		var found []string
		for _, r := range f.Resources {
			text := fmt.Sprintf("%s/%s/%s", r.Name, r.Shape, r.Source)
			if r.Cluster != nil {
				text += " in " + r.Cluster.Message.GetName()
			}
			for _, p := range append(r.Around, r.Problems...) {
				text += " " + p.Rule
			}
			found = append(found, text)
		}
		if got := strings.Join(found, ", ") + f.SkipReason; got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

// FuzzSavedOutput checks that every input either yields resources or is skipped with a reason.
func FuzzSavedOutput(f *testing.F) {
	for _, tt := range savedOutputs {
		f.Add(tt.file, []byte(savedOutputParts.Replace(tt.text)), tt.named)
	}
	loader := NewLoader(Options{})
	f.Fuzz(func(t *testing.T, name string, src []byte, named bool) {
		file := loader.Load(name, src, named)
		if (len(file.Resources) == 0) != (file.SkipReason != "") {
			t.Errorf("%d resources, skip reason %q", len(file.Resources), file.SkipReason)
		}
		for _, r := range file.Resources {
			if r.Assignment == nil {
				t.Errorf("%q has a nil assignment", r.Name)
			}
		}
	})
}
