package workspace

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkNames gives a problem to each assignment whose name does not fit the linked files around it.
func (w *Workspace) checkNames(files, neighbours []*File) {
	written := map[string][]*eds.Resource{} // by directory, which need not be that of the input that references them
	var all, unasked []*eds.Resource        // the latter have no cluster, or only one that has hosts of its own
	directories := w.directoriesOf(files)
	for _, d := range directories {
		for _, f := range d.files {
			for _, r := range f.writtenResources() {
				dir := filepath.Dir(r.File)
				written[dir] = append(written[dir], r)
				all = append(all, r)
				if r.Name != "" && (lacksCluster(r) || f.Deployments.IsSpare(r)) {
					unasked = append(unasked, r)
				}
			}
		}
	}

	var waiting waitingClusters
	if len(unasked) > 0 {
		waiting = w.findWaiting(all, slices.Concat(files, neighbours))
	}
	meant := clustersByTitle(unasked, waiting)
	isLoadedByFlag := grouping.Set(w.clusterFiles, func(f eds.FollowedFile) string { return AbsPath(f.Name) })
	for _, d := range directories {
		maps.Copy(meant, w.clustersByOwnName(d, written[d.path], waiting))
		if a, cluster := d.findRename(written[d.path], waiting.byDirectory[d.path], w.config.Input.Tree); a != nil {
			meant[a] = cluster
		}
		d.checkCopies(isLoadedByFlag)
	}
	for a, cluster := range meant {
		reportUnused(a, cluster)
	}
}

// waitingClusters are those that ask a server for an assignment, and get none of their own.
type waitingClusters struct {
	byRequest, byOwnName map[string]*eds.Resource
	byDirectory          map[string][]*eds.Resource // without those of Config.ClusterFile
}

func (w *Workspace) findWaiting(inputs []*eds.Resource, linked []*File) waitingClusters {
	waiting := waitingClusters{map[string]*eds.Resource{}, map[string]*eds.Resource{}, map[string][]*eds.Resource{}}
	add := func(r *eds.Resource) {
		waiting.byRequest[r.Name], waiting.byOwnName[r.ClusterName()] = r, r
	}

	for _, f := range slices.Backward(linked) {
		for _, r := range f.writtenWithRepeats() {
			entry := cmp.Or(r.NamedBy, r)
			isReplaced := w.clusters[entry.Name] != nil
			if awaitsServer(entry) && !isReplaced && f.Deployments.WaitsForHosts(entry) {
				add(entry)
				dir := filepath.Dir(entry.File)
				waiting.byDirectory[dir] = append(waiting.byDirectory[dir], entry)
			}
		}
	}

	isSupplied := grouping.Set(separateAssignments(inputs), func(r *eds.Resource) string { return r.Name })
	for _, r := range w.GivenClusters() {
		if awaitsServer(r) && !isSupplied[r.Name] {
			add(r)
		}
	}
	return waiting
}

// awaitsServer reports whether r is a cluster that has no assignment, and gets it from a server.
func awaitsServer(r *eds.Resource) bool {
	return r.Kind() == eds.KindCluster && deployment.NeedsAssignment(r) && !readsPath(r)
}

// titlesOf returns the names that a file may be named after. Each of orders.yaml, orders-eds.yaml and orders/endpoints.yaml has the
// title "orders". They only inform hints.
func titlesOf(file string) []string {
	stem := stemOf(file)
	titles := []string{filepath.Base(filepath.Dir(AbsPath(file)))}
	if first, last := strings.IndexAny(stem, ".-_"), strings.LastIndexAny(stem, ".-_"); first > 0 {
		titles = append(titles, stem[first+1:], stem[:last])
	}
	return append(titles, stem)
}

// clustersByTitle finds the assignments that no cluster asks for, and whose files are named after what a cluster asks for in vain.
// It returns that cluster for each.
func clustersByTitle(unasked []*eds.Resource, waiting waitingClusters) map[*eds.Resource]*eds.Resource {
	meant := map[*eds.Resource]*eds.Resource{}
	for _, a := range unasked {
		for _, title := range titlesOf(a.File) {
			if cluster := waiting.byRequest[title]; cluster != nil && title != a.Name {
				meant[a] = cluster
			}
		}
	}
	return meant
}

// clustersByOwnName is clustersByTitle for the assignments that have the name of a cluster instead of its service_name. The whole
// directory must have been read, because any of its files may have the right assignment.
func (w *Workspace) clustersByOwnName(d directory, resources []*eds.Resource, waiting waitingClusters) map[*eds.Resource]*eds.Resource {
	meant := map[*eds.Resource]*eds.Resource{}
	for _, a := range unaskedAmong(resources) {
		if cluster := waiting.byOwnName[a.Name]; cluster != nil && cluster.Name != a.Name {
			meant[a] = cluster
		}
	}

	if len(meant) == 0 || slices.ContainsFunc(d.files, (*File).isDamaged) || !d.isComplete(w.config.Input.Tree) {
		return nil
	}
	return meant
}

// unaskedAmong returns the named assignments that have no cluster.
func unaskedAmong(resources []*eds.Resource) []*eds.Resource {
	return slices.DeleteFunc(slices.Clone(resources), func(r *eds.Resource) bool { return !lacksCluster(r) || r.Name == "" })
}

// writtenResources returns the resources of an input, unless a proxy has reported them or another input has them too.
func (f *File) writtenResources() []*eds.Resource {
	return slices.DeleteFunc(f.writtenWithRepeats(), f.Deployments.SharesAssignment)
}

// writtenWithRepeats also returns the clusters whose assignments are reported with an equal cluster.
func (f *File) writtenWithRepeats() []*eds.Resource {
	if f.Referenced || !f.isWrittenConfig() {
		return nil
	}
	return slices.DeleteFunc(f.Used(), (*eds.Resource).Reported)
}

// findRename returns the only assignment without a cluster and the only one of the directory's waiting clusters, or neither.
func (d directory) findRename(resources, clusters []*eds.Resource, tree input.Tree) (assignment, cluster *eds.Resource) {
	if slices.ContainsFunc(resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindUnreadable }) {
		return nil, nil // it may be what seems to be missing
	}

	assignments := grouping.Where(resources, lacksCluster)
	if len(assignments) != 1 || len(grouping.Set(clusters, definitionOf)) != 1 { // several bootstraps may load one cluster
		return nil, nil
	}

	a, c := assignments[0], clusters[0]
	isMisnamed := a.Name != "" && a.Name != c.Name
	if !isMisnamed || !d.isComplete(tree) {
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

// checkCopies reports the assignments that have the name of another file, and differ from the assignment in that file. A file that a
// reference loads has no rivals. isLoadedByFlag has the absolute paths of those to which Config.ClusterFile leads.
func (d directory) checkCopies(isLoadedByFlag map[string]bool) {
	var assignments []*eds.Resource
	for _, f := range d.files {
		if len(f.Resources) > 0 && !f.isLoadedByNeighbour() && !isLoadedByFlag[AbsPath(f.Name)] {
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
