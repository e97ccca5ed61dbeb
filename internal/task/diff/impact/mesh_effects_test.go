package impact

import (
	"slices"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
)

func TestSideEffects(t *testing.T) {
	t.Parallel()
	trusting := func(accounts ...string) proto.Message {
		var names []*matcherv3.StringMatcher
		for _, account := range accounts {
			exact := &matcherv3.StringMatcher_Exact{Exact: "spiffe://cluster.local/ns/shop/sa/" + account}
			names = append(names, &matcherv3.StringMatcher{MatchPattern: exact})
		}
		return &tlsv3.CertificateValidationContext{MatchSubjectAltNames: names} //nolint:staticcheck // istiod sets this field
	}
	empty := &routev3.VirtualHost{Name: "blackhole:80"}
	routed := &routev3.VirtualHost{Name: "*:80", IncludeRequestAttemptCount: true}
	for _, c := range []struct {
		name     string
		was, now proto.Message
		kept     bool
	}{
		{"first route", empty, routed, false},
		{"last route", routed, empty, false},
		{"host with routes", &routev3.VirtualHost{Name: "a:80"}, routed, true},
		{"another setting", empty, &routev3.VirtualHost{RequireTls: routev3.VirtualHost_ALL}, true},
		{"first Pod", trusting(), trusting(""), false},
		{"last Pod", trusting(""), trusting(), false},
		{"another account", trusting(""), trusting("cart"), true},
		{"new account", trusting(), trusting("cart"), true},
	} {
		found := protodiff.Options{Skip: []string{"VirtualHost.name"}}.Compare(c.was, c.now)
		kept := slices.ContainsFunc(found, func(d protodiff.Difference) bool { return !measure.IsMeshSideEffect(&d, c.was, c.now) })
		if len(found) == 0 || kept != c.kept {
			t.Errorf("%s: of %d differences, some are kept: %t, want %t", c.name, len(found), kept, c.kept)
		}
	}
}
