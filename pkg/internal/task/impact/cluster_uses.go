package impact

import (
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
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
	seen := map[proto.Message]bool{}
	for _, ch := range p.Chains() {
		for _, part := range ch.Parts {
			if !seen[part.Message] {
				seen[part.Message] = true
				messages = append(messages, part.Message)
			}
		}
	}
	return messages
}

// lacks reports whether it is certain that a proxy, which may be nil, has no cluster of some name.
func (p *proxy) lacks(cluster string) bool {
	return p != nil && p.Lacks(cluster)
}

// missingServices returns the clusters that a proxy's filters, tracers, logs and sinks name and that it lacks, each with the
// first place that does.
func (s *side) missingServices(p *proxy) map[string]place {
	missing := map[string]place{}
	for _, m := range p.settings() {
		envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
			switch v.Message.(type) {
			case *clusterv3.Cluster, *routev3.RouteConfiguration, *tcpv3.TcpProxy: // their traffic is simulated
				return false
			}
			for _, ref := range clusterref.At(v) {
				name := ref.Cluster
				if _, known := missing[name]; !known && p.lacks(name) {
					missing[name] = s.places[m].join(v.Path)
				}
			}
			return true
		})
	}
	return missing
}

func (r *Result) unknownClusterReason(cluster string, at diff.Change, message string) Reason {
	reason := newReason(reasonUnknown, r.Name, at, message)
	reason.cluster = cluster
	return reason
}

// reviewServices reports the settings that begin to name a cluster which never existed. Depending on the extension, Envoy
// then refuses to start, fails requests or only loses data.
func (c *comparison) reviewServices(p proxyPair) {
	if p.Old == nil || p.New == nil || !p.New.Complete() {
		return
	}
	missing := c.now.missingServices(p.New)
	if len(missing) == 0 {
		return
	}
	before := c.was.missingServices(p.Old)
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if _, known := before[name]; known || p.Old.Assignment(name) != nil && p.Old.uses(name) { // the removal is reported
			continue
		}
		change := diff.Change{Kind: kindFile, Field: reasonUnknown, Effect: diff.NotComputed}
		change.Text = fmt.Sprintf("a new setting names the unknown cluster %q", name)
		change = c.located(change, place{}, missing[name])
		r := newResult(name, "", change.File, change)
		r.explained = true
		r.addReason(r.unknownClusterReason(name, change, change.Text).asAdvice("its name is right; Envoy may not start without it"))
		c.add(r)
	}
}
