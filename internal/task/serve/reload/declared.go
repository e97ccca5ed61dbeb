package reload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/eds"
)

// declare records the EDS cluster of a resource, if it has one, under the name of the assignment that it is served with.
func (r *round) declare(res *eds.Resource) {
	if !declaresCluster(res) {
		return
	}
	asked, _ := subscription.OfCluster(res.Cluster.Message)
	name := cmp.Or(res.Assignment.GetClusterName(), asked.Name)
	r.declared[name] = append(r.declared[name], res.Cluster)
	r.needsCDS[name] = r.needsCDS[name] || !isKnownToProxy(res)
}

func declaresCluster(res *eds.Resource) bool {
	c := res.Cluster
	if c == nil || c.Unreadable {
		return false
	}
	return c.Message.GetName() != "" && policy.ClusterType(c.Message) == policy.TypeEDS
}

// clustersWithoutAssignment returns the clusters that a file declares, but for which settle has found no assignment. Clients
// that have one keep it, because a proxy that loses a cluster loses its hosts too.
func (r *round) clustersWithoutAssignment() map[string]servedAssignment {
	clusters := map[string]servedAssignment{}
	for _, name := range slices.Concat(slices.Collect(maps.Keys(r.declared)), slices.Collect(maps.Keys(r.source.good))) {
		if _, isServed := r.next[name]; isServed {
			continue
		}
		if c, file := r.declaredCluster(name); c != nil {
			clusters[name] = servedAssignment{Assignment: server.Assignment{Cluster: c}, clusterFile: file, stamps: r.stampsOf(file)}
		}
	}
	return clusters
}

// declaredCluster returns the cluster that asks for an assignment, or nil. While its file is broken or it is invalid, the last
// good version stays.
func (r *round) declaredCluster(name string) (_ *clusterv3.Cluster, file string) {
	old, candidates := r.source.good[name], r.declared[name]
	if r.broken[old.clusterFile] {
		return old.Cluster, old.clusterFile
	}
	if len(candidates) == 0 {
		return nil, ""
	}
	c := cmp.Or(chooseCluster(candidates, old.clusterFile), candidates[0])
	reason := r.source.refusedCluster(name, c.Message)
	if reason == "" || r.source.config.Force {
		return c.Message, c.File
	}
	if _, isReported := r.kept[name]; !isReported {
		r.kept[inFile(name, c.File)] = keptBack{what: subject{name, c.File}, reason: reason, serving: old.Cluster != nil}
	}
	return old.Cluster, old.clusterFile
}

// refusedCluster is refused for a cluster that asks for the named assignment.
func (s *Source) refusedCluster(name string, c *clusterv3.Cluster) string {
	empty := &endpointv3.ClusterLoadAssignment{ClusterName: name}
	res := &eds.Resource{Name: name, APIVersion: envoyapi.V3, Assignment: empty, Original: empty}
	return s.refused(served(res, server.Assignment{Message: empty, Cluster: c}))
}

// placeClusters serves those of the clusters without an assignment whose names are still free.
func (r *round) placeClusters(clusters map[string]servedAssignment) {
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		a := clusters[name]
		_, isHeld := r.next[name]
		_, isTaken := r.clusters[a.ClusterName()]
		if !isHeld && !isTaken {
			r.next[name] = a
			r.clusters[a.ClusterName()] = inFile(name, a.clusterFile)
		}
	}
}

// reportClusters adds the clusters that are served without an assignment to what is kept back, and returns them. It also
// reports those that are declared, but not used.
func (r *round) reportClusters(next map[string]servedAssignment) map[string]*clusterv3.Cluster {
	clusters := map[string]*clusterv3.Cluster{}
	for name, a := range next {
		r.reportSharers(name, a)
		if a.Message != nil {
			if unused := r.declared[name]; a.Cluster == nil && len(unused) > 0 {
				r.keep(unused[0].File, fmt.Sprintf("cluster %q could not be paired with %s, so a default cluster is served", unused[0].Message.GetName(), a.file))
			}
			continue
		}
		clusters[name] = a.Cluster
		label := inFile(name, a.clusterFile)
		reason := fmt.Sprintf("no assignment was found for cluster %q; running proxies keep their last hosts", a.ClusterName())
		r.kept[label] = cmp.Or(r.kept[label], keptBack{what: subject{name, a.clusterFile}, reason: reason})
	}
	return clusters
}

// assignmentNames returns the sorted names of the assignments, which leaves out the clusters that lack theirs.
func assignmentNames(all map[string]servedAssignment) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool { return all[name].Message == nil })
}
