package edscheck

import (
	"cmp"
	"errors"
	"reflect"

	"github.com/envoyproxy/go-control-plane/pkg/cache/types"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Snapshot is the part of go-control-plane's cache.ResourceSnapshot that edscheck reads. *cache.Snapshot implements it.
type Snapshot interface {
	GetResources(typeURL string) map[string]types.Resource
}

// ValidateSnapshot validates the listeners, routes, clusters and assignments of a snapshot. A reference to a resource that the
// snapshot lacks is a finding, but no error of Report.Err, because the client accepts it. For gRPC, only what the API listeners
// reach is validated, if there are any.
func ValidateSnapshot(s Snapshot, o Options) *Report {
	if err := errors.Join(checkSnapshot(s), o.check()); err != nil {
		return &Report{err: err}
	}
	f, options := o.load(s), o.validation()
	options.Deployments = deployment.Link(f)
	return &Report{Report: validate.RunFile(f, options), client: o.Client}
}

// SimulateSnapshot simulates every cluster of a snapshot in the order of their names, followed by the assignments that no
// cluster asks for. It returns the results that it could compute, and joins the errors of the rest. A what-if that selects
// nothing in one cluster is listed in that result's Missed field. For gRPC, it selects clusters as ValidateSnapshot does.
func SimulateSnapshot(s Snapshot, o Options) ([]*simulate.Result, error) {
	if err := errors.Join(checkSnapshot(s), o.check()); err != nil {
		return nil, err
	}
	whatIf := *cmp.Or(o.WhatIf, &simulate.Options{})
	whatIf.Optional = true
	var results []*simulate.Result
	var errs []error
	f, validation := o.load(s), o.validation()
	validation.Responses = &validate.Responses{}
	validation.Responses.Add(f.Resources, validation)

	resources, clusters := f.Used(), snapshotClusters{}
	for _, r := range resources {
		if r.Cluster != nil {
			clusters[r.Cluster.Message.GetName()] = r
		}
	}
	whatIf.Clusters = clusters
	for _, r := range resources {
		if result, err := o.simulate(r, validation, &whatIf); err != nil {
			errs = append(errs, err)
		} else {
			results = append(results, result)
		}
	}
	return results, errors.Join(errs...)
}

// checkSnapshot also refuses a nil *cache.Snapshot, which would otherwise pass as an empty one.
func checkSnapshot(s Snapshot) error {
	v := reflect.ValueOf(s)
	isNilPointer := v.Kind() == reflect.Pointer && v.IsNil()
	if s == nil || isNilPointer {
		return errors.New("the snapshot is nil")
	}
	return nil
}

// snapshotClusters finds the members of aggregate clusters.
type snapshotClusters map[string]*eds.Resource

func (s snapshotClusters) Assignment(cluster string) *eds.Resource { return s[cluster] }

// Complete is false because the proxy's bootstrap may have more clusters.
func (snapshotClusters) Complete() bool { return false }
