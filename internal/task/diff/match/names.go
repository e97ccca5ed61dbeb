package match

import (
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// CheckName fails if a name is given, and there is nothing to compare for it.
func CheckName(before, after side.Side, name string) error {
	if name == "" {
		return nil
	}

	was, now := selectedAssignments(before, after, name), selectedAssignments(after, before, name)
	if clusters := namedClusters(before, name); len(was) == 0 && slices.ContainsFunc(clusters, isDumpedWithoutEndpoints) {
		err := fmt.Errorf("--name: %s does not show the endpoints of %q, so they cannot be compared", clusters[0].File, name)
		return hint.With(err, "save /config_dump?include_eds")
	}
	if len(was)+len(now)+len(namedClusters(before, name))+len(namedClusters(after, name)) > 0 {
		return nil
	}
	return suggest.NoSuchName(name, workspace.NamesOf(workspace.ResourcesOf(slices.Concat(before.Files, after.Files))...))
}

// IsNamed reports whether the user asks about a cluster, or about a member of it.
func (c *Comparison) IsNamed(cluster string) bool { return c.named == nil || c.named[cluster] }

// clustersBehind returns the clusters that a name selects on any side, and the aggregate clusters over them.
func clustersBehind(name string, sides ...side.Side) map[string]bool {
	if name == "" {
		return nil
	}

	clusters := map[string]bool{name: true}
	for _, s := range sides {
		for _, r := range namedClusters(s, name) {
			clusters[r.ClusterName()] = true
		}
	}

	for _, member := range slices.Collect(maps.Keys(clusters)) {
		for _, s := range sides {
			for _, d := range s.Deployments {
				for _, aggregate := range d.AggregatesOver(member) {
					clusters[aggregate.Message.GetName()] = true
				}
			}
		}
	}
	return clusters
}

// ShowsNamedClusters reports whether a named cluster that only one side has was added or removed. A name also serves to compare
// a whole configuration with mere EDS files.
func (c *Comparison) ShowsNamedClusters() bool { return c.bothShowClusters }

func isDumpedWithoutEndpoints(r *eds.Resource) bool {
	return slices.ContainsFunc(r.ProxyState(), func(p diag.Problem) bool { return p.Rule == admindump.DumpWithoutEndpoints })
}

// selectedAssignments narrows a side to the names in the other's address, if it has any of them, and then to name, if that is set.
func selectedAssignments(side, other side.Side, name string) []workspace.Assignment {
	selected := side.Assignments
	if names := other.Live.Names; len(names) > 0 {
		if named := keepNamed(selected, side, other, names...); len(named) > 0 {
			selected = named
		}
	}
	if name == "" {
		return selected
	}
	return keepNamed(selected, side, other, name)
}

// keepNamed returns those of a side's assignments that the names select.
func keepNamed(all []workspace.Assignment, side, other side.Side, names ...string) []workspace.Assignment {
	files, counterparts := side.Files, namedClusters(other, names...)
	lacksClusters := len(counterparts) > 0 && len(namedClusters(side, names...)) == 0
	switch copies := copiesAskedFor(all, other, names); {
	case lacksClusters && len(copies) > 0:
		return copies
	case hasOnlyAssignments(side), side.HasLateClusters:
		files = other.Files
	case lacksClusters && hasAllClusters(side, other):
		// The clusters are gone or have another service_name. An assignment that stays behind must not hide that.
		clusters := grouping.Set(counterparts, (*eds.Resource).ClusterName)
		return slices.DeleteFunc(slices.Clone(all), func(a workspace.Assignment) bool { return a.Cluster == nil || !clusters[a.ClusterName()] })
	}

	filter := workspace.FilterByName(names, files)
	return slices.DeleteFunc(slices.Clone(all), func(a workspace.Assignment) bool { return !filter.Selects(a.Resource) })
}

// copiesAskedFor returns the assignments that the other side's named clusters ask for, if they have only the clusters of
// neighbours or of --cluster. Those were not named, and are left out.
func copiesAskedFor(all []workspace.Assignment, other side.Side, names []string) []workspace.Assignment {
	isCopy := func(a workspace.Assignment) bool { return a.Cluster != nil && !a.HasOwnCluster() }
	filter := workspace.FilterByName(names, other.Files)

	var copies []workspace.Assignment
	for _, a := range all {
		if lone := a.WithoutCluster(); isCopy(a) && filter.Selects(lone.Resource) {
			copies = append(copies, lone)
		}
	}
	return copies
}

// namedClusters returns the resources whose clusters have one of the names, or ask for one.
func namedClusters(s side.Side, names ...string) []*eds.Resource {
	filter := workspace.FilterByName(names, nil)
	return slices.DeleteFunc(workspace.ResourcesOf(s.Files), func(r *eds.Resource) bool { return !workspace.ShowsCluster(r) || !filter.IsNamed(r) })
}

// hasAllClusters reports whether a cluster that only the other side has does not exist on s.
func hasAllClusters(s side.Side, other side.Side) bool {
	if s.Whole && other.Whole {
		return true
	}
	return slices.ContainsFunc(s.Deployments, func(d *deployment.Deployment) bool { return d.Bootstrap != nil && d.Complete() })
}

// hasOnlyAssignments reports whether a side says nothing about clusters, listeners or routes.
func hasOnlyAssignments(s side.Side) bool {
	isAboutClusters := func(r *eds.Resource) bool { return workspace.ShowsCluster(r) || r.Shape == eds.ShapeCDS }
	return !slices.ContainsFunc(s.Files, func(f *workspace.File) bool {
		return f.AllClusters || len(f.Configs) > 0 || slices.ContainsFunc(f.Resources, isAboutClusters)
	})
}
