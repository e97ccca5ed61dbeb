package monitor

import (
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// cluster is what the client holds of one cluster from CDS. Each change makes a new one, as it does in Envoy.
type cluster struct {
	message   *clusterv3.Cluster // the accepted version
	service   string             // the assignment that it asks for, unless that is watched only for other clusters
	hasHosts  bool               // those of the last accepted version of that assignment
	isWarming bool               // it waits for its first answer, while the version that it replaces serves the requests
	isChanged bool               // it replaces another version
}

// answer is what becomes of a cluster's request for its assignment.
type answer int

const (
	accepted        answer = iota
	perhapsAccepted        // Envoy may have stopped at an error in another assignment
	rejected
	absent   // the server says that it does not exist
	timedOut // nothing has come
	reused   // nothing has come, and Envoy takes the assignment from its cache
)

// after returns the cluster after a response or a timeout. It starts without hosts, so it has none to keep at its first answer.
func (c cluster) after(a answer) cluster {
	switch {
	case a == accepted:
		c.hasHosts = true
	case c.isWarming && a != perhapsAccepted:
		c.hasHosts = a == reused
	}
	c.isWarming = false
	return c
}

func (c cluster) usesADS() bool {
	return envoyapi.UsesADS(c.message)
}

// clusterSet holds the clusters that the client has from CDS.
type clusterSet struct {
	byName map[string]*cluster   // nil until a response has been applied
	users  map[string][]*cluster // by assignment, in the order of their names
	inline map[string]bool       // the clusters that have their hosts, even rejected ones
}

// after returns the set after a CDS response. A cluster that is unchanged, or whose index isRejected, keeps its identity.
func (s clusterSet) after(ev *xds.Event, static []string, named source.NamedClusters, isRejected func(index int) bool) clusterSet {
	next := clusterSet{byName: map[string]*cluster{}, users: map[string][]*cluster{}, inline: map[string]bool{}}
	if ev.IsDelta() {
		maps.Copy(next.byName, s.byName)
		maps.Copy(next.inline, s.inline)
	}

	for i, c := range slices.Backward(ev.Clusters) { // the first of a name counts
		if slices.Contains(static, c.Name) {
			continue
		}
		if named.Excludes(c.Message) {
			c.Service = ""
		}
		message := c.Message
		if old := s.byName[c.Name]; !isRejected(i) {
			next.byName[c.Name] = successor(old, c)
		} else if old != nil {
			next.byName[c.Name], message = old, old.message
		}
		next.inline[c.Name] = subscription.HasInlineHosts(message)
	}
	for _, name := range ev.Removed {
		delete(next.byName, name)
		delete(next.inline, name)
	}

	maps.DeleteFunc(next.inline, func(_ string, isInline bool) bool { return !isInline })
	for _, name := range slices.Sorted(maps.Keys(next.byName)) {
		if c := next.byName[name]; c.service != "" {
			next.users[c.service] = append(next.users[c.service], c)
		}
	}
	return next
}

// successor returns what an accepted cluster makes of the old one, which may be nil.
func successor(old *cluster, c xds.Cluster) *cluster {
	next := &cluster{message: c.Message, service: c.Service, isWarming: c.IsEDS()}
	if old == nil {
		return next
	}
	if envoyapi.SameContent(old.message, c.Message) {
		return old
	}

	next.isChanged = true
	next.hasHosts = old.hasHosts && old.service == c.Service
	return next
}

// services returns the names of the assignments, sorted.
func (s clusterSet) services() []string { return slices.Sorted(maps.Keys(s.users)) }

func (s clusterSet) uses(service string) bool { return len(s.users[service]) > 0 }

// serviceOf returns the assignment that a cluster asks for, or "".
func (s clusterSet) serviceOf(name string) string {
	if c := s.byName[name]; c != nil {
		return c.service
	}
	return ""
}
