package coverage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	filev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/access_loggers/file/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/eds"
)

// gap is one kind of thing that was not checked.
type gap struct {
	noun string
	// counted is set for scripts and files. They are named first, because edsctl checks nothing in them.
	counted bool
	// forGRPC is set if grpc-go may reject the thing too.
	forGRPC bool
}

// checkedByGRPC are the filters for which grpc-go has rules that edsctl lacks.
var checkedByGRPC = []string{"ext_proc", "gcp_authn", "rbac"}

// gaps holds the distinct instances of each gap.
type gaps map[gap]map[string]bool

func (all gaps) add(g gap, instance string) {
	if all[g] == nil {
		all[g] = map[string]bool{}
	}
	all[g][instance] = true
}

func (all gaps) addMissingFiles(r *eds.Resource) {
	for _, p := range slices.Concat(r.Problems, r.Around) {
		if p.Rule == "config-path-not-found" || p.Rule == "eds-path-not-found" {
			all.add(gap{noun: "missing xDS file", counted: true}, p.Message)
		}
	}
}

func (all gaps) addParts(settings []proto.Message) {
	parts := make([][]Part, len(settings))
	parallel.For(len(settings), 0, func(i int) { parts[i] = Unchecked(settings[i]) })
	seen := map[Identity]bool{}
	for _, p := range slices.Concat(parts...) {
		if !seen[p.Identity] && !p.IsPlain() {
			all.addPart(p)
		}
		seen[p.Identity] = true
	}
}

const (
	luaScript  = "Lua script"
	wasmModule = "Wasm module"
)

// addScripts is addParts for Lua and Wasm only.
func (all gaps) addScripts(settings []proto.Message) {
	found := gaps{}
	found.addParts(settings)
	for _, g := range []gap{{noun: luaScript, counted: true}, {noun: wasmModule, counted: true}} {
		for instance := range found[g] {
			all.add(g, instance)
		}
	}
}

// ordinarySettings have rules for the usual mistakes, or are only stored. Naming them would put a caveat on nearly every
// configuration, so only the extensions inside them are named.
var ordinarySettings = []string{
	"ads_config", "auto_config", "common_http_protocol_options", "delay", "hds_config", "health_checks", "http2_protocol_options",
	"http_protocol_options", "metadata", "per_host_thresholds", "preconnect_policy", "request_mirror_policies", "retry_budget", "rtds_layer",
	"set_current_client_cert_details", "slow_start_config", "transport_socket_matches", "upstream_connection_options",
	"upstream_http_protocol_options", "use_downstream_protocol_config",
	"grpc_health_check", "http_health_check", "tcp_health_check",
}

// addPart names a part as its author would.
func (all gaps) addPart(p Part) {
	switch m := p.message.(type) {
	case *anypb.Any: // of an unknown type
		all.add(gap{noun: "unknown extension", counted: true, forGRPC: true}, m.GetTypeUrl())
		return
	case *filev3.FileAccessLog:
		all.addLogFile(m.GetPath())
		return
	case *bootstrapv3.Admin:
		all.addLogFile(m.GetAccessLogPath()) //nolint:staticcheck // deprecated, and in use
		return
	}

	family := proto.MessageName(p.message).Parent().Parent() // without the message and the version
	switch {
	case slices.Contains(ordinarySettings, p.Name), proto.MessageName(p.message) == "envoy.config.route.v3.FilterConfig":
		for _, inner := range Unchecked(p.message) {
			all.addPart(inner)
		}
	case family.Name() == "lua":
		all.add(gap{noun: luaScript, counted: true}, p.settings)
	case family.Name() == "wasm":
		all.add(gap{noun: wasmModule, counted: true}, p.settings)
	case family.Name() == "tls", family.Name() == "quic":
		all.addTLS(p.message)
	case p.isExtension && strings.HasPrefix(string(family), "envoy.extensions.filters."):
		name := string(family.Name())
		all.add(gap{noun: "the " + name + " filter", forGRPC: slices.Contains(checkedByGRPC, name)}, "")
	case family.Parent() == "envoy.extensions.access_loggers":
		all.add(gap{noun: "access log settings"}, "")
	case family == "envoy.config.trace":
		all.add(gap{noun: "tracer settings"}, "")
	case family == "envoy.config.metrics", family.Parent() == "envoy.extensions.stat_sinks":
		all.add(gap{noun: "stats settings"}, "")
	default:
		all.add(gap{noun: p.Name, forGRPC: p.Name == "cluster_specifier_plugins"}, "")
	}
}

func (all gaps) addLogFile(path string) {
	if !slices.Contains([]string{"/dev/null", "/dev/stderr", "/dev/stdout"}, path) {
		all.add(gap{noun: "log file", counted: true}, path)
	}
}

func (all gaps) addTLS(context proto.Message) {
	sources := envoyapi.Within[*corev3.DataSource](context)
	if len(sources) == 0 || hasTLSSettings(context) {
		all.add(gap{noun: "TLS settings"}, "")
	}
	for _, source := range sources {
		if file := source.GetFilename(); file != "" {
			all.add(gap{noun: "certificate file", counted: true}, file)
		} else {
			all.add(gap{noun: "inline certificates"}, "")
		}
	}
}

// hasTLSSettings reports whether a TLS context or secret has more than names and certificates.
func hasTLSSettings(context proto.Message) (found bool) {
	envoyapi.Walk(context, nil, func(v envoyapi.Visit) bool {
		if _, isCertificate := v.Message.(*corev3.DataSource); isCertificate {
			return false
		}
		for field := range v.Message.ProtoReflect().Range {
			isName := field.Name() == "name" || field.Name() == "sni"
			if field.Message() == nil && !isName {
				found = true
			}
		}
		return !found
	})
	return found
}

func (all gaps) names() []string {
	var counted, others []string
	for _, g := range slices.SortedFunc(maps.Keys(all), func(a, b gap) int { return cmp.Compare(a.noun, b.noun) }) {
		switch n := len(all[g]); {
		case !g.counted:
			others = append(others, g.noun)
		case n == 1:
			counted = append(counted, "the "+g.noun)
		default:
			counted = append(counted, escape.Count(n, g.noun))
		}
	}
	return append(counted, others...)
}
