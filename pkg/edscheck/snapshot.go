package edscheck

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/envoyproxy/go-control-plane/pkg/cache/types"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Snapshot is the part of go-control-plane's cache.ResourceSnapshot that edscheck reads. *cache.Snapshot implements it.
type Snapshot interface {
	GetResources(typeURL string) map[string]types.Resource
}

// ValidateSnapshot validates the listeners, routes, clusters and assignments of a snapshot. A reference to a resource that the
// snapshot lacks is a finding, but no error of Report.Err, because the client accepts it. For gRPC, only what the API listeners
// reach is validated, if there are any. If the snapshot has clusters, an assignment that none of them asks for gets a warning.
func ValidateSnapshot(s Snapshot, o Options) *Report {
	if err := errors.Join(checkSnapshot(s), o.check()); err != nil {
		return &Report{err: err}
	}
	f, options := o.load(s), o.validation()
	options.Deployments = plan.Alone(f)
	report := validate.RunFile(f, options)
	for _, finding := range validate.Run(unusedAssignments(s), o.validation()).Findings {
		finding.ResourceIndex = slices.IndexFunc(report.Resources, func(r validate.Resource) bool {
			return r.Name == finding.Resource && r.Kind == "" && r.Cluster == nil
		})
		report.Findings = append(report.Findings, finding)
	}
	validate.Sort(report.Findings)
	return &Report{Report: report, client: o.Client}
}

// unusedAssignments returns an entry with a problem for each assignment that no cluster asks for, whichever of them a client reaches.
func unusedAssignments(s Snapshot) (entries []*eds.Resource) {
	set := &served.Set{Clusters: sorted(s, served.Clusters)}
	if len(set.Clusters) == 0 {
		return nil
	}

	isRequested := grouping.Set(set.AssignmentNames(), func(name string) string { return name })
	for _, name := range served.Names(sorted(s, served.Assignments)) {
		if isRequested[name] {
			continue
		}
		entry := eds.AbsentResource("", diag.Problem{
			Rule: "assignment-unused", Path: diag.Path{}.Field("cluster_name"),
			Message: fmt.Sprintf("no cluster in the snapshot asks for %q; a snapshot cache in ADS mode then sends no assignment at all", name),
			Hint:    "remove the assignment from the snapshot, or add its cluster",
		})
		entry.Name = name
		entries = append(entries, entry)
	}
	return entries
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
