package edscheck

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Snapshot is the part of go-control-plane's cache.ResourceSnapshot that edscheck reads. *cache.Snapshot implements it.
type Snapshot interface {
	GetResources(typeURL string) map[string]types.Resource
}

// ValidateSnapshot validates the clusters and assignments of a snapshot, each assignment with the clusters that ask for it.
func ValidateSnapshot(s Snapshot, o Options) *Report {
	if err := errors.Join(checkSnapshot(s), o.check()); err != nil {
		return &Report{err: err}
	}
	return o.validate(snapshotResources(s, o.loader())...)
}

// SimulateSnapshot simulates every cluster of a snapshot in the order of their names, followed by the assignments that no
// cluster asks for. It returns the results that it could compute, and joins the errors of the rest. A what-if that selects
// nothing in one cluster is listed in that result's Missed field.
func SimulateSnapshot(s Snapshot, o Options) ([]*simulate.Result, error) {
	if err := errors.Join(checkSnapshot(s), o.check()); err != nil {
		return nil, err
	}
	whatIf := *cmp.Or(o.WhatIf, &simulate.Options{})
	whatIf.Optional = true
	var results []*simulate.Result
	var errs []error
	resources, clusters := snapshotResources(s, o.loader()), snapshotClusters{}
	for _, r := range resources {
		if r.Cluster != nil {
			clusters[r.Cluster.Message.GetName()] = r
		}
	}
	whatIf.Clusters = clusters
	for _, r := range resources {
		if result, err := o.simulate(r, &whatIf); err != nil {
			errs = append(errs, err)
		} else {
			results = append(results, result)
		}
	}
	return results, errors.Join(errs...)
}

// checkSnapshot also refuses a nil *cache.Snapshot, which would otherwise pass as an empty one.
func checkSnapshot(s Snapshot) error {
	if v := reflect.ValueOf(s); s == nil || v.Kind() == reflect.Pointer && v.IsNil() {
		return errors.New("the snapshot is nil")
	}
	return nil
}

// snapshotClusters finds the members of aggregate clusters.
type snapshotClusters map[string]*eds.Resource

func (s snapshotClusters) Assignment(cluster string) *eds.Resource { return s[cluster] }

// Complete is false because the proxy's bootstrap may have more clusters.
func (snapshotClusters) Complete() bool { return false }

func snapshotResources(s Snapshot, loader *eds.Loader) (resources []*eds.Resource) {
	clusters, assignments := s.GetResources(eds.ClusterURL(eds.V3)), s.GetResources(eds.AssignmentURL(eds.V3))
	unused := maps.Clone(assignments)
	// A message of the wrong type becomes nil here, and is then rejected as an empty resource.
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		cluster, _ := clusters[name].(*clusterv3.Cluster)
		var cla *endpointv3.ClusterLoadAssignment
		if eds.ClusterType(cluster) == eds.TypeEDS {
			service := cmp.Or(cluster.GetEdsClusterConfig().GetServiceName(), name)
			cla, _ = assignments[service].(*endpointv3.ClusterLoadAssignment)
			delete(unused, service)
		}
		resources = append(resources, loader.FromProto(cla, cluster))
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		cla, _ := unused[name].(*endpointv3.ClusterLoadAssignment)
		resources = append(resources, loader.FromProto(cla, nil))
	}
	return resources
}
