package coverage

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// addressRules report an endpoint without a usable address or port.
var addressRules = []string{
	"endpoint-not-ip", "socket-address-empty", "endpoint-address-missing", "address-oneof-unset",
	"socket-address-port-missing", "socket-address-port-range",
}

// IsMalformedForGRPC reports whether a rule with an outcome for grpc-go means that gRPC gets a malformed address. grpc-go
// accepts it and cannot connect, and other implementations may reject the whole assignment.
func IsMalformedForGRPC(rule string, grpc diag.Outcome) bool {
	return grpc.Effect != diag.None && slices.Contains(addressRules, rule)
}
