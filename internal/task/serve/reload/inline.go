package reload

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

// servable returns the resources of a file that may be served. Envoy ignores the load_assignment of an EDS cluster, but it is
// served like that of any other cluster if no other assignment is meant for the cluster.
func servable(f *eds.File) []*eds.Resource {
	resources := f.Used()
	for _, inline := range f.Resources {
		if !inline.Superseded {
			continue
		}
		asked, _ := subscription.OfCluster(inline.Cluster.Message)
		isAlone := func(r *eds.Resource) bool { return r.Cluster == inline.Cluster && r.Kind() == eds.KindCluster }
		if i := slices.IndexFunc(resources, isAlone); i >= 0 && asked.File() == "" {
			resources[i] = inline
		}
	}
	return resources
}
