package coverage

import (
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	metricsv3 "github.com/envoyproxy/go-control-plane/envoy/config/metrics/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// Part is an extension or a group of settings that Envoy can refuse for reasons that validation does not know.
type Part struct {
	Identity
	message     proto.Message
	isExtension bool
}

// Identity is equal for parts with the same settings.
type Identity struct {
	Name     string // of the type or field
	settings string // encoded
}

// IsPlain reports whether Envoy only stores a group of settings, so that the constraints of the API are all that can fail.
func (p Part) IsPlain() bool {
	plain := slices.Contains([]protoreflect.Name{"CorsPolicy", "RetryPolicy", "MaxStreamDuration"}, proto.MessageName(p.message).Name())
	envoyapi.Walk(p.message, nil, func(v envoyapi.Visit) bool {
		name := proto.MessageName(v.Message).Name()
		plain = plain && !v.Packed && !slices.Contains([]protoreflect.Name{"Any", "RegexMatcher", "RetryBackOff", "RetryHostPredicate", "RetryPriority"}, name)
		return plain
	})
	return plain
}

// Opaque returns the values in a part that Envoy opens, compiles or parses and edsctl does not, such as scripts, keys and the
// paths of logs.
func (p Part) Opaque() (values []string) {
	opaqueFields := []protoreflect.Name{
		"filename", "inline_bytes", "inline_string", "inline_code", "proto_descriptor", "proto_descriptor_bin", "access_log_path", "regex",
	}
	envoyapi.Walk(p.message, nil, func(v envoyapi.Visit) bool {
		if unknown, ok := v.Message.(*anypb.Any); ok {
			values = append(values, string(unknown.GetValue()))
		}
		name := proto.MessageName(v.Message).Name()
		if name == "SubstitutionFormatString" || name == "RegexMatcher" { // validation has rules for these
			return false
		}

		for field, value := range v.Message.ProtoReflect().Range {
			isLogPath := name == "FileAccessLog" && field.Name() == "path"
			isOpaque := isLogPath || slices.Contains(opaqueFields, field.Name())
			if isOpaque && field.Message() == nil && !slices.Contains([]string{"/dev/null", "/dev/stdout", "/dev/stderr"}, value.String()) {
				values = append(values, value.String())
			}
		}
		return true
	})
	return values
}

// IsExtension reports whether a part is an extension. A log does not count, because validation knows its settings.
func (p Part) IsExtension() bool { return p.isExtension && !strings.HasSuffix(p.Name, "AccessLog") }

// Unchecked returns the parts of a bootstrap, listener, route configuration or cluster that validation checks only in part.
func Unchecked(settings proto.Message) []Part {
	var found []Part
	envoyapi.Walk(settings, nil, func(v envoyapi.Visit) bool {
		name := proto.MessageName(v.Message)
		switch m := v.Message.(type) {
		case *endpointv3.ClusterLoadAssignment:
			return false
		case *anypb.Any: // of an unknown type
			name = m.MessageName()
		case *bootstrapv3.Admin:
			if m.GetAccessLogPath() == "" { //nolint:staticcheck // deprecated, and in use
				return true
			}
		case *metricsv3.StatsConfig, *tlsv3.Secret:
		default:
			if isUnmodelledSetting(v) {
				name = protoreflect.FullName(v.Field.Name())
			} else if !v.Packed || isChecked(string(name)) {
				return true
			}
		}

		if name.Name() == "Config" { // the package says more
			name = name.Parent().Parent()
		}
		if encoded, _ := (proto.MarshalOptions{Deterministic: true}).Marshal(v.Message); len(encoded) > 0 { // it was decoded, so it can be encoded
			found = append(found, Part{Identity{string(name.Name()), string(encoded)}, v.Message, v.Packed})
		}
		return false
	})
	return found
}

// isUnmodelledSetting reports whether a message is a group of settings that edsctl does not read, such as a CORS policy.
func isUnmodelledSetting(v envoyapi.Visit) bool {
	if v.Field == nil || v.Packed {
		return false
	}

	isWellKnown := v.Field.Message().ParentFile().Package() == "google.protobuf"
	wrapsExtension := v.Field.Message().Fields().ByName("typed_config") != nil
	if isWellKnown || wrapsExtension {
		return false
	}
	if slices.Contains([]protoreflect.Name{"body", "regex_rewrite", "request_headers_to_add", "response_headers_to_add", "explicit_http_config"}, v.Field.Name()) {
		return false // validation has rules for these
	}

	class := fieldclass.Field(fieldclass.Modelled, v.Field)
	return class == fieldclass.Requests || class == fieldclass.Shares
}

// isChecked reports whether edsctl models an extension, and so knows the usual reasons to reject it.
func isChecked(name string) bool {
	return fieldclass.Filter("", &anypb.Any{TypeUrl: envoyapi.URLPrefix + name}) == fieldclass.Modelled ||
		slices.ContainsFunc([]string{"load_balancing_policies.", "clusters.", "upstreams.http.", "retry."}, func(kind string) bool {
			return strings.HasPrefix(name, "envoy.extensions."+kind)
		})
}
