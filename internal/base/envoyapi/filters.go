package envoyapi

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

var v2FilterNames = map[string]string{
	"envoy.router":                  "envoy.filters.http.router",
	"envoy.cors":                    "envoy.filters.http.cors",
	"envoy.grpc_web":                "envoy.filters.http.grpc_web",
	"envoy.echo":                    "envoy.filters.network.echo",
	"envoy.listener.http_inspector": "envoy.filters.listener.http_inspector",
	"envoy.listener.original_dst":   "envoy.filters.listener.original_dst",
	"envoy.listener.proxy_protocol": "envoy.filters.listener.proxy_protocol",
	"envoy.listener.tls_inspector":  "envoy.filters.listener.tls_inspector",
}

// filtersWithoutSettings do their job with an empty message.
var filtersWithoutSettings = []string{
	"envoy.filters.http.cors", "envoy.filters.http.grpc_web", "envoy.filters.http.router",
	"envoy.filters.listener.http_inspector", "envoy.filters.listener.original_dst", "envoy.filters.listener.proxy_protocol",
	"envoy.filters.listener.tls_inspector", "envoy.filters.network.echo", "envoy.filters.network.sni_cluster",
}

// NeedsNoSettings reports whether a filter's type alone configures it. The name is its canonical one, or that of the v2 API.
func NeedsNoSettings(name string) bool {
	return slices.Contains(filtersWithoutSettings, cmp.Or(v2FilterNames[name], name))
}

// FilterMessage returns the message that configures the filter with a canonical name, such as
// envoy.filters.http.router, or "" if the name does not lead to one.
func FilterMessage(name string) protoreflect.FullName {
	name = cmp.Or(v2FilterNames[name], name)
	filter := protoreflect.FullName("envoy.extensions." + strings.TrimPrefix(name, "envoy."))
	var message strings.Builder
	for word := range strings.FieldsFuncSeq(string(filter.Name()), func(c rune) bool { return c == '_' }) {
		message.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	full := filter.Append("v3").Append(protoreflect.Name(message.String()))
	if _, err := Types.FindMessageByName(full); err != nil {
		return ""
	}
	return full
}
