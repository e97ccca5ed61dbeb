package source

import (
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/eds"
)

// InlineAssignments returns the hosts that a CDS response has inside its clusters, each under the name of its cluster.
// isWanted selects the clusters.
func InlineAssignments(ev *xds.Event, envoyVersion int, isWanted func(cluster string) bool) []xds.Resource {
	isInline := map[string]bool{}
	for _, c := range ev.Clusters {
		isInline[c.Name] = subscription.HasInlineHosts(c.Message) && isWanted(c.Name)
	}
	var clusters []served.Resource
	for _, item := range ev.Resources {
		if item.Any != nil && isInline[item.Name] && !item.Passed {
			clusters = append(clusters, decode(served.Clusters, item, ev))
		}
	}
	return inlineAssignments(clusters, envoyVersion)
}

func inlineAssignments(clusters []served.Resource, envoyVersion int) (assignments []xds.Resource) {
	set := &served.Set{}
	versions := map[string]string{}
	for _, r := range clusters {
		if c, _ := r.Message.(*clusterv3.Cluster); subscription.HasInlineHosts(c) {
			set.Clusters = append(set.Clusters, r)
			versions[r.Name] = r.Version
		}
	}
	for _, r := range set.File(eds.NewLoader(eds.Options{EnvoyVersion: envoyVersion}), "", nil, nil).Resources {
		if r.Kind() != eds.KindAssignment {
			continue
		}
		r.Name = r.Cluster.Message.GetName()
		a := heldResource(versions[r.Name], r)
		a.Any.TypeUrl = xds.AssignmentURL(xds.Version(r.APIVersion))
		a.Inline = true
		assignments = append(assignments, a)
	}
	return assignments
}

// AddInline adds the hosts inside the served clusters to the assignments.
func (f *Fetched) AddInline() {
	if f.Served == nil {
		return
	}
	f.addInline(f.Served.Clusters)
	if len(f.Inline) > 0 {
		slices.SortStableFunc(f.Assignments, func(a, b Held) int { return strings.Compare(a.Name, b.Name) })
	}
}

func (f *Fetched) addInline(clusters []served.Resource) {
	f.Inline = inlineAssignments(clusters, f.Loading.EnvoyVersion)
	for _, a := range f.Inline {
		f.Assignments = append(f.Assignments, Held{Resource: a})
	}
}

func (f *Fetched) isInline(name string) bool {
	return slices.ContainsFunc(f.Inline, func(a xds.Resource) bool { return a.Name == name })
}
