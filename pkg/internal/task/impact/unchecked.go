package impact

import (
	"maps"
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	metricsv3 "github.com/envoyproxy/go-control-plane/envoy/config/metrics/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
)

// UncheckedNotes names the new or changed extensions and unmodelled settings. Envoy can refuse them for reasons that validation
// does not know, such as a log that cannot be opened, so a comparison that otherwise finds no harm must mention them.
func (report *Report) UncheckedNotes() diag.Notes {
	names := report.uncheckedNames(true)
	if names == "" {
		return nil
	}
	text := "Envoy may still reject the new settings of " + names + ", because edsctl checks only part of them; run 'envoy --mode validate'"
	return diag.Notes{{Code: codeUnchecked, Text: text}}
}

const codeUnchecked = "settings-unchecked"

// uncheckedNames lists the new or changed extensions and settings, with or without the plain ones.
func (report *Report) uncheckedNames(withPlain bool) string {
	before, after := map[extension]bool{}, map[extension]bool{}
	for _, p := range report.changed {
		collectExtensions(p.Old, before)
		collectExtensions(p.New, after)
	}
	names := map[string]bool{}
	for e := range after {
		if !before[e] && (withPlain || !e.plain) {
			names[e.name] = true
		}
	}
	return phrase.List(slices.Sorted(maps.Keys(names)), phrase.Many)
}

// extension is the name of a type or field and its encoded settings.
type extension struct {
	name, settings string
	plain          bool // see isPlain
}

// isPlain reports whether Envoy only stores a group of settings, so that the constraints of the API are all that can fail.
func isPlain(m proto.Message) bool {
	plain := slices.Contains([]protoreflect.Name{"CorsPolicy", "RetryPolicy", "MaxStreamDuration"}, proto.MessageName(m).Name())
	envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
		name := proto.MessageName(v.Message).Name()
		plain = plain && !v.Packed && !slices.Contains([]protoreflect.Name{"Any", "RegexMatcher", "RetryBackOff", "RetryHostPredicate", "RetryPriority"}, name)
		return plain
	})
	return plain
}

// collectExtensions adds those of a file, which may be nil.
func collectExtensions(f *workspace.File, found map[extension]bool) {
	if f == nil || !isConfiguration(f) {
		return
	}
	visit := func(v envoyapi.Visit) bool {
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
		case *metricsv3.StatsConfig:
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
		if settings, _ := (proto.MarshalOptions{Deterministic: true}).Marshal(v.Message); len(settings) > 0 { // it was decoded, so it can be encoded
			found[extension{string(name.Name()), string(settings), isPlain(v.Message)}] = true
		}
		return false
	}
	for _, m := range settingsOf(f) {
		envoyapi.Walk(m, nil, visit)
	}
}

// isUnmodelledSetting reports whether a message is a group of settings that edsctl does not read, such as a CORS policy.
func isUnmodelledSetting(v envoyapi.Visit) bool {
	if v.Field == nil || v.Packed || v.Field.Message().ParentFile().Package() == "google.protobuf" || v.Field.Message().Fields().ByName("typed_config") != nil {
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
