package decode

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/pkg/diag"
)

// replacedNames says what took the place of v2 names that v3 no longer has, by message and field.
var replacedNames = map[protoreflect.FullName]map[string]string{
	"envoy.config.cluster.v3.Cluster": {
		"hosts":                             `use "load_assignment" with "endpoints"`,
		"tls_context":                       `use "transport_socket" with an UpstreamTlsContext`,
		"extension_protocol_options":        `use "typed_extension_protocol_options"`,
		"drain_connections_on_host_removal": `use "ignore_health_on_host_removal"`,
	},
	"envoy.config.endpoint.v3.ClusterLoadAssignment.Policy": {
		"disable_overprovisioning": disableOverprovisioningHint,
	},
	"envoy.config.core.v3.HealthCheck.HttpHealthCheck": {
		"use_http2":    `use "codec_client_type: HTTP2"`,
		"service_name": `use "service_name_matcher"`,
	},
	"envoy.config.listener.v3.FilterChain": {"tls_context": `use "transport_socket" with a DownstreamTlsContext`},
	"envoy.config.route.v3.RouteMatch":     {"regex": `use "safe_regex"`},
	"envoy.config.route.v3.RouteAction":    {"host_rewrite": `use "host_rewrite_literal"`},
	"envoy.config.route.v3.CorsPolicy":     {"allow_origin": `use "allow_origin_string_match"`},
	"envoy.config.core.v3.ApiConfigSource": {"cluster_name": `use "cluster_names" or "grpc_services"`},
}

// commonMistakes are words that people write for a field of another name, by message.
var commonMistakes = map[protoreflect.FullName]map[string]string{
	"envoy.config.core.v3.SocketAddress":           {"port": "port_value"},
	"envoy.config.endpoint.v3.LbEndpoint":          {"weight": "load_balancing_weight", "health": "health_status", "status": "health_status"},
	"envoy.config.endpoint.v3.LocalityLbEndpoints": {"weight": "load_balancing_weight"},
}

// fieldGuess is what an unknown key was probably meant to be.
type fieldGuess struct {
	hint   string
	rename string // the key to write instead, if the entry can stay where it is
	meant  diag.RelativePath
}

// guessField looks for the field that a key in md stands for: one level further in, under a similar name, or further out.
// The frames lead to md.
func guessField(frames []frame, md protoreflect.MessageDescriptor, key string) fieldGuess {
	if in, ok := holder(md, key); ok {
		inner := fieldNamed(md.Fields().ByTextName(in).Message(), key)
		return fieldGuess{
			hint:  fmt.Sprintf("`%s` belongs in `%s`", key, in),
			meant: diag.RelativePath{Up: 1, Field: in + "." + inner.TextName()},
		}
	}
	if name, ok := suggestField(md, key); ok {
		return fieldGuess{
			hint:   fmt.Sprintf("did you mean `%s`?", name),
			rename: name,
			meant:  diag.RelativePath{Up: 1, Field: fieldNamed(md, name).TextName()},
		}
	}
	if wasRemoved(md, key) {
		return fieldGuess{}
	}
	return guessOuterField(frames, key)
}

const (
	localityEndpoints protoreflect.FullName = "envoy.config.endpoint.v3.LocalityLbEndpoints"
	// maxLevelsOut is the distance from a socket address to its locality.
	maxLevelsOut = 4
)

// guessOuterField looks for a key in the messages around it. Beyond the first, only those of an assignment count: common
// names such as "name" would be found somewhere in any large message.
func guessOuterField(frames []frame, key string) fieldGuess {
	for levels := 1; levels <= min(len(frames), maxLevelsOut); levels++ {
		at := len(frames) - levels
		if frames[at].info == nil {
			break
		}
		outer := frames[at].info.Descriptor.ContainingMessage()
		if levels > 1 && outer.FullName().Parent() != localityEndpoints.Parent() {
			continue
		}

		field := ""
		what := "`" + key + "`"
		if fd := fieldNamed(outer, key); fd != nil {
			field = fd.TextName()
		} else if name := commonMistakes[outer.FullName()][key]; name != "" {
			field = name
			what = "it is called `" + name + "` and"
		}

		where := "one level up"
		if levels > 1 {
			where = fmt.Sprintf("%d levels up", levels)
		}
		if outer.FullName() == localityEndpoints && frames[at].info.Descriptor.Name() != "locality" {
			where = "to the locality"
			if fd := fieldNamed(outer.Fields().ByName("locality").Message(), key); fd != nil {
				field = "locality." + fd.TextName()
				where = "in `locality`"
			}
		}

		if field != "" {
			return fieldGuess{
				hint:  fmt.Sprintf("%s belongs %s, next to `%s`", what, where, frames[at].written()),
				meant: diag.RelativePath{Up: 1 + len(pathOf(frames[at:])), Field: field},
			}
		}
	}
	return fieldGuess{}
}

// fieldNamed returns the field that has a name in either spelling, or nil.
func fieldNamed(md protoreflect.MessageDescriptor, name string) protoreflect.FieldDescriptor {
	if fd := md.Fields().ByTextName(name); fd != nil {
		return fd
	}
	return md.Fields().ByJSONName(name)
}

// suggestField returns the name of the field of md that key was most likely meant to be, in the spelling style of key.
func suggestField(md protoreflect.MessageDescriptor, key string) (string, bool) {
	if name, ok := commonMistakes[md.FullName()][key]; ok {
		return name, true
	}
	normal := func(s string) string {
		return strings.ToLower(strings.NewReplacer("_", "", "-", "", " ", "").Replace(s))
	}
	want := normal(key)
	best, bestDistance := "", 1+len(want)/3 // at most a third of the letters may differ
	fds := md.Fields()
	for i := range fds.Len() {
		fd := fds.Get(i)
		if d := diag.Distance(want, normal(string(fd.Name()))); d < bestDistance {
			best, bestDistance = string(fd.Name()), d
			if key != strings.ToLower(key) && !strings.ContainsAny(key, "_-") && fd.JSONName() != string(fd.Name()) {
				best = fd.JSONName()
			}
		}
	}
	return best, best != ""
}

// holder returns the field of md in whose message a key is a field, when there is just one: then the key stands a level
// too far out. The overrides of health checks have fields of other messages, and are seldom what was meant.
func holder(md protoreflect.MessageDescriptor, key string) (string, bool) {
	found := ""
	fds := md.Fields()
	for i := range fds.Len() {
		fd := fds.Get(i)
		isOrdinaryMessage := fd.Message() != nil && !fd.IsMap() && classify(fd.Message().FullName()) == notWellKnown
		if !isOrdinaryMessage || fd.Name() == "health_check_config" {
			continue
		}
		if fieldNamed(fd.Message(), key) == nil {
			continue
		}
		if found != "" {
			return "", false
		}
		found = string(fd.Name())
	}
	return found, found != ""
}

// nearest returns the candidate closest to word whatever their case, or "" when none is near.
func nearest(word string, candidates []string) string {
	upper := make([]string, len(candidates))
	for i, c := range candidates {
		upper[i] = strings.ToUpper(c)
	}
	best, _ := diag.Nearest(strings.ToUpper(word), upper)
	if i := slices.Index(upper, best); i >= 0 {
		return candidates[i]
	}
	return ""
}
