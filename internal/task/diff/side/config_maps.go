package side

import (
	"fmt"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Mount is a key of a ConfigMap or Secret that holds Envoy configuration.
type Mount struct {
	k8s.ID
	Key       string // the name under which a pod sees it
	File      string // the manifest
	FirstLine int    // of the key in that file
	lastLine  int
}

// String names the key and its object.
func (m Mount) String() string { return fmt.Sprintf("%s of %s", m.Key, m.ID) }

func mountsOf(f *eds.File) []Mount {
	if len(f.Embedded) == 0 {
		return nil
	}
	return slices.DeleteFunc(keysIn(f), func(m Mount) bool {
		return !slices.ContainsFunc(f.Embedded, func(inner *document.Document) bool { return m.Covers(inner.Root.Span().Start.Line) })
	})
}

// WithManifests returns a file and the manifests from which it loads keys.
func WithManifests(f *workspace.File) []*eds.File { return append([]*eds.File{f.File}, f.Manifests...) }

// KeysOf returns the keys of a file that embeds Envoy configuration, and of the manifests that it loads.
func KeysOf(f *workspace.File) []Mount {
	if len(f.Embedded) == 0 && len(f.Manifests) == 0 {
		return nil
	}
	return slices.Concat(grouping.Map(WithManifests(f), keysIn)...)
}

// keysIn returns all keys of the ConfigMaps and Secrets of a file.
func keysIn(f *eds.File) (keys []Mount) {
	for _, o := range k8s.Objects(f.Docs...) {
		for _, entry := range slices.Concat(k8s.Fields(k8s.Child(o.Node, "data")), k8s.Fields(k8s.Child(o.Node, "stringData"))) {
			keys = append(keys, Mount{o.ID, entry.Key.Text(), f.Name, entry.Key.Span().Start.Line, entry.Value.Span().End.Line})
		}
	}
	return keys
}

// Covers reports whether a line of the manifest belongs to the key.
func (m Mount) Covers(line int) bool { return m.FirstLine <= line && line <= m.lastLine }

// PathOf returns the file of a resource, followed by its ConfigMap and key if it has them. Resources of one name are
// paired by this path, so that the order of the objects in a file does not matter.
func (s *Index) PathOf(r *eds.Resource) string {
	for _, m := range slices.Backward(s.Mounts[r.File]) { // a block of text ends on the line of the next key
		if m.Covers(r.Start().Line) {
			return path.Join(s.PairedName(r.File), m.Namespace, m.Name, m.Key)
		}
	}
	return s.PairedName(r.File)
}

// AllMounts returns the mounts of all files, each once.
func (s *Index) AllMounts() (all []Mount) {
	for _, f := range s.Roots() {
		all = append(all, s.Mounts[f.Name]...)
		for _, m := range f.Manifests {
			all = append(all, s.Mounts[m.Name]...)
		}
	}
	return grouping.Distinct(all)
}

// DecodedKeys returns the keys in which the loader found resources, by their names.
func DecodedKeys(f *workspace.File) map[string][]Mount {
	keys := KeysOf(f)
	if len(keys) == 0 {
		return nil
	}

	starts := resourceLines(f)
	read := map[string][]Mount{}
	for _, m := range keys {
		lines := starts[m.File]
		if i, _ := slices.BinarySearch(lines, m.FirstLine); i < len(lines) && m.Covers(lines[i]) {
			read[m.Key] = append(read[m.Key], m)
		}
	}
	return read
}

// resourceLines returns the sorted lines on which the resources of an input begin, by file.
func resourceLines(f *workspace.File) map[string][]int {
	entries := slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool { return r.Absent && r.Cluster == nil })
	for _, config := range f.Configs {
		entries = append(entries, config.Entry)
	}

	starts := map[string][]int{}
	for _, r := range entries {
		starts[r.File] = append(starts[r.File], r.Start().Line)
		if cluster := r.Cluster; cluster != nil {
			starts[cluster.File] = append(starts[cluster.File], cluster.Node.Span().Start.Line)
		}
	}
	for _, lines := range starts {
		slices.Sort(lines)
	}
	return starts
}

// MountsNotIn returns those of all mounts whose object and key are not among the others, in whichever file.
func MountsNotIn(all, others []Mount) []Mount {
	withoutPlace := func(m Mount) Mount { return Mount{ID: m.ID, Key: m.Key} }
	isOther := grouping.Set(others, withoutPlace)
	return slices.DeleteFunc(slices.Clone(all), func(m Mount) bool { return isOther[withoutPlace(m)] })
}
