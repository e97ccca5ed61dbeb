package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

// NamedClusters has the EDS clusters whose names the user has given in place of those of their assignments. The zero value has none.
type NamedClusters struct {
	given    []string // all the user's names
	clusters map[string]*clusterv3.Cluster
}

// Given returns the user's names, for which the requested ones stand.
func (n NamedClusters) Given(requested []string) []string {
	if len(n.clusters) == 0 {
		return requested
	}
	return n.given
}

// AssignmentOf returns the name that is requested in place of a cluster's, or "".
func (n NamedClusters) AssignmentOf(cluster string) string {
	e, _ := subscription.OfCluster(n.clusters[cluster])
	return e.Name
}

// Excludes reports whether a cluster's assignment is requested only for the sake of other clusters.
func (n NamedClusters) Excludes(c *clusterv3.Cluster) bool {
	return !slices.Contains(n.given, c.GetName()) && n.requester(envoyapi.EDSName(c)) != nil
}

// requester returns the first named cluster that asks for an assignment. It returns nil if the assignment is named itself.
func (n NamedClusters) requester(assignment string) *clusterv3.Cluster {
	if slices.Contains(n.given, assignment) && n.clusters[assignment] == nil {
		return nil
	}
	for _, name := range n.given {
		if n.AssignmentOf(name) == assignment {
			return n.clusters[name]
		}
	}
	return nil
}

// SelectClusters replaces the names of clusters with those of their assignments, because a server knows only the latter.
func (s *Server) SelectClusters(clusters []*clusterv3.Cluster) {
	n := NamedClusters{given: s.Named.Given(s.Names), clusters: map[string]*clusterv3.Cluster{}}
	maps.Copy(n.clusters, s.Named.clusters)
	for _, c := range clusters {
		n.clusters[c.GetName()] = c
	}

	s.Named = n
	s.Names = grouping.Distinct(grouping.Map(n.given, func(name string) string { return cmp.Or(n.AssignmentOf(name), name) }))
}

// DescribeService names the assignment of a named cluster.
func DescribeService(c *clusterv3.Cluster) string {
	return fmt.Sprintf("%q, the service_name of cluster %q", envoyapi.EDSName(c), c.GetName())
}

// Attach gives the assignments of a response the proxy's context and, if several clusters share one, the cluster that was named.
func (s *Server) Attach(ev *xds.Event) {
	s.Proxy.Attach(ev)
	for _, item := range ev.Resources {
		r, c := item.Assignment, s.Named.requester(item.Name)
		if r == nil || c == nil {
			continue
		}
		if r.Cluster != nil && !s.Named.Excludes(r.Cluster.Message) {
			continue
		}

		r.Cluster, r.Origin = &eds.Cluster{Message: c}, eds.OriginCDS
		if s.Proxy.Subscriptions.IsStatic(c.GetName()) {
			r.Origin = eds.OriginBootstrap
		}
	}
}
