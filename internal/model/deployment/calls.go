package deployment

import (
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// calls are the requests of a proxy that no route's destination shows, such as those of filters, mirrors and tracers.
type calls struct {
	toAnyCluster bool
	clusters     map[string]bool // with the members of those that are aggregates
}

// MayCall reports whether anything but a route's destination may use a cluster, or an aggregate cluster that it is a member of.
func (d *Deployment) MayCall(cluster string) bool {
	return d.calls().toAnyCluster || d.calls().clusters[cluster]
}

// Calls is MayCall for the settings that name a cluster, such as a mirror or a filter's service.
func (d *Deployment) Calls(cluster string) bool { return d.calls().clusters[cluster] }

func (d *Deployment) calls() calls {
	d.routing.findCalls.Do(func() { d.routing.calls = d.findCalls() })
	return d.routing.calls
}

func (d *Deployment) findCalls() calls {
	found := calls{clusters: map[string]bool{}}
	for m := range d.settings() {
		envoyapi.Walk(m, nil, found.add)
	}

	for _, name := range slices.Collect(maps.Keys(found.clusters)) {
		r := d.Assignment(name)
		switch {
		case r == nil && (!d.Lacks(name) || eds.HasPlaceholder(name)): // it may be an aggregate, or stand for another name
			found.toAnyCluster = true
		case r.IsAggregate():
			for _, member := range policy.AggregateMembers(r.Cluster.Message) {
				found.clusters[member] = true
			}
		}
	}
	return found
}

// settings returns the bootstrap, listeners, route configurations and clusters.
func (d *Deployment) settings() map[proto.Message]bool {
	messages := map[proto.Message]bool{}
	if d.Bootstrap != nil && d.Bootstrap.Message != nil {
		messages[d.Bootstrap.Message] = true
	}
	for _, l := range d.listeners { // a UDP listener has no filter chain
		messages[l.Message] = true
	}
	for _, c := range d.Chains() {
		for _, part := range c.Parts {
			messages[part.Message] = true
		}
	}
	for _, r := range d.knownClusters() {
		messages[r.Cluster.Message] = true
	}
	return messages
}

func (d *Deployment) knownClusters() []*eds.Resource {
	all := slices.Collect(maps.Values(d.clusters))
	return slices.DeleteFunc(all, func(r *eds.Resource) bool { return r == nil || r.Cluster == nil })
}

func (c *calls) add(v envoyapi.Visit) (descend bool) {
	switch m := v.Message.(type) {
	case *endpointv3.ClusterLoadAssignment:
		return false
	case *routev3.RouteAction, *tcpv3.TcpProxy:
		return true
	case *routev3.RouteAction_RequestMirrorPolicy:
		c.toAnyCluster = c.toAnyCluster || m.GetClusterHeader() != ""
	case *corev3.ExtensionConfigSource: // the filter's settings are not in the input
		c.toAnyCluster = true
	case envoyapi.TypedStruct:
		if content := envoyapi.FromTypedStruct(v.Message); content != nil {
			envoyapi.Walk(content, nil, c.add)
		}
	case fieldclass.Extension:
		c.toAnyCluster = c.toAnyCluster || fieldclass.MayCallAnyCluster(m)
	}

	for _, ref := range clusterref.At(envoyapi.Visit{Message: v.Message}) {
		c.clusters[ref.Cluster] = true
	}
	return true
}
