package selector

import (
	"cmp"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterNamespace is the metadata namespace in which a group carries the names of its cluster and hosts.
const clusterNamespace = "edsctl.cluster"

// InCluster returns a view of an assignment in which cluster=NAME matches the given name instead of cluster_name. The
// name is stored in the groups, in place of their metadata, so that groups of several views can form one assignment.
// Endpoints are shared with the original.
func InCluster(cla *endpointv3.ClusterLoadAssignment, name string) *endpointv3.ClusterLoadAssignment {
	return labelled(cla, name, name, nil)
}

// View is like InCluster, but cluster=NAME also matches the name of the assignment, unless another cluster has that name.
// The hosts of a proxy also answer to their DNS names.
func View(r *eds.Resource, cluster string) *endpointv3.ClusterLoadAssignment {
	assignment := cmp.Or(r.Name, cluster)
	if assignment != cluster && hasCluster(r.Surroundings(), assignment) {
		assignment = cluster
	}
	return labelled(r.Assignment, cluster, assignment, dnsNames(r))
}

func hasCluster(b *eds.Bootstrap, name string) bool {
	if b == nil {
		return false
	}
	hasName := func(c *eds.Cluster) bool { return c.Message.GetName() == name }
	return slices.ContainsFunc(b.Clusters, hasName) || slices.ContainsFunc(b.CDSClusters, hasName)
}

func labelled(cla *endpointv3.ClusterLoadAssignment, cluster, assignment string, hosts map[string]*structpb.Value) *endpointv3.ClusterLoadAssignment {
	label := &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{
		clusterNamespace: {Fields: map[string]*structpb.Value{
			"name":       structpb.NewStringValue(cluster),
			"assignment": structpb.NewStringValue(assignment),
			"dns_names":  structpb.NewStructValue(&structpb.Struct{Fields: hosts}),
		}},
	}}
	view := &endpointv3.ClusterLoadAssignment{ClusterName: cla.GetClusterName(), Policy: cla.GetPolicy(), NamedEndpoints: cla.GetNamedEndpoints()}
	for _, g := range cla.GetEndpoints() {
		view.Endpoints = append(view.Endpoints, &endpointv3.LocalityLbEndpoints{
			Locality: g.GetLocality(), Priority: g.GetPriority(), LoadBalancingWeight: g.GetLoadBalancingWeight(),
			LbEndpoints: g.GetLbEndpoints(), Metadata: label,
		})
	}
	return view
}

func labelOf(group *endpointv3.LocalityLbEndpoints, key string) *structpb.Value {
	return group.GetMetadata().GetFilterMetadata()[clusterNamespace].GetFields()[key]
}

func clusterOf(group *endpointv3.LocalityLbEndpoints) string {
	return labelOf(group, "name").GetStringValue()
}

func assignmentOf(group *endpointv3.LocalityLbEndpoints) string {
	return labelOf(group, "assignment").GetStringValue()
}

func (s Selector) namesCluster() bool {
	isCluster := func(t term) bool { return t.key == "cluster" }
	return slices.ContainsFunc(s.terms, isCluster) || slices.ContainsFunc(s.list, isCluster)
}

// withClusterNames makes cluster=NAME match the cluster_name of an assignment that is not a view.
func withClusterNames(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	if groups := cla.GetEndpoints(); len(groups) > 0 && clusterOf(groups[0]) == "" {
		return InCluster(cla, cla.GetClusterName())
	}
	return cla
}

// preferClusters keeps the name of a cluster of a view from matching other clusters by their assignments.
func preferClusters(terms []term, view *endpointv3.ClusterLoadAssignment) []term {
	terms = slices.Clone(terms)
	for i, t := range terms {
		inCluster := func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool { return clusterOf(g) == t.value }
		if t.key == "cluster" && matchesAny(inCluster, view) {
			terms[i].match = inCluster
		}
	}
	return terms
}

// ForAssignments returns the selector with the names of clusters replaced by those of their assignments, for code that
// sees an assignment without its cluster.
func ForAssignments(s Selector, assignmentByCluster map[string]string) Selector {
	isRenamed := false
	rename := func(terms []term) []term {
		terms = slices.Clone(terms)
		for i, t := range terms {
			if name := assignmentByCluster[t.value]; t.key == "cluster" && name != "" {
				terms[i], _ = parsePair(t.key, name) // any name is valid
				terms[i].text = "cluster=" + name
				isRenamed = true
			}
		}
		return terms
	}

	s.terms, s.list = rename(s.terms), rename(s.list)
	if isRenamed {
		s.text = textOf(slices.Concat(s.list, s.terms))
	}
	return s
}

// RequiresCluster reports whether a selector has the term cluster=NAME outside its list.
func RequiresCluster(s Selector, name string) bool {
	return slices.ContainsFunc(s.terms, func(t term) bool { return t.key == "cluster" && t.value == name })
}
