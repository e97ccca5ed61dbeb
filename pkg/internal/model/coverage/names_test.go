package coverage

import (
	"strings"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	filev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/access_loggers/file/v3"
	authzv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_authz/v3"
	luav3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/lua/v3"
	routerv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/router/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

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
	for want, settings := range map[string][]proto.Message{
		"":                                   {pack(&routerv3.Router{SuppressEnvoyHeaders: true}), pack(&filev3.FileAccessLog{Path: "/dev/stdout"})},
		"2 Lua scripts":                      {script("a"), script("a"), pack(&routev3.FilterConfig{Config: script("b")})},
		"the log file, the ext_authz filter": {pack(&authzv3.ExtAuthz{StatPrefix: "a"}), pack(&filev3.FileAccessLog{Path: "access.log"})},
		"TLS settings":                       {pack(&tlsv3.UpstreamTlsContext{Sni: "web"})},
		"2 unknown extensions":               {&anypb.Any{TypeUrl: "a/example.FilterConfig"}, &anypb.Any{TypeUrl: "a/example.metadata"}},
	} {
		all := gaps{}
		all.addParts(settings)
		if got := strings.Join(all.names(), ", "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
