package workspace

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// focus has the base names of the EDS files that a search for neighbours needs. A CDS file can lead to thousands of others.
// The nil focus needs every file.
type focus map[string]bool

// focusedOn returns a workspace that follows no EDS files but the named ones.
func (w *Workspace) focusedOn(names []string) *Workspace {
	focused := newWorkspace(w.config)
	focused.scope = w.scope
	focused.substitutions = w.substitutions
	focused.focus = focus{}
	for _, name := range names {
		focused.focus[filepath.Base(name)] = true
	}
	return focused
}

// omits reports whether a referenced file, by its name as written and as found, is an EDS file that is not needed.
func (f focus) omits(written, found string, data []byte) bool {
	return f != nil && !f[path.Base(written)] && !f[path.Base(found)] && holdsOnlyAssignments(data)
}

func holdsOnlyAssignments(data []byte) bool {
	return bytes.Contains(data, []byte(".ClusterLoadAssignment")) && !bytes.Contains(data, []byte("eds_config")) && !bytes.Contains(data, []byte("edsConfig"))
}

// addInfluential adds the files of the clusters whose hosts affect the shares of others: the local cluster and the members
// of aggregates. It reports whether any was new.
func (f focus) addInfluential(file *File) bool {
	var clusters []string
	for _, b := range file.Bootstraps() {
		clusters = append(clusters, b.LocalClusterName)
	}
	for _, r := range file.Resources {
		if r.Cluster != nil {
			clusters = append(clusters, eds.AggregateMembers(r.Cluster.Message)...)
		}
	}
	before := len(f)
	for _, r := range file.Resources {
		if r.Cluster == nil || !slices.Contains(clusters, r.Cluster.Message.GetName()) {
			continue
		}
		source := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
		if name := cmp.Or(source.GetPathConfigSource().GetPath(), source.GetPath()); name != "" { //nolint:staticcheck // deprecated, and in use
			f[path.Base(name)] = true
		}
	}
	return len(f) > before
}

// parseNeighbour parses a file in a workspace from focusedOn.
func (w *Workspace) parseNeighbour(name string, data []byte) *File {
	f := w.Parse(name, data, false)
	if w.focus.addInfluential(f) {
		return w.Parse(name, data, false)
	}
	return f
}
