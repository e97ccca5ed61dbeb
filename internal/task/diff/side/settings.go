package side

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// SettingsOf returns the bootstraps, listeners, route configurations and clusters of a file, except those of a config dump.
func SettingsOf(f *workspace.File) (messages []proto.Message) {
	for _, config := range f.Configs {
		if config.Message != nil && config.Entry.Shape != eds.ShapeConfigDump {
			messages = append(messages, config.Message)
		}
	}
	for _, r := range f.Resources {
		if r.Cluster != nil && r.Shape != eds.ShapeConfigDump {
			messages = append(messages, r.Cluster.Message)
		}
	}
	return messages
}

// WalkSettings visits the messages in m, except for the endpoints.
func WalkSettings(m proto.Message, visit func(proto.Message)) {
	envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
		if _, ok := v.Message.(*endpointv3.ClusterLoadAssignment); ok {
			return false
		}
		visit(v.Message)
		return true
	})
}

// WithContainers returns a shallow copy of a message in which the named fields are set. They only group other settings, so
// an empty one equals a missing one.
func WithContainers(m proto.Message, names ...protoreflect.Name) proto.Message {
	out := envoyapi.ShallowCopy(m).ProtoReflect()
	for _, name := range names {
		out.Mutable(out.Descriptor().Fields().ByName(name))
	}
	return out.Interface()
}

// AskSameSource reports whether two versions of rds ask the same source, whatever their timeouts. Two files count as one source.
func AskSameSource(a, b *hcmv3.Rds) bool {
	if envoyapi.SourceFile(a.GetConfigSource()) != "" {
		return envoyapi.SourceFile(b.GetConfigSource()) != ""
	}

	sourceOf := func(rds *hcmv3.Rds) *corev3.ConfigSource {
		return &corev3.ConfigSource{ConfigSourceSpecifier: rds.GetConfigSource().GetConfigSourceSpecifier()}
	}
	return proto.Equal(sourceOf(a), sourceOf(b))
}
