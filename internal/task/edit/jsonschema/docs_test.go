package jsonschema

import (
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

func TestSummariesNameRealFields(t *testing.T) {
	for name := range summaries {
		found := false
		for _, pkg := range []string{"config.endpoint", "config.cluster", "config.core", "service.discovery", "type"} {
			_, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName("envoy." + pkg + ".v3." + name))
			found = found || err == nil
		}
		if !found {
			t.Errorf("%s is not a field of the v3 API", name)
		}
	}
}

func TestDescribe(t *testing.T) {
	fd := (&endpointv3.LocalityLbEndpoints{}).ProtoReflect().Descriptor().Fields().ByName("lb_endpoints")
	want := "The endpoints in this locality. https://www.envoyproxy.io/docs/envoy/latest/api-v3/config/endpoint/v3/endpoint_components.proto" +
		"#envoy-v3-api-field-config-endpoint-v3-localitylbendpoints-lb-endpoints"
	if got := describe(fd); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
