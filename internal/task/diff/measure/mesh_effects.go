package measure

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/model/protodiff"
)

// IsMeshSideEffect reports whether a difference between two translated messages only follows from a gateway's first or last
// route, or from a Service's first or last Pod.
func IsMeshSideEffect(d *protodiff.Difference, was, now proto.Message) bool {
	if d.Through("include_request_attempt_count") {
		return isBlackHole(was) || isBlackHole(now)
	}
	onOneSide := d.Added || d.Removed
	return onOneSide && d.Through("match_subject_alt_names") && slices.ContainsFunc(d.Elements, isPodIdentity)
}

func isBlackHole(m proto.Message) bool {
	host, _ := m.(*routev3.VirtualHost)
	return controlplane.IsEmptyGatewayHost(host)
}

// isPodIdentity recognises the name that istiod expects in the certificates of a Service's Pods. A translation gives them no
// service account.
func isPodIdentity(m proto.Message) bool {
	name, _ := m.(*matcherv3.StringMatcher)
	return strings.HasPrefix(name.GetExact(), "spiffe://") && strings.HasSuffix(name.GetExact(), "/sa/")
}
