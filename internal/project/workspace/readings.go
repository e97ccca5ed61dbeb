package workspace

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// A file that several environments list is read once, unless its references lead to other files in some of them. It then has a
// reading for each such group of environments.

// in returns a workspace that reads files for an environment.
func (w *Workspace) in(e *environment) *Workspace {
	reader := w.derive()
	reader.environment, reader.focus, reader.isSampling = e, w.focus, w.isSampling
	reader.clusters, reader.clusterDeployments, reader.clusterFiles = w.clusters, w.clusterDeployments, w.clusterFiles
	reader.misshapen, reader.clients = w.misshapen, w.clients
	return reader
}

func (w *Workspace) inDeclared(name string) *Workspace {
	return w.readers.get(name, func() *Workspace { return w.in(w.environmentNamed(name)) })
}

// readerOf returns the workspace that follows the references of a file in its first environment.
func (w *Workspace) readerOf(name string, text []byte) *Workspace {
	if environments := w.environmentsToRead(name, text); len(environments) > 0 {
		return w.inDeclared(environments[0])
	}
	return w
}

// environmentsToRead returns those whose paths count for the references of a file. A side of a comparison that is no whole project
// has only one version of each file, so it cannot choose among several.
func (w *Workspace) environmentsToRead(name string, text []byte) []string {
	if w.environment != nil || w.keys != nil || len(w.ownProjects().Environments()) == 0 || !skim.MayReference(name, text) {
		return nil
	}

	environments := slices.DeleteFunc(w.EnvironmentsListing(name), func(e string) bool { return w.declared.untouched.environments[e] })
	isPartialSide := w.config.Compared && w.config.Change == nil && w.config.Directory == ""
	if isPartialSide && len(environments) > 1 {
		return nil
	}
	return environments
}

// otherReadings returns the further readings of a file that was parsed for its first environment, and sets readFor in all.
func (w *Workspace) otherReadings(f *File, parse func(*Workspace) *File) []*File {
	environments := w.environmentsToRead(f.Name, f.Data)
	if len(environments) < 2 || !f.isWrittenConfig() {
		return nil
	}

	readings := []*File{f}
	f.readFor = environments[:1:1]
	for _, name := range environments[1:] {
		i := slices.IndexFunc(readings, func(known *File) bool { return w.holdsIn(known, name) })
		if i < 0 {
			i, readings = len(readings), append(readings, parse(w.inDeclared(name)))
		}
		readings[i].readFor = append(readings[i].readFor, name)
	}
	if len(readings) == 1 {
		f.readFor = nil
	}
	return readings[1:]
}

// holdsIn reports whether all references of a reading lead to the same files in a further environment.
func (w *Workspace) holdsIn(reading *File, environment string) bool {
	own, other := w.environmentNamed(reading.readFor[0]), w.environmentNamed(environment)
	return grouping.Every(reading.referencedPaths(), func(reference string) bool {
		clean := path.Clean(filepath.ToSlash(reference))
		return w.findInEnvironment(own, reading.Name, clean) == w.findInEnvironment(other, reading.Name, clean)
	})
}

// referencedPaths returns the paths of the xDS files that a file names, itself or through those files.
func (f *File) referencedPaths() (paths []string) {
	for _, entry := range f.entries() {
		for _, ref := range entry.References {
			paths = append(paths, ref.Path)
		}
	}
	return paths
}

// entries returns all that can have references.
func (f *File) entries() []*eds.Resource {
	entries := slices.Concat(f.Resources, grouping.Map(f.Configs, func(c *eds.Config) *eds.Resource { return c.Entry }))
	for _, r := range f.Resources {
		if r.NamedBy != nil { // an assignment has taken its place
			entries = append(entries, r.NamedBy)
		}
	}
	return entries
}

// readingsAmong returns the value for plan.Settings.ReadFor.
func readingsAmong(files []*File) map[*eds.File][]string {
	readings := map[*eds.File][]string{}
	for _, f := range files {
		if f.readFor != nil {
			readings[f.File] = f.readFor
		}
	}
	return readings
}
