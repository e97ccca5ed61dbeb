package deployment

import (
	"slices"

	"google.golang.org/protobuf/types/known/structpb"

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
