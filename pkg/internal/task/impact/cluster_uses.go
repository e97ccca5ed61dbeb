package impact

import (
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
	return slices.ContainsFunc(p.settings(), func(m proto.Message) bool {
		return slices.ContainsFunc(clusterref.Within(m), func(ref clusterref.Reference) bool { return ref.Cluster == cluster })
	})
}

// settings returns the bootstrap, listeners and route configurations of a proxy.
func (p *proxy) settings() (messages []proto.Message) {
	if p.Bootstrap != nil && p.Bootstrap.Message != nil {
		messages = append(messages, p.Bootstrap.Message)
	}
	for _, l := range p.Listeners() {
		messages = append(messages, l.Message)
	}
	for _, rc := range p.RouteConfigs() {
		messages = append(messages, rc.Message)
	}
	return messages
}
