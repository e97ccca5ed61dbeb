package envoyapi

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protowire"
)

// DisableOverprovisioningNumber is the number of policy.disable_overprovisioning in v2 and v3alpha. v3 reserves it, so a v3
// policy keeps the value among its unknown fields.
const DisableOverprovisioningNumber protowire.Number = 5

// DisablesOverprovisioning reports whether a policy, which may be nil, has disable_overprovisioning set to true.
func DisablesOverprovisioning(p *endpointv3.ClusterLoadAssignment_Policy) bool {
	disabled, _ := cutDisableOverprovisioning(p.ProtoReflect().GetUnknown())
	return disabled
}

// SetDisableOverprovisioning sets the field, or removes it for false.
func SetDisableOverprovisioning(p *endpointv3.ClusterLoadAssignment_Policy, disabled bool) {
	if p == nil {
		return
	}
	_, unknown := cutDisableOverprovisioning(p.ProtoReflect().GetUnknown())
	if disabled {
		unknown = AppendDisableOverprovisioning(unknown)
	}
	p.ProtoReflect().SetUnknown(unknown)
}

// AppendDisableOverprovisioning appends the field, set to true, to an encoded policy.
func AppendDisableOverprovisioning(policy []byte) []byte {
	return protowire.AppendVarint(protowire.AppendTag(policy, DisableOverprovisioningNumber, protowire.VarintType), 1)
}

func cutDisableOverprovisioning(fields []byte) (disabled bool, others []byte) {
	for len(fields) > 0 {
		number, kind, size := protowire.ConsumeField(fields)
		if size < 0 {
			break
		}
		if number == DisableOverprovisioningNumber {
			_, _, tagSize := protowire.ConsumeTag(fields)
			value, _ := protowire.ConsumeVarint(fields[tagSize:])
			disabled = kind == protowire.VarintType && value != 0
		} else {
			others = append(others, fields[:size]...)
		}
		fields = fields[size:]
	}
	return disabled, append(others, fields...)
}
