// Package endpointv2 holds aliases for the endpoint discovery part of go-control-plane's envoy/api/v2/endpoint.
// Protobuf allows one definition of a message per program, so these cannot be generated a second time.
package endpointv2

import upstream "github.com/envoyproxy/go-control-plane/envoy/api/v2/endpoint"

// Messages, enums and validation errors.
type (
	Endpoint                                  = upstream.Endpoint
	EndpointMultiError                        = upstream.EndpointMultiError
	EndpointValidationError                   = upstream.EndpointValidationError
	Endpoint_HealthCheckConfig                = upstream.Endpoint_HealthCheckConfig
	Endpoint_HealthCheckConfigMultiError      = upstream.Endpoint_HealthCheckConfigMultiError
	Endpoint_HealthCheckConfigValidationError = upstream.Endpoint_HealthCheckConfigValidationError
	LbEndpoint                                = upstream.LbEndpoint
	LbEndpointMultiError                      = upstream.LbEndpointMultiError
	LbEndpointValidationError                 = upstream.LbEndpointValidationError
	LbEndpoint_Endpoint                       = upstream.LbEndpoint_Endpoint
	LbEndpoint_EndpointName                   = upstream.LbEndpoint_EndpointName
	LocalityLbEndpoints                       = upstream.LocalityLbEndpoints
	LocalityLbEndpointsMultiError             = upstream.LocalityLbEndpointsMultiError
	LocalityLbEndpointsValidationError        = upstream.LocalityLbEndpointsValidationError
)

// File descriptors and enum name tables.
var (
	File_envoy_api_v2_endpoint_endpoint_components_proto = upstream.File_envoy_api_v2_endpoint_endpoint_components_proto
)
