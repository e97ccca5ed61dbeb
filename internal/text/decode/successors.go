package decode

import "google.golang.org/protobuf/reflect/protoreflect"

// successor says what to write in place of a common deprecated field, or returns "".
func successor(fd protoreflect.FieldDescriptor) string {
	return successors[string(fd.ContainingMessage().Name())+"."+string(fd.Name())]
}

const (
	inHTTPOptions = " in the HttpProtocolOptions of typed_extension_protocol_options"
	useDNSCluster = "set it in the DnsCluster of cluster_type"
	useResolver   = "use typed_dns_resolver_config"
	useCorsPolicy = "use a CorsPolicy in typed_per_filter_config"
)

var successors = map[string]string{
	"Admin.access_log_path": "use access_log with a FileAccessLog, or remove it if it is /dev/null",
	"Bootstrap.tracing":     "use tracing.provider in each HttpConnectionManager",

	"Cluster.common_http_protocol_options":   "set it" + inHTTPOptions,
	"Cluster.upstream_http_protocol_options": "set it" + inHTTPOptions,
	"Cluster.http_protocol_options":          "set it under explicit_http_config" + inHTTPOptions,
	"Cluster.http2_protocol_options":         "set it under explicit_http_config" + inHTTPOptions,
	"Cluster.max_requests_per_connection":    "set it under common_http_protocol_options" + inHTTPOptions,
	"Cluster.protocol_selection":             "use use_downstream_protocol_config" + inHTTPOptions,
	"Cluster.dns_refresh_rate":               useDNSCluster,
	"Cluster.dns_failure_refresh_rate":       useDNSCluster,
	"Cluster.respect_dns_ttl":                useDNSCluster,
	"Cluster.dns_resolvers":                  useResolver,
	"Cluster.use_tcp_for_dns_lookups":        useResolver,
	"ConfigSource.path":                      "use path_config_source.path",
	"HealthCheck.event_log_path":             "use event_logger with a HealthCheckEventFileSink",

	"HeaderMatcher.exact_match":      "use string_match.exact",
	"HeaderMatcher.prefix_match":     "use string_match.prefix",
	"HeaderMatcher.suffix_match":     "use string_match.suffix",
	"HeaderMatcher.contains_match":   "use string_match.contains",
	"HeaderMatcher.safe_regex_match": "use string_match.safe_regex",
	"HeaderValueOption.append":       "use append_action: OVERWRITE_IF_EXISTS_OR_ADD for false, APPEND_IF_EXISTS_OR_ADD for true",
	"RegexMatcher.google_re2":        "remove it, since RE2 is the default",
	"RouteAction.cors":               useCorsPolicy,
	"RouteAction.max_grpc_timeout":   "use max_stream_duration.grpc_timeout_header_max",
	"VirtualHost.cors":               useCorsPolicy,
	"WeightedCluster.total_weight":   "remove it, since the sum of the weights is used",

	"AuthorizationRequest.allowed_headers":                 "use allowed_headers of ExtAuthz",
	"CertificateValidationContext.match_subject_alt_names": "use match_typed_subject_alt_names",
	"CommonDirectionConfig.content_type":                   "use content_type_matcher, if your release has it",
	"FileAccessLog.format":                                 "use log_format.text_format_source.inline_string",
	"FileAccessLog.json_format":                            "use log_format.json_format",
	"FileAccessLog.typed_json_format":                      "use log_format.json_format",
	"Listener.reuse_port":                                  "use enable_reuse_port",
	"Lua.inline_code":                                      "use default_source_code.inline_string",
	"Router.start_child_span":                              "use tracing.spawn_upstream_span of the HttpConnectionManager",
	"SubstitutionFormatString.text_format":                 "use text_format_source.inline_string",
}
