// Package apiv2 holds aliases for the endpoint discovery part of go-control-plane's envoy/api/v2.
// Protobuf allows one definition of a message per program, so these cannot be generated a second time.
package apiv2

import upstream "github.com/envoyproxy/go-control-plane/envoy/api/v2"

// Messages, enums and validation errors.
type (
	ClusterLoadAssignment                                    = upstream.ClusterLoadAssignment
	ClusterLoadAssignmentMultiError                          = upstream.ClusterLoadAssignmentMultiError
	ClusterLoadAssignmentValidationError                     = upstream.ClusterLoadAssignmentValidationError
	ClusterLoadAssignment_Policy                             = upstream.ClusterLoadAssignment_Policy
	ClusterLoadAssignment_PolicyMultiError                   = upstream.ClusterLoadAssignment_PolicyMultiError
	ClusterLoadAssignment_PolicyValidationError              = upstream.ClusterLoadAssignment_PolicyValidationError
	ClusterLoadAssignment_Policy_DropOverload                = upstream.ClusterLoadAssignment_Policy_DropOverload
	ClusterLoadAssignment_Policy_DropOverloadMultiError      = upstream.ClusterLoadAssignment_Policy_DropOverloadMultiError
	ClusterLoadAssignment_Policy_DropOverloadValidationError = upstream.ClusterLoadAssignment_Policy_DropOverloadValidationError
	DeltaDiscoveryRequest                                    = upstream.DeltaDiscoveryRequest
	DeltaDiscoveryRequestMultiError                          = upstream.DeltaDiscoveryRequestMultiError
	DeltaDiscoveryRequestValidationError                     = upstream.DeltaDiscoveryRequestValidationError
	DeltaDiscoveryResponse                                   = upstream.DeltaDiscoveryResponse
	DeltaDiscoveryResponseMultiError                         = upstream.DeltaDiscoveryResponseMultiError
	DeltaDiscoveryResponseValidationError                    = upstream.DeltaDiscoveryResponseValidationError
	DiscoveryRequest                                         = upstream.DiscoveryRequest
	DiscoveryRequestMultiError                               = upstream.DiscoveryRequestMultiError
	DiscoveryRequestValidationError                          = upstream.DiscoveryRequestValidationError
	DiscoveryResponse                                        = upstream.DiscoveryResponse
	DiscoveryResponseMultiError                              = upstream.DiscoveryResponseMultiError
	DiscoveryResponseValidationError                         = upstream.DiscoveryResponseValidationError
	Resource                                                 = upstream.Resource
	ResourceMultiError                                       = upstream.ResourceMultiError
	ResourceValidationError                                  = upstream.ResourceValidationError
)

// File descriptors and enum name tables.
var (
	File_envoy_api_v2_discovery_proto = upstream.File_envoy_api_v2_discovery_proto
	File_envoy_api_v2_endpoint_proto  = upstream.File_envoy_api_v2_endpoint_proto
)
