// Package corev2 holds aliases for the endpoint discovery part of go-control-plane's envoy/api/v2/core.
// Protobuf allows one definition of a message per program, so these cannot be generated a second time.
package corev2

import upstream "github.com/envoyproxy/go-control-plane/envoy/api/v2/core"

// Messages, enums and validation errors.
type (
	Address                      = upstream.Address
	AddressMultiError            = upstream.AddressMultiError
	AddressValidationError       = upstream.AddressValidationError
	Address_Pipe                 = upstream.Address_Pipe
	Address_SocketAddress        = upstream.Address_SocketAddress
	BuildVersion                 = upstream.BuildVersion
	BuildVersionMultiError       = upstream.BuildVersionMultiError
	BuildVersionValidationError  = upstream.BuildVersionValidationError
	ControlPlane                 = upstream.ControlPlane
	ControlPlaneMultiError       = upstream.ControlPlaneMultiError
	ControlPlaneValidationError  = upstream.ControlPlaneValidationError
	Extension                    = upstream.Extension
	ExtensionMultiError          = upstream.ExtensionMultiError
	ExtensionValidationError     = upstream.ExtensionValidationError
	HealthStatus                 = upstream.HealthStatus
	Locality                     = upstream.Locality
	LocalityMultiError           = upstream.LocalityMultiError
	LocalityValidationError      = upstream.LocalityValidationError
	Metadata                     = upstream.Metadata
	MetadataMultiError           = upstream.MetadataMultiError
	MetadataValidationError      = upstream.MetadataValidationError
	Node                         = upstream.Node
	NodeMultiError               = upstream.NodeMultiError
	NodeValidationError          = upstream.NodeValidationError
	Node_UserAgentBuildVersion   = upstream.Node_UserAgentBuildVersion
	Node_UserAgentVersion        = upstream.Node_UserAgentVersion
	Pipe                         = upstream.Pipe
	PipeMultiError               = upstream.PipeMultiError
	PipeValidationError          = upstream.PipeValidationError
	SocketAddress                = upstream.SocketAddress
	SocketAddressMultiError      = upstream.SocketAddressMultiError
	SocketAddressValidationError = upstream.SocketAddressValidationError
	SocketAddress_NamedPort      = upstream.SocketAddress_NamedPort
	SocketAddress_PortValue      = upstream.SocketAddress_PortValue
	SocketAddress_Protocol       = upstream.SocketAddress_Protocol
)

// Enum values.
const (
	HealthStatus_DEGRADED  = upstream.HealthStatus_DEGRADED
	HealthStatus_DRAINING  = upstream.HealthStatus_DRAINING
	HealthStatus_HEALTHY   = upstream.HealthStatus_HEALTHY
	HealthStatus_TIMEOUT   = upstream.HealthStatus_TIMEOUT
	HealthStatus_UNHEALTHY = upstream.HealthStatus_UNHEALTHY
	HealthStatus_UNKNOWN   = upstream.HealthStatus_UNKNOWN
	SocketAddress_TCP      = upstream.SocketAddress_TCP
	SocketAddress_UDP      = upstream.SocketAddress_UDP
)

// File descriptors and enum name tables.
var (
	File_envoy_api_v2_core_address_proto      = upstream.File_envoy_api_v2_core_address_proto
	File_envoy_api_v2_core_base_proto         = upstream.File_envoy_api_v2_core_base_proto
	File_envoy_api_v2_core_health_check_proto = upstream.File_envoy_api_v2_core_health_check_proto
	HealthStatus_name                         = upstream.HealthStatus_name
	HealthStatus_value                        = upstream.HealthStatus_value
	SocketAddress_Protocol_name               = upstream.SocketAddress_Protocol_name
	SocketAddress_Protocol_value              = upstream.SocketAddress_Protocol_value
)
