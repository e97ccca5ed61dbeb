package drift

import (
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// addSubscriptions adds what the proxy's pages show to the list from its bootstrap. That includes the clusters that are not
// selected, because go-control-plane in ADS mode does not answer a request that leaves any out.
func (s *snapshot) addSubscriptions(l *subscription.List, server string) {
	l.SelectServer(server)
	l.LacksListeners = l.LacksListeners && len(s.listeners)+len(s.bootstrapListeners) == 0

	switch {
	case s.offer.lacksCDS:
		l.Clusters = subscription.Entry{}
	case s.isCopyOfInlineClusters(l):
		l.Clusters = subscription.Assume("")
	case l.Clusters.Assumed:
		l.Clusters = subscription.Entry{}
	}

	if l.Listeners.Assumed {
		l.Listeners = subscription.Entry{}
	} else if l.Asks(l.Listeners) && len(s.listeners) == 0 { // the proxy has already waited for them
		l.Listeners.Assumed = true
	}
	for _, held := range slices.Concat(s.bootstrapListeners, s.replacedListeners, slices.Collect(maps.Values(s.listeners))) {
		l.Routes = append(l.Routes, held.routes()...)
	}

	for _, c := range s.subscribers() {
		switch isFromCDS := !s.isStatic(c.name); {
		case isFromCDS && l.Asks(l.Clusters): // the server's version decides
		case c.definition == nil || c.kind == kindFileEDS:
			l.Assignments = append(l.Assignments, subscription.Assume(c.service))
		case isFromCDS:
			l.AddClusters(c.definition.Message)
		default:
			l.AddStatic(c.definition.Message)
		}
	}
}

// isCopyOfInlineClusters recognizes what fetch --with-clusters saves of a server without EDS. It names no source of clusters,
// although it can be compared by nothing else.
func (s *snapshot) isCopyOfInlineClusters(l *subscription.List) bool {
	for _, c := range s.clusters {
		isFromCDS := c.viaCDS && !l.IsStatic(c.name)
		isInline := c.kind == kindOther && c.definition != nil
		if !isFromCDS || !isInline {
			return false
		}
		if !proto.Equal(c.definition.Message, source.AsInConfigDump(c.definition.Message)) {
			return false
		}
	}
	return l.Clusters.Source == nil && len(s.clusters) > 0
}

// subscribers returns the clusters whose endpoints can be compared with a server's, and notes the others.
func (s *snapshot) subscribers() (out []*clusterConfig) {
	// A proxy that asks no server can only be compared by the assignments in its files.
	asksServer := s.cds.IsRemote() || slices.ContainsFunc(slices.Collect(maps.Values(s.clusters)), func(c *cluster) bool { return c.kind == kindEDS })
	for _, name := range slices.Sorted(maps.Keys(s.clusters)) {
		switch c := s.clusters[name]; {
		case c.kind == kindOther, c.kind != kindEDS && !s.selects(c.name, c.service):
		case c.kind == kindFileEDS && asksServer:
			s.note("not compared, because the endpoints come from a file", c.name)
		case subscription.IsXDSTP(c.service):
			s.note("not compared, because xdstp names are not supported", c.name)
		case c.isEDS() || c.viaCDS:
			out = append(out, &c.clusterConfig)
		default:
			s.note(assumedStatic, c.name)
		}
	}
	for _, c := range s.warming {
		if c.kind == kindEDS {
			out = append(out, c)
		}
	}
	return out
}

// services returns, by cluster, the assignments that the proxy requests from the server that was asked.
func (s *snapshot) services(l *subscription.List) map[string]string {
	services := map[string]string{}
	for _, c := range s.subscribers() {
		services[c.name] = c.service
	}
	for _, e := range l.Assignments {
		if name, server := e.Cluster.GetName(), l.OtherServer(e); server != "" && s.selects(name, e.Name) {
			delete(services, name)
			s.note(fmt.Sprintf("not compared, because the endpoints come from another server (%s), which edsctl did not ask", server), name)
		}
	}
	return services
}

// noteUnusedClusters says which of a server's clusters the proxy does not take.
func (s *snapshot) noteUnusedClusters(fetched *source.Fetched) {
	if why := fetched.Unread[served.Clusters]; why != "" {
		s.note("clusters were not compared: " + why)
	}
	for name := range fetched.Served.Shadowed {
		if s.selects(name, name) {
			s.note("Envoy uses the static cluster of this name and ignores the control plane's, which has other endpoints", name)
		}
	}
}
