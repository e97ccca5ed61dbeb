package deployment

import (
	"math"
	"slices"

	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/re2"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FixedRuntime returns the runtime entries of a bootstrap, which may be nil, that no later disk or RTDS layer can replace.
func FixedRuntime(b *eds.Bootstrap) map[string]*structpb.Value {
	if b == nil {
		return nil
	}

	var fixed eds.Bootstrap
	for _, layer := range slices.Backward(b.Message.GetLayeredRuntime().GetLayers()) {
		if layer.GetDiskLayer() != nil || layer.GetRtdsLayer() != nil {
			return fixed.Runtime()
		}
		fixed.StaticLayers = slices.Insert(fixed.StaticLayers, 0, layer.GetStaticLayer())
	}
	return b.Runtime()
}

// RegexLimitKey is the runtime key that limits the program size of regular expressions.
const RegexLimitKey = "re2.max_program_size.error_level"

// RegexLimit returns the largest program size that Envoy accepts for a matcher. The bootstrap may be nil.
func RegexLimit(m *matcherv3.RegexMatcher, b *eds.Bootstrap) (limit uint64, isOwn bool) {
	if own := m.GetGoogleRe2().GetMaxProgramSize(); own != nil { //nolint:staticcheck // deprecated, and in use
		return uint64(own.GetValue()), true
	}

	value := b.Runtime()[RegexLimitKey]
	if value == nil {
		return re2.DefaultLimit, false
	}
	if limit, isNumber := eds.RuntimeInteger(value); isNumber {
		return limit, false
	}
	return math.MaxUint32, false // a placeholder
}
