package jsonschema

import (
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/eds"
)

// The documentation recommends one schema for all files.
func TestEditorSchema(t *testing.T) {
	const (
		fields = `cluster_name: a, endpoints: [{lb_endpoints: [` +
			`{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]`
		typed   = `{"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, ` + fields + `}`
		cluster = `name: a, load_assignment: {` + fields + `}`
	)
	files := map[eds.Shape]string{
		eds.ShapeAssignment:    `{` + fields + `}`,
		eds.ShapeList:          `[{` + fields + `}]`,
		eds.ShapeAny:           typed,
		eds.ShapeResource:      `{name: a, resource: ` + typed + `}`,
		eds.ShapeResponse:      `resources: [` + typed + `]`,
		eds.ShapeDeltaResponse: `resources: [{name: a, resource: ` + typed + `}]`,
		eds.ShapeCluster:       `{` + cluster + `}`,
		eds.ShapeCDS:           `resources: [{"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster, ` + cluster + `}]`,
		eds.ShapeBootstrap:     `static_resources: {clusters: [{` + cluster + `}]}`,
	}
	validator := compile(t, Options{Shape: Auto, Version: envoyapi.V3, Strict: true})
	for _, shape := range Shapes()[1:] {
		for spelling, want := range map[string]bool{"lb_endpoints": true, "lbEndpoints": true, "lb_endpoint": false} {
			value, ok := parsed(strings.Replace(files[shape], "lb_endpoints", spelling, 1))
			if !ok {
				t.Fatalf("%s: no example", shape)
			}
			if err := validator.Validate(value); (err == nil) != want {
				t.Errorf("%s with %s: error %v, want valid: %t", shape, spelling, err, want)
			}
		}
	}
}

// Editors offer the names in "properties" and "required".
func TestFieldsAreOfferedInOneSpelling(t *testing.T) {
	text, err := Generate(Options{Shape: Auto, Version: envoyapi.V3, Strict: true})
	if err != nil {
		t.Fatal(err)
	}
	if name := regexp.MustCompile(`"(lbEndpoints|portValue|clusterName|staticResources)"`).Find(text); name != nil {
		t.Errorf("the schema offers %s", name)
	}
}
