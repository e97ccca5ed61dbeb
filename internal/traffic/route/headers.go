package route

import (
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	callerClusterHeader = "x-envoy-downstream-service-cluster"
	callerNodeHeader    = "x-envoy-downstream-service-node"
)

func (r *received) remove(names ...string) {
	r.headers = slices.DeleteFunc(r.headers, func(h Header) bool { return slices.Contains(names, h[0]) })
}

// checkHeaders applies headers_with_underscores_action and max_headers_count.
func (c *chain) checkHeaders(r *received) {
	options := c.HTTP.GetCommonHttpProtocolOptions()
	underscored := func(h Header) bool { return strings.Contains(h[0], "_") }
	switch options.GetHeadersWithUnderscoresAction() {
	case corev3.HttpProtocolOptions_DROP_HEADER:
		r.headers = slices.DeleteFunc(r.headers, underscored)
	case corev3.HttpProtocolOptions_REJECT_REQUEST:
		if slices.ContainsFunc(r.headers, underscored) {
			r.answer = reply("headers_with_underscores_action", "underscore in a header name", "status 400")
		}
	}
	if limit := options.GetMaxHeadersCount(); limit != nil && len(r.headers)+1 > int(limit.GetValue()) { // with the host
		r.answer = reply("max_headers_count", "too many headers", "status 431")
	}
}

// readUpgrade records the protocol that the request asks for, and removes the headers that apply only to its connection.
func (c *chain) readUpgrade(r *received, method string) {
	connection, _ := r.header("connection")
	if slices.ContainsFunc(strings.Split(connection, ","), func(token string) bool { return strings.EqualFold(strings.TrimSpace(token), "upgrade") }) {
		r.upgrade, _ = r.header("upgrade")
	}
	m := matcher{request: r, client: diag.Envoy}
	ignored := func(pattern *matcherv3.StringMatcher) bool { return m.text(pattern, r.upgrade) }
	if strings.EqualFold(r.upgrade, "h2c") || slices.ContainsFunc(c.HTTP.GetHttpProtocolOptions().GetIgnoreHttp_11Upgrade(), ignored) {
		r.upgrade = ""
	}
	if r.upgrade == "" {
		r.remove("connection", "upgrade")
	}
	if method == "CONNECT" {
		r.upgrade = method
	}
	r.remove("keep-alive", "proxy-connection", "transfer-encoding")
}

// mayBeInternal reports whether the client's address decides if the request is internal. If not, it is external.
func (c *chain) mayBeInternal(r *received) bool {
	if c.HTTP.GetInternalAddressConfig() == nil {
		return c.HTTP == nil
	}
	_, forwarded := r.header("x-forwarded-for")
	return len(c.HTTP.GetOriginalIpDetectionExtensions()) > 0 || forwarded != c.HTTP.GetUseRemoteAddress().GetValue()
}

// removeInternalHeaders removes what Envoy accepts only from internal clients.
func (c *chain) removeInternalHeaders(r *received) {
	names := strings.Fields(`x-envoy-internal x-envoy-expected-rq-timeout-ms x-envoy-force-trace x-envoy-hedge-on-per-try-timeout
		x-envoy-ip-tags x-envoy-max-retries x-envoy-original-url x-envoy-retriable-header-names x-envoy-retriable-status-codes
		x-envoy-retry-grpc-on x-envoy-retry-on x-envoy-upstream-alt-stat-name x-envoy-upstream-rq-per-try-timeout-ms
		x-envoy-upstream-rq-timeout-alt-response x-envoy-upstream-rq-timeout-ms x-envoy-upstream-stream-duration-ms`)
	if c.HTTP.GetUseRemoteAddress().GetValue() { // an edge proxy
		names = append(names, callerClusterHeader, callerNodeHeader, "x-envoy-decorator-operation", "x-envoy-original-host", "x-envoy-original-path")
	}
	for _, name := range c.Config.GetInternalOnlyHeaders() {
		names = append(names, strings.ToLower(name))
	}
	r.external = !c.mayBeInternal(r)
	if r.external {
		r.remove(names...)
		return
	}
	for _, name := range names {
		if name == "x-envoy-internal" || len(r.values(name)) > 0 {
			r.unknown[name] = "internal_address_config"
		}
	}
}

// markGeneratedHeaders records the headers that the connection manager sets to values which the input does not show.
func (c *chain) markGeneratedHeaders(r *received) {
	mark := func(setting string, when bool, names ...string) {
		for _, name := range names {
			if when {
				r.unknown[name] = setting
			}
		}
	}

	edge, addsAgent := c.HTTP.GetUseRemoteAddress().GetValue(), c.HTTP.GetAddUserAgent().GetValue()
	agent, _ := r.header("user-agent")
	generates := c.HTTP.GetGenerateRequestId() == nil || c.HTTP.GetGenerateRequestId().GetValue()
	_, hasID := r.header("x-request-id")
	replacesID := edge && !c.HTTP.GetPreserveExternalRequestId()
	needsID := !hasID || replacesID

	mark("forward_client_cert_details", true, "x-forwarded-client-cert")
	mark("use_remote_address", edge, "x-forwarded-for", "x-envoy-external-address")
	mark("original_ip_detection_extensions", len(c.HTTP.GetOriginalIpDetectionExtensions()) > 0, "x-forwarded-for")
	mark("append_x_forwarded_port", c.HTTP.GetAppendXForwardedPort(), "x-forwarded-port")
	mark("via", c.HTTP.GetVia() != "", "via")
	mark("append_local_overload", c.HTTP.GetAppendLocalOverload(), "x-envoy-local-overloaded")
	mark("add_user_agent", addsAgent, callerClusterHeader, callerNodeHeader)
	mark("add_user_agent", addsAgent && agent == "", "user-agent")
	mark("generate_request_id", generates && needsID, "x-request-id")
}
