package hostload

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/structpb"

	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// PanicThreshold returns the healthy_panic_threshold of a cluster, which may be nil, in whole percent. The runtime key wins over
// the field. isDefault is set if there is neither.
func PanicThreshold(c *clusterv3.Cluster, runtime map[string]*structpb.Value) (percent uint64, isDefault bool) {
	if override, ok := eds.RuntimeInteger(runtime["upstream.healthy_panic_threshold"]); ok {
		return min(override, 100), false
	}
	if own := c.GetCommonLbConfig().GetHealthyPanicThreshold(); own != nil {
		return lbenvoy.TruncatePercent(own.GetValue()), false
	}
	return lbenvoy.DefaultHealthyPanicThreshold, true
}
