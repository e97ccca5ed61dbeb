package jsonschema

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// describe returns the hover text of a field: a summary if edsctl models the field, and a link to Envoy's reference.
func describe(fd protoreflect.FieldDescriptor) string {
	return strings.TrimSpace(summaries[localName(fd)] + " " + referenceURL(fd))
}

// localName is the name of a field without its package, which is the same in every API version.
func localName(fd protoreflect.FieldDescriptor) string {
	return strings.TrimPrefix(string(fd.FullName()), string(fd.ParentFile().Package())+".")
}

// referenceURL returns the address of a field in Envoy's API reference, which covers only v3.
func referenceURL(fd protoreflect.FieldDescriptor) string {
	page, ok := strings.CutPrefix(fd.ParentFile().Path(), "envoy/")
	if !ok || fd.ParentFile().Package().Name() != "v3" {
		return ""
	}
	name := strings.ToLower(strings.TrimPrefix(string(fd.FullName()), "envoy."))
	anchor := "envoy-v3-api-field-" + strings.NewReplacer(".", "-", "_", "-").Replace(name)
	return "https://www.envoyproxy.io/docs/envoy/latest/api-v3/" + page + "#" + anchor
}

// summaries describes the fields that edsctl models, by localName.
var summaries = map[string]string{
	"ClusterLoadAssignment.cluster_name":    "Must match the cluster's service_name, or its name if it has no service_name.",
	"ClusterLoadAssignment.endpoints":       "One entry per locality and priority.",
	"ClusterLoadAssignment.named_endpoints": "Envoy does not implement this field.",
	"ClusterLoadAssignment.policy":          "Drops, failover and expiry for the whole assignment.",

	"ClusterLoadAssignment.Policy.drop_overloads":               "Requests to drop before an endpoint is picked. Envoy supports one category; gRPC supports several.",
	"ClusterLoadAssignment.Policy.DropOverload.category":        "Label under which the drops are counted.",
	"ClusterLoadAssignment.Policy.DropOverload.drop_percentage": "Share to drop, such as {numerator: 5}. A plain number is not valid.",
	"ClusterLoadAssignment.Policy.overprovisioning_factor":      "A percentage. With the default of 140, failover starts when fewer than 71.43% of the endpoints are healthy.",
	"ClusterLoadAssignment.Policy.endpoint_stale_after":         "The endpoints expire if no update arrives within this time.",
	"ClusterLoadAssignment.Policy.weighted_priority_health":     "Measure a priority's health by endpoint weight instead of endpoint count.",

	"LocalityLbEndpoints.locality":                     "Where these endpoints run. Required by gRPC.",
	"LocalityLbEndpoints.lb_endpoints":                 "The endpoints in this locality.",
	"LocalityLbEndpoints.leds_cluster_locality_config": "Fetch the endpoints over LEDS instead of listing them.",
	"LocalityLbEndpoints.load_balancing_weight":        "Weight among the localities of one priority. Envoy uses it only if the cluster enables locality weighting; gRPC skips a locality without one.",
	"LocalityLbEndpoints.priority":                     "Failover order. 0, the default, gets traffic first.",

	"LbEndpoint.endpoint":              "The backend's address and host name.",
	"LbEndpoint.endpoint_name":         "Envoy does not implement this field.",
	"LbEndpoint.health_status":         "UNKNOWN, the default, counts as healthy. DEGRADED endpoints are a fallback. The other unhealthy states get traffic only in panic mode.",
	"LbEndpoint.metadata":              "Labels. Subsets and hash_key use the envoy.lb namespace.",
	"LbEndpoint.load_balancing_weight": "Weight relative to the other endpoints. The default and minimum is 1.",

	"Endpoint.address":              "Where to connect: a socket address, a Unix socket or an internal listener.",
	"Endpoint.additional_addresses": "Other addresses of the same backend, for dual-stack connections.",
	"Endpoint.health_check_config":  "Overrides the target of active health checks.",
	"Endpoint.hostname":             "Used for host rewriting and, optionally, hashing. It is never resolved.",

	"SocketAddress.address":    "An IP address. An endpoint can have a host name here only in a DNS cluster.",
	"SocketAddress.port_value": "Port number, up to 65535.",
	"SocketAddress.named_port": "Needs a custom resolver. Use port_value otherwise.",
	"Pipe.path":                "Path of a Unix socket, up to 107 bytes. A leading @ makes it abstract.",
	"Locality.region":          "First level of a locality, such as eu-west-1.",
	"Locality.zone":            "Second level of a locality, such as eu-west-1a.",
	"Locality.sub_zone":        "Third level of a locality, such as a rack.",
	"Metadata.filter_metadata": "Free-form values, grouped by namespace.",

	"FractionalPercent.numerator":   "Number of parts out of the denominator.",
	"FractionalPercent.denominator": "HUNDRED (the default), TEN_THOUSAND or MILLION.",

	"Cluster.name":                          "The name that routes refer to.",
	"Cluster.type":                          "Where the endpoints come from. The default is STATIC.",
	"Cluster.load_assignment":               "The endpoints of a STATIC or DNS cluster.",
	"Cluster.eds_cluster_config":            "Required if type is EDS, and not allowed otherwise.",
	"Cluster.EdsClusterConfig.eds_config":   "The file or server that supplies the assignment.",
	"Cluster.EdsClusterConfig.service_name": "Name of the assignment to request. Defaults to the cluster's name.",
	"Cluster.lb_policy":                     "How an endpoint is picked. The default is ROUND_ROBIN.",
	"Cluster.load_balancing_policy":         "Replaces lb_policy. The client uses the first listed policy that it supports.",
	"Cluster.lb_subset_config":              "Lets routes select endpoints by their envoy.lb metadata.",
	"Cluster.health_checks":                 "Probes that mark endpoints unhealthy, and so trigger failover.",
	"Cluster.outlier_detection":             "Ejects endpoints whose requests fail.",

	"Cluster.CommonLbConfig.healthy_panic_threshold":                            "When fewer endpoints than this are healthy, Envoy uses the unhealthy ones too. The default is 50%; 0 disables panic mode.",
	"Cluster.CommonLbConfig.locality_weighted_lb_config":                        "Set to {} to make Envoy use locality weights.",
	"Cluster.CommonLbConfig.zone_aware_lb_config":                               "Keeps traffic in the caller's zone. Needs a local cluster and a node locality.",
	"Cluster.CommonLbConfig.ZoneAwareLbConfig.routing_enabled":                  "Share of requests that are routed by zone. The default is 100%.",
	"Cluster.CommonLbConfig.ZoneAwareLbConfig.min_cluster_size":                 "Zones are ignored with fewer healthy endpoints than this. The default is 6.",
	"Cluster.CommonLbConfig.ZoneAwareLbConfig.fail_traffic_on_panic":            "In panic mode, fail requests instead of using unhealthy endpoints.",
	"Cluster.CommonLbConfig.ConsistentHashingLbConfig.use_hostname_for_hashing": "Hash each endpoint's hostname instead of its address.",
	"Cluster.CommonLbConfig.ConsistentHashingLbConfig.hash_balance_factor":      "Caps an endpoint's load at this percentage of the average.",

	"Cluster.LbSubsetConfig.subset_selectors":          "The combinations of metadata keys that a route can match on.",
	"Cluster.LbSubsetConfig.fallback_policy":           "What to do when no subset matches. By default the request fails.",
	"Cluster.LbSubsetConfig.default_subset":            "The metadata that the DEFAULT_SUBSET fallback matches.",
	"Cluster.LeastRequestLbConfig.choice_count":        "How many endpoints each pick compares when weights are equal. The default is 2.",
	"Cluster.LeastRequestLbConfig.active_request_bias": "How strongly open requests lower a weight when weights differ. The default is 1.",
	"Cluster.RingHashLbConfig.minimum_ring_size":       "A larger ring follows the weights more closely. The default is 1024.",
	"Cluster.RingHashLbConfig.maximum_ring_size":       "Caps the ring. Endpoints with a very small weight may then get no entry.",
	"Cluster.MaglevLbConfig.table_size":                "A prime up to 5000011. The default is 65537.",
	"Cluster.SlowStartConfig.slow_start_window":        "How long a new endpoint takes to reach its full weight.",

	"DiscoveryResponse.version_info":           "Any text. The client echoes it to acknowledge the update.",
	"DiscoveryResponse.resources":              "The assignments or clusters, each with an @type.",
	"DeltaDiscoveryResponse.resources":         "Resources that were added or changed.",
	"DeltaDiscoveryResponse.removed_resources": "Names that the client should forget.",
	"Resource.name":                            "The name that the client subscribes to.",
}
