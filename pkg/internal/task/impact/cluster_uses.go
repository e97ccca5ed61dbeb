package impact

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
)

// uses reports whether a route of a proxy leads to a cluster, or another of its settings refers to it.
func (p *proxy) uses(cluster string) bool {
	if usage := p.Usage(cluster); usage.HTTP || usage.TCP {
		return true
	}
	if !p.texts()[cluster] {
		return false
	}
	found := false
	for _, m := range p.settings() {
		walkSettings(m, func(inner proto.Message) { found = found || slices.Contains(clustersNamedIn(inner), cluster) })
	}
	return found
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

// clustersNamedIn returns the clusters that a message names in fields for that purpose, as a gRPC service or a mirror does.
func clustersNamedIn(m proto.Message) (names []string) {
	if _, isNode := m.(*corev3.Node); isNode {
		return nil
	}
	for f, v := range m.ProtoReflect().Range {
		name, isText := v.Interface().(string)
		if isText && strings.HasSuffix(strings.TrimSuffix(string(f.Name()), "_name"), "cluster") {
			names = append(names, name)
		}
	}
	return names
}

// lacks reports whether it is certain that a proxy, which may be nil, has no cluster of some name.
func (p *proxy) lacks(cluster string) bool {
	return p != nil && p.Complete() && p.Assignment(cluster) == nil &&
		!slices.ContainsFunc(p.clusters, func(r *eds.Resource) bool { return clusterOf(r).GetName() == cluster })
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
			for _, name := range clustersNamedIn(v.Message) {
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
