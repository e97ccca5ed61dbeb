package fieldclass

import (
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Extension is a message that configures an extension, such as a filter or a cluster type.
type Extension interface {
	GetName() string
	GetTypedConfig() *anypb.Any
}

// choosesClusters matches the extensions that run the user's code, or that choose a cluster in a way that is not modelled.
var choosesClusters = lazy.Regexp(`lua|wasm|golang|dynamic_modules|sni_cluster|network\.set_filter_state|clusters\.composite`)

// MayCallAnyCluster reports whether an extension may use a cluster that no known setting names. A filter of an unknown type may.
func MayCallAnyCluster(e Extension) bool {
	kind := FilterKind(e.GetName(), e.GetTypedConfig())
	switch e.(type) {
	case *hcmv3.HttpFilter, *listenerv3.Filter:
		if !strings.HasPrefix(kind, "extensions.") {
			return Filter(e.GetName(), e.GetTypedConfig()) == Shares
		}
	}
	return choosesClusters().MatchString(kind)
}
