package server

import (
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// downgrade removes from cla what an API version cannot express, and returns the sorted names of what it removed.
// The versions share their field numbers, so cla then encodes as a message of that version.
func downgrade(cla *endpointv3.ClusterLoadAssignment, version envoyapi.APIVersion) []string {
	if version == envoyapi.V3 {
		wasSet := envoyapi.DisablesOverprovisioning(cla.GetPolicy())
		envoyapi.SetDisableOverprovisioning(cla.GetPolicy(), false)
		if wasSet {
			return []string{"Policy.disable_overprovisioning"}
		}
		return nil
	}

	omitted := map[string]bool{}
	for _, group := range cla.GetEndpoints() {
		// Clearing only the address would leave an endpoint that makes the client reject the whole assignment.
		group.LbEndpoints = slices.DeleteFunc(group.LbEndpoints, func(e *endpointv3.LbEndpoint) bool {
			internal := e.GetEndpoint().GetAddress().GetEnvoyInternalAddress() != nil
			if internal {
				omitted["endpoints with an envoy_internal_address"] = true
			}
			return internal
		})
	}
	clearNewerFields(cla.ProtoReflect(), envoyapi.NewAssignment(version).ProtoReflect().Descriptor(), omitted)
	return slices.Sorted(maps.Keys(omitted))
}

func clearNewerFields(m protoreflect.Message, old protoreflect.MessageDescriptor, omitted map[string]bool) {
	for field, value := range m.Range {
		switch target := old.Fields().ByNumber(field.Number()); {
		case target == nil:
			omitted[string(old.Name())+"."+string(field.Name())] = true
			m.Clear(field)
		case field.IsMap():
			if element := target.MapValue().Message(); element != nil {
				for _, v := range value.Map().Range {
					clearNewerFields(v.Message(), element, omitted)
				}
			}
		case field.Message() == nil:
		case field.IsList():
			for i := range value.List().Len() {
				clearNewerFields(value.List().Get(i).Message(), target.Message(), omitted)
			}
		default:
			clearNewerFields(value.Message(), target.Message(), omitted)
		}
	}
}
