package eds

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// HTTPOptions is what edsctl reads of the HttpProtocolOptions of a cluster (upstreams/http/v3/http_protocol_options.proto).
type HTTPOptions struct {
	Upstream    bool // upstream_protocol_options, a required oneof, has a member
	Explicit    bool // it is explicit_http_config
	Protocol    bool // which says HTTP/1, HTTP/2 or HTTP/3
	HTTP2       bool // the cluster speaks HTTP/2: by explicit_http_config, use_downstream_protocol_config or auto_config
	HTTP3       bool // explicit_http_config says HTTP/3
	Auto        bool // it is auto_config: what ALPN finds
	MaxRequests bool // common_http_protocol_options has max_requests_per_connection
}

// HTTPOptions reads the HttpProtocolOptions of the cluster; false when it has none.
func (c *Cluster) HTTPOptions() (HTTPOptions, bool) {
	if _, ok := c.Message.GetTypedExtensionProtocolOptions()[envoyapi.HTTPOptionsName]; !ok {
		return HTTPOptions{}, false
	}
	m := envoyapi.HTTPOptions(c.Message) // another type or damaged bytes count as empty options, which Envoy rejects too
	explicit := m.GetExplicitHttpConfig()
	return HTTPOptions{
		Upstream:    m.GetUpstreamProtocolOptions() != nil,
		Explicit:    explicit != nil,
		Protocol:    explicit.GetProtocolConfig() != nil,
		HTTP2:       explicit.GetHttp2ProtocolOptions() != nil || m.GetUseDownstreamProtocolConfig().GetHttp2ProtocolOptions() != nil || m.GetAutoConfig() != nil,
		HTTP3:       explicit.GetHttp3ProtocolOptions() != nil,
		Auto:        m.GetAutoConfig() != nil,
		MaxRequests: m.GetCommonHttpProtocolOptions().GetMaxRequestsPerConnection() != nil,
	}, true
}
