package workspace

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// checkNames gives a problem to each assignment whose name does not fit the linked files around it.
func (w *Workspace) checkNames(files, neighbours []*File) {
	written := map[string][]*eds.Resource{} // by directory, which need not be that of the input that references them
	var all []*eds.Resource
	directories := w.directoriesOf(files)
	for _, d := range directories {
		for _, f := range d.files {
			for _, r := range f.writtenResources() {
				dir := filepath.Dir(r.File)
				written[dir] = append(written[dir], r)
				all = append(all, r)
			}
		}
	}

	meant := w.clustersByTitle(all, slices.Concat(grouping.Map(neighbours, (*File).writtenResources)...))
	for _, d := range directories {
		if a, cluster := d.findRename(written[d.path], w.config.Input.Tree); a != nil {
			meant[a] = cluster
		}
		d.checkCopies()
	}
	for a, cluster := range meant {
		reportUnused(a, cluster)
	}
}

// clustersByTitle finds the assignments that no cluster asks for, and whose files are named after what a cluster of their folder
// or of Config.ClusterFile asks for in vain. It returns that cluster for each.
func (w *Workspace) clustersByTitle(inputs, neighbours []*eds.Resource) map[*eds.Resource]*eds.Resource {
	meant := map[*eds.Resource]*eds.Resource{}
	unpaired := slices.DeleteFunc(slices.Clone(inputs), func(r *eds.Resource) bool { return !lacksCluster(r) || r.Name == "" })
	if len(unpaired) == 0 {
		return meant
	}

	waiting, isAsked := w.findWaiting(slices.Concat(inputs, neighbours))
	for _, a := range unpaired {
		home := w.folderOf(a.File)
		if isAsked[request{home, a.Name}] { // it is ambiguous
			continue
		}
		for _, title := range deployment.TitlesOf(w.scope.Abs(a.File)) {
			if cluster := waiting.find(home, title); cluster != nil {
				meant[a] = cluster
			}
		}
	}
	return meant
}

// waitingClusters has the clusters that ask a server for an assignment which the files lack.
type waitingClusters map[request]*eds.Resource

// anyFolder is the folder of the clusters from Config.ClusterFile.
const anyFolder = "*"

func (c waitingClusters) find(folder, name string) *eds.Resource {
	return cmp.Or(c[request{folder, name}], c[request{anyFolder, name}])
}

// findWaiting also returns what any cluster without an assignment asks for.
func (w *Workspace) findWaiting(resources []*eds.Resource) (waiting waitingClusters, isAsked map[request]bool) {
	waiting, isAsked = waitingClusters{}, map[request]bool{}
	for name, owners := range w.clusters {
		if i := slices.IndexFunc(owners, awaitsServer); i >= 0 {
			waiting[request{anyFolder, name}] = owners[i]
		}
	}

	var supplied []request
	for _, r := range resources {
		if key := (request{w.folderOf(r.File), r.Name}); awaitsServer(r) {
			waiting[key] = r
			isAsked[key] = true
		} else if r.Kind() == eds.KindAssignment && !isInline(r) {
			supplied = append(supplied, key, request{anyFolder, r.Name})
		}
	}
	for _, key := range supplied {
		delete(waiting, key)
	}
	return waiting, isAsked
}

// writtenResources returns the resources of an input, unless a proxy has reported them or another input has them too.
func (f *File) writtenResources() []*eds.Resource {
	if f.Referenced || !f.isWrittenConfig() {
		return nil
	}
	return slices.DeleteFunc(f.Used(), func(r *eds.Resource) bool { return r.Reported() || f.Deployments.SharesAssignment(r) })
}

// findRename returns the only assignment without a cluster and the only cluster without an assignment, or neither.
func (d directory) findRename(resources []*eds.Resource, tree input.Tree) (assignment, cluster *eds.Resource) {
	var clusters, assignments []*eds.Resource
	for _, r := range resources {
		switch {
		case r.Kind() == eds.KindUnreadable: // it may be what seems to be missing
			return nil, nil
		case lacksCluster(r):
			assignments = append(assignments, r)
		case awaitsServer(r):
			clusters = append(clusters, r)
		}
	}
	if len(assignments) != 1 || len(grouping.Set(clusters, definitionOf)) != 1 { // several bootstraps may load one cluster
		return nil, nil
	}

	a, c := assignments[0], clusters[0]
	isMisnamed := a.Name != "" && a.Name != c.Name
	isAmbiguous := slices.ContainsFunc(a.Problems, isAmbiguity)
	if !isMisnamed || isAmbiguous || !d.isComplete(tree) {
		return nil, nil
	}
	return a, c
}

func reportUnused(a, c *eds.Resource) {
	file := strings.TrimPrefix(c.File, filepath.Dir(a.File)+string(filepath.Separator))
	a.Problems = append(slices.Clip(a.Problems), diag.Problem{
		Rule: "assignment-unused", Path: diag.Path{}.Field("cluster_name"),
		Message: fmt.Sprintf("no cluster asks for %q, and cluster %q in %s has no assignment", a.Name, c.Cluster.Message.GetName(), file),
		Hint:    fmt.Sprintf("if they belong together, set cluster_name to %q, or the cluster's eds_cluster_config.service_name to %q", c.Name, a.Name),
	})
}

// checkCopies reports the assignments that have the name of another file, and differ from the assignment in that file.
func (d directory) checkCopies() {
	var assignments []*eds.Resource
	for _, f := range d.files {
		if !f.isLoadedByNeighbour() && !slices.ContainsFunc(f.Resources, readsPath) {
			assignments = append(assignments, separateAssignments(f.writtenResources())...)
		}
	}

	prefix, suffix := sharedAffixes(grouping.Map(assignments, func(a *eds.Resource) string { return stemOf(a.File) }))
	originals := map[string][]*eds.Resource{}
	namedFiles := map[string]bool{}
	for _, a := range assignments {
		if isNamedAfter(stemOf(a.File), a.Name, prefix, suffix) {
			originals[a.Name] = append(originals[a.Name], a)
			namedFiles[a.File] = true
		}
	}
	if len(namedFiles) < 2 {
		return
	}

	for _, a := range assignments {
		namesakes := originals[a.Name]
		isEqual := func(other *eds.Resource) bool { return proto.Equal(a.Assignment, other.Assignment) }
		stem := stemOf(a.File)
		ownPart := strings.TrimSuffix(strings.TrimPrefix(stem, prefix), suffix)
		isOnlyInAffix := strings.Contains(prefix+"/"+suffix, a.Name) && !strings.Contains(ownPart, a.Name)
		isVersion := strings.Contains(stem, a.Name) && !isOnlyInAffix
		if len(namesakes) == 0 || isVersion || slices.ContainsFunc(namesakes, isEqual) {
			continue
		}
		a.Problems = append(slices.Clip(a.Problems), diag.Problem{
			Rule: "assignment-name-copied", Path: diag.Path{}.Field("cluster_name"),
			Message: fmt.Sprintf("a different assignment named %q is in %s", a.Name, filepath.Base(namesakes[0].File)),
			Hint:    fmt.Sprintf("correct cluster_name; if this is another version of that assignment, put %q in the file's name", a.Name),
		})
	}
}

// sharedAffixes returns the whole words, with their separators, with which all of some names begin and end.
func sharedAffixes(names []string) (prefix, suffix string) {
	if len(names) == 0 {
		return "", ""
	}

	prefix, suffix = names[0], names[0]
	for _, name := range names {
		for !strings.HasPrefix(name, prefix) {
			prefix = prefix[:len(prefix)-1]
		}
		for !strings.HasSuffix(name, suffix) {
			suffix = suffix[1:]
		}
	}

	isInWord := func(c rune) bool { return !strings.ContainsRune(".-_", c) }
	return strings.TrimRightFunc(prefix, isInWord), strings.TrimLeftFunc(suffix, isInWord)
}

// isNamedAfter reports whether a file's stem is a name, apart from the affixes. A part of these may belong to the name, as
// in orders-api-eds.yaml beside users-api-eds.yaml.
func isNamedAfter(stem, name, prefix, suffix string) bool {
	for start := range len(prefix) + 1 {
		if rest, found := strings.CutPrefix(stem[start:], name); found && len(rest) <= len(suffix) {
			return true
		}
	}
	return false
}

// separateAssignments returns the assignments that are neither a part of a cluster nor in a file that a cluster references.
func separateAssignments(resources []*eds.Resource) []*eds.Resource {
	return slices.DeleteFunc(slices.Clone(resources), func(r *eds.Resource) bool {
		return r.Kind() != eds.KindAssignment || r.Followed || isInline(r)
	})
}

// isInline reports whether a resource is the load_assignment of a cluster.
func isInline(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && slices.Contains([]eds.Shape{eds.ShapeBootstrap, eds.ShapeCluster, eds.ShapeCDS}, r.Shape)
}

// readsPath reports whether the cluster of a resource gets its assignment from a file.
func readsPath(r *eds.Resource) bool {
	return r.Cluster != nil && envoyapi.SourceFile(r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()) != ""
}

func stemOf(name string) string { return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)) }
