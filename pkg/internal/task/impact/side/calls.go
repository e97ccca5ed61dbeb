package side

import (
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/model/clusterref"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
)

// calls are the requests of a proxy that no route's destination shows, such as those of filters, mirrors and tracers.
type calls struct {
	toAnyCluster bool
	clusters     []string
	// toUnreadCluster is set if a route or a call names a cluster that may be defined outside the input.
	toUnreadCluster bool
	// byUnfinishedRoutes is set if the routes may not be the ones that Envoy gets.
	byUnfinishedRoutes bool
}

func findCalls(s *Index, p *Proxy) (found calls) {
	messages := p.settings()
	for _, l := range p.Listeners() { // a UDP listener has no filter chain
		messages[l.Message] = true
	}
	for _, r := range p.Clusters {
		messages[r.Cluster.Message] = true
	}

	files := map[string]bool{}
	for m := range messages {
		WalkSettings(m, found.add)
		files[s.Places[m].File] = true
	}

	isDefined := func(name string) bool { return p.Assignment(name) != nil }
	names := slices.AppendSeq(slices.Clone(found.clusters), maps.Keys(p.routed()))
	undefined := slices.DeleteFunc(names, isDefined)
	found.toUnreadCluster = slices.ContainsFunc(undefined, func(name string) bool { return !p.Lacks(name) })

	found.byUnfinishedRoutes = s.hasUnfinishedRoutes(p)

	undefinedText := strings.Join(undefined, " ")
	for file := range files {
		found.toAnyCluster = found.toAnyCluster || s.HasVariable(file, undefinedText)
	}
	return found
}

func (c *calls) add(message proto.Message) {
	switch m := message.(type) {
	case *routev3.RouteAction, *tcpv3.TcpProxy:
		return
	case *routev3.RouteAction_RequestMirrorPolicy:
		c.toAnyCluster = c.toAnyCluster || m.GetClusterHeader() != ""
	case *corev3.ExtensionConfigSource: // the filter's settings are not in the input
		c.toAnyCluster = true
	case envoyapi.TypedStruct:
		if content := envoyapi.FromTypedStruct(message); content != nil {
			WalkSettings(content, c.add)
		}
	case fieldclass.Extension:
		c.toAnyCluster = c.toAnyCluster || fieldclass.MayCallAnyCluster(m)
	}
	for _, ref := range clusterref.At(envoyapi.Visit{Message: message}) {
		c.clusters = append(c.clusters, ref.Cluster)
	}
}

// MayCall reports whether anything but a route's destination may use a cluster, or an aggregate cluster that it is a member of.
func (p *Proxy) MayCall(cluster string) bool {
	reaches := func(name string) bool { return name == cluster || slices.Contains(p.MembersOf(name), cluster) }
	return p.calls().toAnyCluster || slices.ContainsFunc(p.calls().clusters, reaches)
}

// MembersOf returns the members of an aggregate cluster, and nil for any other.
func (p *Proxy) MembersOf(cluster string) []string {
	return eds.AggregateMembers(ClusterOf(p.Assignment(cluster)))
}
