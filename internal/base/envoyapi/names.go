package envoyapi

import (
	"strings"
)

// LoadAssignmentNumber is that of load_assignment in a Cluster of every API version.
const LoadAssignmentNumber = 33

// HTTPOptionsName is the key of typed_extension_protocol_options under which a cluster's HTTP settings are.
const HTTPOptionsName = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"

// The outermost messages of the files that Envoy reads.
const (
	BootstrapMessage     = "envoy.config.bootstrap.v3.Bootstrap"
	ResponseMessage      = "envoy.service.discovery.v3.DiscoveryResponse"
	DeltaResponseMessage = "envoy.service.discovery.v3.DeltaDiscoveryResponse"
	AssignmentMessage    = "envoy.config.endpoint.v3.ClusterLoadAssignment"
	ClusterMessage       = "envoy.config.cluster.v3.Cluster"
	WrapperMessage       = "envoy.service.discovery.v3.Resource"
)

const PolicyPackage = "envoy.extensions.load_balancing_policies."

// MessageName is the part of a type URL after the last slash.
func MessageName(url string) string { return url[strings.LastIndexByte(url, '/')+1:] }
