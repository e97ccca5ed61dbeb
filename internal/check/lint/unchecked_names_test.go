package lint_test

import (
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	filev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/access_loggers/file/v3"
	authzv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_authz/v3"
	luav3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/lua/v3"
	routerv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/router/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/eds"
)

func uncheckedIn(settings proto.Message) string {
	input := coverage.Input{File: &eds.File{Configs: []*eds.Config{{Message: settings, Entry: &eds.Resource{}}}}}
	return strings.Join(coverage.Summarize([]coverage.Input{input}).Unchecked, ", ")
}

func TestNamesOfUncheckedParts(t *testing.T) {
	t.Parallel()
	pack := func(m proto.Message) *anypb.Any {
		packed, err := anypb.New(m)
		if err != nil {
			t.Fatal(err)
		}
		return packed
	}
	script := func(name string) *anypb.Any { return pack(&luav3.Lua{StatPrefix: name}) }
	for want, settings := range map[string][]*anypb.Any{
		"":                                   {pack(&routerv3.Router{SuppressEnvoyHeaders: true}), pack(&filev3.FileAccessLog{Path: "/dev/stdout"})},
		"2 Lua scripts":                      {script("a"), script("a"), pack(&routev3.FilterConfig{Config: script("b")})},
		"the log file, the ext_authz filter": {pack(&authzv3.ExtAuthz{StatPrefix: "a"}), pack(&filev3.FileAccessLog{Path: "access.log"})},
		"TLS settings":                       {pack(&tlsv3.UpstreamTlsContext{Sni: "web"})},
		"2 unknown extensions":               {{TypeUrl: "a/example.FilterConfig"}, {TypeUrl: "a/example.metadata"}},
	} {
		listener := &listenerv3.Listener{}
		for _, config := range settings {
			filter := &listenerv3.ListenerFilter{ConfigType: &listenerv3.ListenerFilter_TypedConfig{TypedConfig: config}}
			listener.ListenerFilters = append(listener.ListenerFilters, filter)
		}
		if got := uncheckedIn(listener); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyCustomHealthChecksAreUnchecked(t *testing.T) {
	t.Parallel()
	for check, want := range map[string]string{
		`http_health_check {path: "/" host: "web" expected_statuses {start: 200 end: 300}}`: "",
		`tcp_health_check {send {text: "00"}}`:                                              "",
		`grpc_health_check {service_name: "web"}`:                                           "",
		`custom_health_check {typed_config {type_url: "a/example.Check"}}`:                  "the unknown extension",
	} {
		cluster := &clusterv3.Cluster{}
		if err := prototext.Unmarshal([]byte("health_checks {"+check+"}"), cluster); err != nil {
			t.Fatal(err)
		}

		if got := uncheckedIn(cluster); got != want {
			t.Errorf("%s: got %q, want %q", check, got, want)
		}
	}
}
