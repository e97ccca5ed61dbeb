package hostfield

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// HealthCheckFields returns the fields of health_check_config that a host sets, in the order of the API.
func HealthCheckFields(e *endpointv3.LbEndpoint) []Field {
	return populatedFields("health_check_config", e.GetEndpoint().GetHealthCheckConfig().ProtoReflect())
}

// populatedFields returns the scalars that are set in the part of a host with a name.
func populatedFields(name string, part protoreflect.Message) (fields []Field) {
	declared := part.Descriptor().Fields()
	for i := range declared.Len() {
		field := declared.Get(i)
		if !part.Has(field) || endsPaths(field) {
			continue
		}

		inner := name + "." + string(field.Name())
		if scalarOf(field) == nil {
			fields = append(fields, populatedFields(inner, part.Get(field).Message())...)
		} else {
			fields = append(fields, Field{Name: inner, path: findPath(inner, Host)})
		}
	}
	return fields
}
