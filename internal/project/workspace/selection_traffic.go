package workspace

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// selectForTraffic narrows inputs that were linked with neighbours to what is simulated or compared: their own listeners and routes,
// and each distinct use of their assignments. needsSubsets is Config.NeedsSubsets.
func selectForTraffic(files []*File, needsSubsets bool) {
	files = slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return f.selection == nil })
	if len(files) == 0 {
		return
	}

	// Of several versions that are paired with an assignment, the user means the one that they have named.
	named := grouping.Set(withFollowed(grouping.Where(files, func(f *File) bool { return f.Named })), func(name string) string { return name })
	files[0].Deployments.PreferRoutesIn(named)

	var contents []*eds.File
	for _, f := range files {
		if !f.Referenced {
			f.File = f.simulatedContent(named, needsSubsets)
			contents = append(contents, f.File)
		}
	}

	set := files[0].Deployments.Narrow(contents...)
	for _, f := range files {
		f.Deployments = set
	}
}

func (f *File) simulatedContent(named map[string]bool, needsSubsets bool) *eds.File {
	s := f.selection
	if s.replaced[f] && s.misshapen.has(f.Name) && !f.alone.Skipped { // its resources get a verdict that says why Envoy has none of them
		content := new(*f.alone)
		content.Resources = f.Deployments.Resources(content)
		s.misshapen.mark(content)
		for _, r := range content.Resources {
			s.resources[r] = r.Cluster != nil && r.Cluster.FromFlag
		}
		return content
	}

	content := new(*f.File)
	content.Resources = f.distinctUses(named, needsSubsets)
	content.Configs = f.distinctConfigs()
	return content
}

// definition identifies the text of a resource, which several clusters or bootstraps may load.
type definition struct {
	file, name string
	start      diag.Position
}

func definitionOf(r *eds.Resource) definition { return definition{r.File, r.Name, r.Start()} }

// distinctUses returns a file's resources without the uses by neighbours that repeat another or whose cluster is broken. That cluster's
// errors would be taken for the assignment's, so an assignment without another cluster gets none.
func (f *File) distinctUses(named map[string]bool, needsSubsets bool) (resources []*eds.Resource) {
	uses := map[definition][]*eds.Resource{}
	dropped := map[definition]bool{}
	for _, r := range f.Resources {
		key := definitionOf(r)
		isRepeated := slices.ContainsFunc(uses[key], func(other *eds.Resource) bool { return haveEqualClusters(r, other) && f.haveEqualSubsets(r, other) })
		isUseless := isRepeated || f.selection.broken[r.Cluster] || f.isForSibling(r) || f.hasNamedRival(r, named)
		if marks := f.subsetPlaceholders(r); len(marks) > 0 && !isUseless {
			isUseless = !f.Named // a named file may be simulated for one subset, or with --metadata-match
			f.notes.Add(openSubsetsNote(r, marks, f.Named))
		}
		if !isUseless && !f.Named && f.hasUnreadSubsets(r, needsSubsets) {
			isUseless = true
			f.notes.Add(diag.Notef(codeContext, "the routes to %s were not read, %s", r.ClusterName(), simulatedTogether))
		}
		if !isUseless && !f.Named && needsSubsets && f.leavesSubsetToFilter(r) {
			isUseless = true
			const format = "a filter may choose the subset of %s, %s; use --metadata-match KEY=VALUE to check one"
			f.notes.Add(diag.Notef(codeContext, format, r.ClusterName(), simulatedTogether))
		}

		if isUseless && f.hasContext(r) {
			dropped[key] = true
			continue
		}
		uses[key] = append(uses[key], r)
		resources = append(resources, r)
	}

	for _, r := range f.alone.Resources {
		if key := definitionOf(r); dropped[key] && uses[key] == nil {
			resources = append(resources, r)
		}
	}
	if len(resources) == 0 && len(dropped) > 0 {
		return f.alone.Resources
	}
	return resources
}

// hasUnreadSubsets reports whether the routes that choose among the hosts of a served assignment are unknown, although every
// request would fail without them.
func (f *File) hasUnreadSubsets(r *eds.Resource, needsSubsets bool) bool {
	if !f.selection.isServed(r) || !r.HasSubsets() {
		return false
	}
	return needsSubsets && route.DependsOnUnreadRoutes(f.Deployments.Of(r), r)
}

func (f *File) leavesSubsetToFilter(r *eds.Resource) bool {
	return f.selection.isServed(r) && route.DependsOnFilter(f.Deployments.Of(r), r)
}

func haveEqualClusters(a, b *eds.Resource) bool {
	if a.Cluster == nil || b.Cluster == nil {
		return a.Cluster == b.Cluster
	}
	return a.Superseded == b.Superseded && proto.Equal(a.Cluster.Message, b.Cluster.Message)
}

// haveEqualSubsets reports whether the routes to two equal clusters select the same subsets.
func (f *File) haveEqualSubsets(a, b *eds.Resource) bool {
	selected := func(r *eds.Resource) route.Selections {
		return route.SelectedIn(f.Deployments.Of(r), r, &simulate.Options{})
	}
	return !a.HasSubsets() || selected(a).Equal(selected(b))
}

// hasNamedRival reports whether an assignment is served to a cluster that is not selected, and to a namesake in a named file.
func (f *File) hasNamedRival(r *eds.Resource, named map[string]bool) bool {
	return f.selection.isServed(r) && slices.ContainsFunc(f.Resources, func(other *eds.Resource) bool {
		return other.Cluster != nil && named[other.Cluster.File] && other.Name == r.Name && other.ClusterName() == r.ClusterName()
	})
}

// isForSibling reports whether the cluster of an assignment asks for another one in the same file.
func (f *File) isForSibling(r *eds.Resource) bool {
	return !isAskedFor(r) && slices.ContainsFunc(f.Resources, func(other *eds.Resource) bool {
		return other.NamedBy == r.NamedBy && isAskedFor(other)
	})
}

func isAskedFor(r *eds.Resource) bool { return r.NamedBy == nil || r.NamedBy.Name == r.Name }

// distinctConfigs returns the listeners and routes of a file without those that a neighbour has loaded a second time.
func (f *File) distinctConfigs() (configs []*eds.Config) {
	first := map[string]*eds.Bootstrap{}
	for _, c := range f.Configs {
		b := c.Entry.Bootstrap
		if first[c.Entry.File] == nil {
			first[c.Entry.File] = b
		}
		if b == nil || b == first[c.Entry.File] || !f.selection.outside[b.File] {
			configs = append(configs, c)
		}
	}
	return configs
}
