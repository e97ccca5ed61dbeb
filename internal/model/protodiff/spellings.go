package protodiff

import (
	"maps"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	corsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/cors/v3"
	luav3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/lua/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

// This file lists the spellings that mean the same to Envoy. conformance/gate confirms each of them.

// defaults has the value that Envoy gives to a wrapper field which is not set.
var defaults = map[string]any{
	"Cluster.per_connection_buffer_limit_bytes":    uint32(1 << 20),
	"HeaderValueOption.append":                     true,
	"HttpConnectionManager.add_user_agent":         false,
	"HttpConnectionManager.generate_request_id":    true,
	"HttpConnectionManager.max_request_headers_kb": uint32(60),
	"HttpConnectionManager.normalize_path":         false,
	"HttpConnectionManager.use_remote_address":     false,
	"Listener.bind_to_port":                        true,
	"Listener.per_connection_buffer_limit_bytes":   uint32(1 << 20),
	"OutlierDetection.consecutive_5xx":             uint32(5),
	"OutlierDetection.enforcing_consecutive_5xx":   uint32(100),
	"OutlierDetection.max_ejection_percent":        uint32(10),
	"RetryPolicy.num_retries":                      uint32(1),
	"RouteAction.auto_host_rewrite":                false,
}

// SpellsOutDefault reports whether one version leaves a field unset and the other sets it to its default.
func (d *Difference) SpellsOutDefault() bool {
	if len(d.Fields) == 0 || d.OldValue.IsValid() == d.NewValue.IsValid() {
		return false
	}
	want, listed := defaults[shortName(d.Fields[len(d.Fields)-1])]
	if !listed {
		return false
	}
	written := d.NewValue
	if !written.IsValid() {
		written = d.OldValue
	}
	wrapper := written.Message()
	return wrapper.Get(wrapper.Descriptor().Fields().ByName("value")).Interface() == want
}

// respelt returns m with the successor of a deprecated field in its place, if the other version has that successor.
// Otherwise it returns m itself, so that differences keep the names of the fields that the files have.
//
//nolint:staticcheck // the deprecated fields are the subject
func (c *comparison) respelt(m, other proto.Message) proto.Message {
	switch m := m.(type) {
	case *corev3.HeaderValueOption:
		const unset = corev3.HeaderValueOption_APPEND_IF_EXISTS_OR_ADD
		if m.GetAppend() != nil && m.GetAppendAction() == unset && other.(*corev3.HeaderValueOption).GetAppendAction() != unset {
			return withAppendAction(m)
		}
	case *luav3.Lua:
		if m.GetInlineCode() != "" && m.GetDefaultSourceCode() == nil && other.(*luav3.Lua).GetDefaultSourceCode() != nil {
			return withSourceCode(m)
		}
	case *clusterv3.Cluster:
		if usesOnlyHTTP2(m) && other.(*clusterv3.Cluster).GetTypedExtensionProtocolOptions()[httpOptionsKey] != nil {
			return withHTTPOptions(m)
		}
	case *routev3.VirtualHost:
		if m.GetCors() != nil && c.movesCORS(m, other.(*routev3.VirtualHost)) {
			m = proto.CloneOf(m)
			m.TypedPerFilterConfig = withEntry(m.TypedPerFilterConfig, c.CORSFilter, corsPolicy(m.Cors))
			m.Cors = nil
			return m
		}
	case *routev3.Route:
		if m.GetRoute().GetCors() != nil && c.movesCORS(m, other.(*routev3.Route)) {
			m = proto.CloneOf(m)
			m.TypedPerFilterConfig = withEntry(m.TypedPerFilterConfig, c.CORSFilter, corsPolicy(m.GetRoute().Cors))
			m.GetRoute().Cors = nil
			return m
		}
	}
	return m
}

//nolint:staticcheck // as above
func withAppendAction(m *corev3.HeaderValueOption) proto.Message {
	m = proto.CloneOf(m)
	if !m.GetAppend().GetValue() {
		m.AppendAction = corev3.HeaderValueOption_OVERWRITE_IF_EXISTS_OR_ADD
	}
	m.Append = nil
	return m
}

//nolint:staticcheck // as above
func withSourceCode(m *luav3.Lua) proto.Message {
	m = proto.CloneOf(m)
	m.DefaultSourceCode = &corev3.DataSource{Specifier: &corev3.DataSource_InlineString{InlineString: m.InlineCode}}
	m.InlineCode = ""
	return m
}

const httpOptionsKey = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"

//nolint:staticcheck // as above
func usesOnlyHTTP2(m *clusterv3.Cluster) bool {
	if m.GetHttp2ProtocolOptions() == nil {
		return false
	}

	hasOtherOptions := m.GetHttpProtocolOptions() != nil || m.GetTypedExtensionProtocolOptions()[httpOptionsKey] != nil
	return !hasOtherOptions && m.GetProtocolSelection() == clusterv3.Cluster_USE_CONFIGURED_PROTOCOL
}

// withHTTPOptions also moves the cluster's other HTTP options, which Envoy ignores beside the typed ones.
//
//nolint:staticcheck // as above
func withHTTPOptions(m *clusterv3.Cluster) proto.Message {
	out := proto.CloneOf(m)
	http2 := &httpv3.HttpProtocolOptions_ExplicitHttpConfig_Http2ProtocolOptions{Http2ProtocolOptions: m.Http2ProtocolOptions}
	out.TypedExtensionProtocolOptions = withEntry(m.TypedExtensionProtocolOptions, httpOptionsKey, &httpv3.HttpProtocolOptions{
		CommonHttpProtocolOptions:   m.CommonHttpProtocolOptions,
		UpstreamHttpProtocolOptions: m.UpstreamHttpProtocolOptions,
		UpstreamProtocolOptions: &httpv3.HttpProtocolOptions_ExplicitHttpConfig_{
			ExplicitHttpConfig: &httpv3.HttpProtocolOptions_ExplicitHttpConfig{ProtocolConfig: http2},
		},
	})
	out.Http2ProtocolOptions = nil
	out.CommonHttpProtocolOptions = nil
	out.UpstreamHttpProtocolOptions = nil
	return out
}

type perFilterConfigs interface {
	GetTypedPerFilterConfig() map[string]*anypb.Any
}

// movesCORS reports whether only the other version configures the CORS filter by its name.
func (c *comparison) movesCORS(m, other perFilterConfigs) bool {
	return c.CORSFilter != "" && m.GetTypedPerFilterConfig()[c.CORSFilter] == nil && other.GetTypedPerFilterConfig()[c.CORSFilter] != nil
}

// corsPolicy converts a deprecated policy. The fields of both types have the same names, but other numbers.
func corsPolicy(deprecated *routev3.CorsPolicy) proto.Message {
	policy := &corsv3.CorsPolicy{}
	out := policy.ProtoReflect()
	for f, v := range deprecated.ProtoReflect().Range {
		successor := out.Descriptor().Fields().ByName(f.Name())
		if successor == nil {
			return deprecated // it then differs from any policy of the new type
		}
		out.Set(successor, v)
	}
	return policy
}

// withEntry returns a copy of a map with a further message.
func withEntry(entries map[string]*anypb.Any, key string, m proto.Message) map[string]*anypb.Any {
	out := map[string]*anypb.Any{}
	maps.Copy(out, entries)
	out[key], _ = anypb.New(m) // it was decoded, so it encodes
	return out
}
