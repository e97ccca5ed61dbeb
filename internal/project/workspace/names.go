package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

// NameFilter is what the user's names stand for in some files. Without names, it selects everything.
type NameFilter struct {
	names []string
	asked map[string]bool // the assignments that the named clusters ask for
}

// FilterByName looks up the named clusters in the files.
func FilterByName(names []string, files []*File) NameFilter {
	filter := NameFilter{names: names, asked: map[string]bool{}}
	if len(names) == 0 {
		return filter
	}

	for _, r := range ResourcesOf(files) {
		if service := askedAssignment(r); service != "" && filter.IsNamed(r) {
			filter.asked[service] = true
		}
	}
	return filter
}

// IsNamed reports whether a resource has one of the names, or its cluster asks for one.
func (f NameFilter) IsNamed(r *eds.Resource) bool {
	return slices.ContainsFunc(f.names, r.HasName) || slices.Contains(f.names, askedAssignment(r))
}

// Selects reports whether a resource is named, or is an unlinked assignment that a named cluster asks for.
func (f NameFilter) Selects(r *eds.Resource) bool {
	if len(f.names) == 0 || f.IsNamed(r) {
		return true
	}
	return !ShowsCluster(r) && f.asked[r.Name]
}

// ShowsCluster reports whether the input says which cluster a resource belongs to.
func ShowsCluster(r *eds.Resource) bool { return r.Cluster != nil || r.Shape.ListsHosts() }

// askedAssignment returns the name that a resource's cluster requests through EDS, or "".
func askedAssignment(r *eds.Resource) string {
	switch {
	case !ShowsCluster(r):
		return ""
	case r.Cluster == nil, r.Cluster.FromFlag: // a cluster from --cluster may be attached to assignments that it does not ask for
		return r.Name
	}
	e, _ := subscription.OfCluster(r.Cluster.Message)
	return e.Name
}

// ResourcesOf returns the assignments and clusters of the files.
func ResourcesOf(files []*File) (resources []*eds.Resource) {
	for _, f := range files {
		resources = append(resources, f.Resources...)
	}
	return resources
}

// NamesOf returns the names that select the resources, with repetitions.
func NamesOf(resources ...*eds.Resource) (names []string) {
	for _, r := range resources {
		names = append(names, r.Name)
		if cluster := r.ClusterName(); r.HasName(cluster) {
			names = append(names, cluster)
		}
	}
	return names
}
