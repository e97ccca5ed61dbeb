package impact

import (
	"fmt"
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// mount is a key of a ConfigMap or Secret that holds Envoy configuration.
type mount struct {
	k8s.ID
	key, file   string
	first, last int // lines
}

func (m mount) String() string { return fmt.Sprintf("%s of %s", m.key, m.ID) }

// mountOf leaves the lines unset.
func mountOf(k k8s.StoredKey) mount { return mount{ID: k.Object, key: k.Name, file: k.File} }

func mountsOf(f *eds.File) []mount {
	if len(f.Embedded) == 0 {
		return nil
	}
	return slices.DeleteFunc(keysIn(f), func(m mount) bool {
		return !slices.ContainsFunc(f.Embedded, func(inner *document.Document) bool { return m.covers(inner.Root.Span().Start.Line) })
	})
}

// withManifests returns a file and the manifests from which it loads keys.
func withManifests(f *workspace.File) []*eds.File { return append([]*eds.File{f.File}, f.Manifests...) }

// keysOf returns the keys of a file that embeds Envoy configuration, and of the manifests that it loads.
func keysOf(f *workspace.File) []mount {
	if len(f.Embedded) == 0 {
		return nil
	}
	return slices.Concat(grouping.Map(withManifests(f), keysIn)...)
}

// keysIn returns all keys of the ConfigMaps and Secrets of a file.
func keysIn(f *eds.File) (keys []mount) {
	for _, o := range k8s.Objects(f.Docs...) {
		for _, entry := range slices.Concat(k8s.Fields(k8s.Child(o.Node, "data")), k8s.Fields(k8s.Child(o.Node, "stringData"))) {
			keys = append(keys, mount{o.ID, entry.Key.Text(), f.Name, entry.Key.Span().Start.Line, entry.Value.Span().End.Line})
		}
	}
	return keys
}

func (m mount) covers(line int) bool { return m.first <= line && line <= m.last }

// pathOf returns the file of a resource, followed by its ConfigMap and key if it has them. Resources of one name are
// paired by this path, so that the order of the objects in a file does not matter.
func (s *side) pathOf(r *eds.Resource) string {
	for _, m := range slices.Backward(s.mounts[r.File]) { // a block of text ends on the line of the next key
		if m.covers(r.Start().Line) {
			return path.Join(s.pairedName(r.File), m.Namespace, m.Name, m.key)
		}
	}
	return s.pairedName(r.File)
}

func (s *side) allMounts() (all []mount) {
	for _, f := range s.roots() {
		all = append(all, s.mounts[f.Name]...)
		for _, m := range f.Manifests {
			all = append(all, s.mounts[m.Name]...)
		}
	}
	return grouping.Distinct(all)
}

// withOrigin gives a new file the old one that had its ConfigMap, so that splitting a manifest makes no problem a new one.
func (c *comparison) withOrigin(p filePair) filePair {
	if p.Old != nil || p.New == nil || len(c.now.mounts[p.New.Name]) == 0 {
		return p
	}

	mounts := c.now.mounts[p.New.Name]
	for _, f := range c.was.roots() {
		lost := without(c.was.mounts[f.Name], c.now.mounts[c.files.newNames[f.Name]])
		if len(without(mounts, lost)) == 0 {
			return filePair{Old: f, New: p.New}
		}
	}
	return p
}

// readKeys returns the keys in which the loader found resources, by their names.
func readKeys(f *workspace.File) map[string][]mount {
	keys := keysOf(f)
	if len(keys) == 0 {
		return nil
	}

	starts := resourceLines(f)
	read := map[string][]mount{}
	for _, m := range keys {
		lines := starts[m.file]
		if i, _ := slices.BinarySearch(lines, m.first); i < len(lines) && m.covers(lines[i]) {
			read[m.key] = append(read[m.key], m)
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

// wasRival reports whether an old resource is in a key that several ConfigMaps had, and that is now followed to the remaining one.
func (c *clusterComparer) wasRival(r *eds.Resource) bool {
	var keys []string
	for _, m := range c.was.mounts[r.File] {
		if m.covers(r.Start().Line) {
			keys = append(keys, m.key)
		}
	}

	return slices.ContainsFunc(c.files.roots, func(p filePair) bool {
		isSettled := func(key string) bool { return c.settles(p, key) }
		isSuccessor := func(now *eds.Resource) bool { return now.Name == r.Name && now.Kind() == r.Kind() }
		return slices.ContainsFunc(keys, isSettled) && slices.ContainsFunc(p.New.Resources, isSuccessor)
	})
}

// settles reports whether a key that was ambiguous for a file is now followed.
func (c *comparison) settles(p filePair, key string) bool {
	if p.Old == nil || p.New == nil {
		return false
	}
	return c.was.Workspace.IsAmbiguous(p.Old, key) && !c.now.Workspace.IsUnlinked(p.New, key) && len(readKeys(p.New)[key]) > 0
}

// compareMounts reports configuration that moves to another ConfigMap, Secret or key, unless the pods follow it, and pods
// that mount other configuration than before.
func (c *fileComparer) compareMounts() error {
	before, after := c.was.allMounts(), c.now.allMounts()
	if len(before) == 0 {
		return nil
	}

	oldPods, err := c.was.workloads(before)
	if err != nil {
		return err
	}
	pods, err := c.now.workloads(slices.Concat(before, after))
	if err != nil {
		return err
	}

	report := func(subject, file string, line int, text string) {
		c.add(uncompared{Field: kindMount, Text: text, File: file, Line: line}.review(subject, file, file))
	}
	uses := func(id k8s.ID) bool {
		return slices.ContainsFunc(pods, func(w *workload) bool { return slices.Contains(w.sources, id) })
	}

	added, successors := without(after, before), map[k8s.ID]k8s.ID{}
	for _, was := range without(before, after) {
		if len(added) == 0 {
			// The comparison of its content shows the removal, unless another object's key takes its place.
			isReplaced := slices.ContainsFunc(c.files.changed, func(p filePair) bool { return c.settles(p, was.key) })
			if isReplaced && uses(was.ID) {
				report(was.Name, was.file, 0, fmt.Sprintf("%s is removed, but pods still mount that %s", was, was.Kind))
			}
			continue
		}
		sameKey := slices.IndexFunc(added, func(m mount) bool { return m.key == was.key })
		sameObject := slices.IndexFunc(added, func(m mount) bool { return m.ID == was.ID })
		now := added[max(0, sameKey, sameObject)]
		successors[was.ID] = now.ID
		if was.key != now.key || uses(was.ID) || !uses(now.ID) {
			report(was.Name, now.file, now.first, fmt.Sprintf("%s is now %s, and pods may still use the old name", was, now))
		}
	}

	for _, p := range pairing.Match(oldPods, pods, func(w *workload) pairing.Key {
		return pairing.Key{Name: w.Kind + " " + w.Name, Owner: w.Namespace, File: w.file}
	}) {
		was, now := p.Old, p.New
		if was == nil || now == nil || len(was.sources) == 0 {
			continue
		}
		follows := func(a, b k8s.ID) bool { return a == b || successors[a] == b }
		if !slices.Equal(was.paths, now.paths) || !slices.EqualFunc(was.sources, now.sources, follows) {
			text := fmt.Sprintf("%s mounts or reads other configuration than before: %s -> %s", now, was.mountText(), now.mountText())
			report(now.Name, now.file, now.line, text)
		}
	}
	return nil
}

func without(all, others []mount) []mount {
	withoutPlace := func(m mount) mount { return mount{ID: m.ID, key: m.key} }
	isOther := grouping.Set(others, withoutPlace)
	return slices.DeleteFunc(slices.Clone(all), func(m mount) bool { return isOther[withoutPlace(m)] })
}
