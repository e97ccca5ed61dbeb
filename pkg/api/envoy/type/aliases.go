// Package typev2 holds aliases for the endpoint discovery part of go-control-plane's envoy/type.
// Protobuf allows one definition of a message per program, so these cannot be generated a second time.
package typev2

import upstream "github.com/envoyproxy/go-control-plane/envoy/type"

// Messages, enums and validation errors.
type (
	FractionalPercent                 = upstream.FractionalPercent
	FractionalPercentMultiError       = upstream.FractionalPercentMultiError
	FractionalPercentValidationError  = upstream.FractionalPercentValidationError
	FractionalPercent_DenominatorType = upstream.FractionalPercent_DenominatorType
	SemanticVersion                   = upstream.SemanticVersion
	SemanticVersionMultiError         = upstream.SemanticVersionMultiError
	SemanticVersionValidationError    = upstream.SemanticVersionValidationError
)

// Enum values.
const (
	FractionalPercent_HUNDRED      = upstream.FractionalPercent_HUNDRED
	FractionalPercent_MILLION      = upstream.FractionalPercent_MILLION
	FractionalPercent_TEN_THOUSAND = upstream.FractionalPercent_TEN_THOUSAND
)

// File descriptors and enum name tables.
var (
	File_envoy_type_percent_proto           = upstream.File_envoy_type_percent_proto
	File_envoy_type_semantic_version_proto  = upstream.File_envoy_type_semantic_version_proto
	FractionalPercent_DenominatorType_name  = upstream.FractionalPercent_DenominatorType_name
	FractionalPercent_DenominatorType_value = upstream.FractionalPercent_DenominatorType_value
)
