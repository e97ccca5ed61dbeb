package fieldclass

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Filter returns the class of a listener, network or HTTP filter, or of an entry of typed_per_filter_config. config may
// be nil.
func Filter(name string, config *anypb.Any) Class {
	kind := FilterKind(name, config)
	if class, listed := table().classes[filterSection][kind]; listed {
		return class
	}
	// Istio has shipped its filters as Wasm modules and by ECDS, and has renamed their types.
	istio := []string{"istio.alpn", "istio.metadata_exchange", "istio.stackdriver", "istio.stats"}
	if slices.Contains(istio, name) && (!strings.HasPrefix(kind, "extensions.") || strings.HasSuffix(kind, ".wasm")) {
		return Irrelevant
	}
	return Shares
}

// FilterKind returns the protobuf package of a filter's configuration without "envoy." and the version, such as
// "extensions.filters.http.fault". Like Envoy, it uses the name only if there is no configuration.
func FilterKind(name string, config *anypb.Any) string {
	message := ConfigType(config)
	if message == "" {
		message = envoyapi.FilterMessage(name)
	}

	kind := message.Parent()
	if isVersion(kind.Name()) {
		kind = kind.Parent()
	}
	return shortName(kind)
}

// isVersion reports whether a part of a package's name is like v3 or v2alpha.
func isVersion(name protoreflect.Name) bool {
	if len(name) < 2 || name[0] != 'v' {
		return false
	}
	return '0' <= name[1] && name[1] <= '9'
}

// ConfigType returns the type of an extension's configuration, looking inside a TypedStruct or a route's FilterConfig.
func ConfigType(config *anypb.Any) protoreflect.FullName {
	name := protoreflect.FullName(envoyapi.MessageName(config.GetTypeUrl()))
	if name.Name() != "TypedStruct" && name != "envoy.config.route.v3.FilterConfig" {
		return name
	}
	content, _ := envoyapi.Unpack(config) // a wrapper that cannot be read is an unknown type
	switch wrapper := content.(type) {
	case interface{ GetTypeUrl() string }:
		return protoreflect.FullName(envoyapi.MessageName(wrapper.GetTypeUrl()))
	case interface{ GetConfig() *anypb.Any }:
		return ConfigType(wrapper.GetConfig())
	}
	return name
}

// UnmodelledFilters returns the configured names of the filters of class Shares.
func UnmodelledFilters[F interface {
	GetName() string
	GetTypedConfig() *anypb.Any
}](filters []F) []string {
	var names []string
	for _, f := range filters {
		if Filter(f.GetName(), f.GetTypedConfig()) == Shares {
			names = append(names, f.GetName())
		}
	}
	return names
}
