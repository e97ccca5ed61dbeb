package impact

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/model/clusterref"
)

// uses reports whether a route of a proxy leads to a cluster, or another of its settings refers to it.
func (p *proxy) uses(cluster string) bool {
	if usage := p.Usage(cluster); usage.HTTP || usage.TCP {
		return true
	}
	if !p.texts()[cluster] {
		return false
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.settings())), func(m proto.Message) bool {
		return slices.ContainsFunc(clusterref.Within(m), func(ref clusterref.Reference) bool { return ref.Cluster == cluster })
	})
}

// settings returns the bootstrap of a proxy, its listeners and the route configurations that it can use.
func (p *proxy) settings() map[proto.Message]bool {
	messages := map[proto.Message]bool{}
	if p.Bootstrap != nil && p.Bootstrap.Message != nil {
		messages[p.Bootstrap.Message] = true
	}
	for _, ch := range p.Chains() {
		for _, part := range ch.Parts {
			messages[part.Message] = true
		}
	}
	return messages
}
