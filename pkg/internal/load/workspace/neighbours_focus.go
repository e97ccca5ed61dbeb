package workspace

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
)

var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// focus limits the EDS files that a search for neighbours follows, because a CDS file can lead to thousands. A nil focus
// omits nothing. It is not safe for concurrent use.
type focus struct {
	needed   map[string]bool // by base name
	edsFiles map[string]bool // the paths that are known to hold only assignments
}

// focusedOn returns a workspace that follows no EDS files but the named ones.
func (w *Workspace) focusedOn(names []string) *Workspace {
	focused := newWorkspace(w.config)
	focused.scope = w.scope
	focused.substitutions = w.substitutions
	focused.focus = &focus{needed: map[string]bool{}, edsFiles: map[string]bool{}}
	for _, name := range names {
		focused.focus.needed[filepath.Base(name)] = true
	}
	return focused
}

// omits reports whether a path is known to be an EDS file that is not needed.
func (f *focus) omits(name string) bool {
	return f != nil && f.edsFiles[name] && !f.needed[path.Base(name)]
}

// classify records whether a file that was read holds only assignments.
func (f *focus) classify(name string, data []byte) {
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	if f != nil && has(".ClusterLoadAssignment") && !has("eds_config") && !has("edsConfig") {
		f.edsFiles[name] = true
	}
}

// addInfluential adds the files of the clusters whose hosts affect the shares of others: the local cluster and the members
// of aggregates. It reports whether any was new.
func (w *Workspace) addInfluential(file *File) bool {
	var clusters []string
	for _, b := range file.Bootstraps() {
		clusters = append(clusters, b.LocalClusterName)
	}
	for _, r := range file.Resources {
		if r.Cluster != nil {
			clusters = append(clusters, eds.AggregateMembers(r.Cluster.Message)...)
		}
	}
	before := len(w.focus.needed)
	for _, r := range file.Resources {
		if r.Cluster == nil || !slices.Contains(clusters, r.Cluster.Message.GetName()) {
			continue
		}
		source := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
		if name := envoyapi.SourceFile(source); name != "" {
			mapped, _ := w.mapPath(name)
			w.focus.needed[path.Base(cmp.Or(mapped, name))] = true
		}
	}
	return len(w.focus.needed) > before
}

// parseNeighbour parses a file in a workspace from focusedOn.
func (w *Workspace) parseNeighbour(name string, data []byte) *File {
	f := w.Parse(name, data, false)
	if w.addInfluential(f) {
		return w.Parse(name, data, false)
	}
	return f
}
