package side

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// RuntimePath returns the path of a key in the last static layer that has it, written with dots or nested.
func (p *Proxy) RuntimePath(key string) diag.Path {
	for i, layer := range slices.Backward(p.Bootstrap.Message.GetLayeredRuntime().GetLayers()) {
		path, object, name := diag.Path{}.Field("layers").Index(i).Field("static_layer"), layer.GetStaticLayer(), ""
		for part := range strings.SplitSeq(key, ".") {
			name += part
			if value := object.GetFields()[name]; value != nil {
				path, object, name = path.Key(name), value.GetStructValue(), ""
			} else {
				name += "."
			}
		}
		if name == "" {
			return path
		}
	}
	return nil
}

// RoutesRead reports whether a runtime key sets a route's fraction or weights, whose effect the route shows.
func (p *Proxy) RoutesRead(key string) bool {
	for _, ch := range p.Chains() {
		for _, host := range ch.Config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				prefix := r.GetRoute().GetWeightedClusters().GetRuntimeKeyPrefix()
				setsWeight := prefix != "" && strings.HasPrefix(key, prefix+".")
				setsFraction := r.GetMatch().GetRuntimeFraction().GetRuntimeKey() == key
				if setsWeight || setsFraction {
					return true
				}
			}
		}
	}
	return false
}
