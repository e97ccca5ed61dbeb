package eds

import "testing"

func TestForeignFilesAreSkipped(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"cluster schema":    `{components: {schemas: {A: {properties: {name: {type: string}, connect_timeout: {type: string}, load_assignment: {type: object}}}}}}`,
		"assignment schema": `{$defs: {A: {properties: {cluster_name: {type: string}, named_endpoints: {type: object}, policy: {allOf: [{$ref: a}]}, endpoints: {items: {$ref: a}}}}}}`,
		"response schema":   `{properties: {version_info: {type: string}, resources: {type: array}, type_url: {const: a}, cluster_name: true}}`,
		"dump schema":       `{properties: {dynamic_active_clusters: {type: array}, cluster_name: {}}}`,
		"CRD":               `{apiVersion: v1, kind: CustomResourceDefinition, spec: {properties: {static_resources: {type: object, properties: {clusters: {}}}}}}`,
		"Azure":             `{contentVersion: "1", resources: [{type: A/b, apiVersion: "2023", name: a, kind: B}]}`,
		"JSON-LD":           `{resources: [{"@type": Dataset, name: a}]}`,
		"Google Cloud":      `{resources: [{"@type": type.googleapis.com/google.cloud.A, name: a}]}`,
	} {
		if f := NewLoader(Options{}).Load("a.yaml", []byte(text), false); !f.Skipped || len(f.Configs) > 0 {
			t.Errorf("%s: found %q and %d other parts", name, found(f.Resources), len(f.Configs))
		}
	}
}

func TestMistakesAreNotSkipped(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"misspelt section":     `{static_resources: {backends: []}}`,
		"nested and misspelt":  `{envoy: {static_resources: {cluster: []}}}`,
		"cluster without name": `{load_assignment: {cluster_name: a}}`,
		"name is a mapping":    `{name: {a: b}, lb_policy: RANDOM, load_assignment: {cluster_name: a}}`,
		"misspelt type":        `{resources: [{"@type": type.googleapis.com/envoy.ClusterLoadAsignment, cluster_name: a}]}`,
		"beside other configs": `{configs: [{source: a}], proxy: {name: a, load_assignment: {cluster_name: a}}}`,
	} {
		if f := NewLoader(Options{}).Load("a.yaml", []byte(text), false); f.Skipped && len(f.Configs) == 0 {
			t.Errorf("%s: skipped as %q", name, f.SkipReason)
		}
	}
}
