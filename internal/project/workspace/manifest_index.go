package workspace

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// manifestSummary is what linking needs to know of a manifest.
type manifestSummary struct {
	objects []k8s.ID
	keys    []k8s.StoredKey // those that it offers to others, unless it needs a renderer
	volumes []volume
}

// objectName leaves out the namespace, so that a patch without one belongs to its object.
type objectName struct{ kind, name string }

func nameOfObject(id k8s.ID) objectName { return objectName{id.Kind, id.Name} }

// volume is a ConfigMap or Secret that a workload mounts.
type volume struct {
	workload objectName
	source   k8s.ID
}

func (w *Workspace) summaryOf(name string) manifestSummary {
	return w.keyIndex.summaries.get(name, func() (m manifestSummary) {
		if !skim.ContainsAny(w.manifestText(name), "ConfigMap", "Secret", "volumes") {
			return m
		}

		text := w.prepare(name, w.manifestText(name))
		docs, _ := k8s.Parse(text, document.Limits{}) // the loader reports syntax errors
		for _, k := range k8s.SharedKeys(docs...) {
			m.keys = append(m.keys, k.StoredIn(name, text))
		}
		for _, o := range k8s.Objects(docs...) {
			m.objects = append(m.objects, o.ID)
			for _, source := range o.Mounted() {
				m.volumes = append(m.volumes, volume{nameOfObject(o.ID), source})
			}
		}
		return m
	})
}

// keyName is all that a path in a manifest says about its key.
type keyName struct{ namespace, name string }

func nameOfKey(k k8s.StoredKey) keyName { return keyName{k.Object.Namespace, k.Name} }

// mountedKey is the name of a key as one workload sees it.
type mountedKey struct {
	keyName
	workload objectName
}

// directoryIndex has the keys and volumes of the manifests in a directory.
type directoryIndex struct {
	volumes        map[objectName][]volume // by source
	all, unmounted map[keyName][]*k8s.StoredKey
	mounted        map[mountedKey][]*k8s.StoredKey
}

func (w *Workspace) indexOf(dir string) *directoryIndex {
	return w.keyIndex.directories.get(dir, func() *directoryIndex {
		var manifests []manifestSummary
		entries, _ := w.config.Input.Tree.ReadDir(dir) // a directory that cannot be listed offers no keys
		for _, entry := range entries {
			name := path.Join(dir, entry.Name())
			isLeftOut := strings.HasPrefix(entry.Name(), ".") || !isYAMLOrJSON(name) || w.Uses(name) || w.hasOutput(name)
			if !isLeftOut {
				manifests = append(manifests, w.summaryOf(w.focus.Spell(name)))
			}
		}
		return newDirectoryIndex(manifests)
	})
}

func newDirectoryIndex(manifests []manifestSummary) *directoryIndex {
	d := &directoryIndex{
		volumes: map[objectName][]volume{}, mounted: map[mountedKey][]*k8s.StoredKey{},
		all: map[keyName][]*k8s.StoredKey{}, unmounted: map[keyName][]*k8s.StoredKey{},
	}
	for _, m := range manifests {
		for _, v := range m.volumes {
			source := nameOfObject(v.source)
			d.volumes[source] = append(d.volumes[source], v)
		}
	}

	for _, m := range manifests {
		for _, k := range m.keys {
			d.addKey(&k)
		}
	}
	return d
}

func (d *directoryIndex) addKey(k *k8s.StoredKey) {
	name := nameOfKey(*k)
	d.all[name] = append(d.all[name], k)

	workloads := d.workloadsMounting(k.Object)
	if len(workloads) == 0 {
		d.unmounted[name] = append(d.unmounted[name], k)
	}
	for _, workload := range workloads {
		at := mountedKey{name, workload}
		d.mounted[at] = append(d.mounted[at], k)
	}
}

func (d *directoryIndex) workloadsMounting(objects ...k8s.ID) (workloads []objectName) {
	for _, id := range objects {
		for _, v := range d.volumes[nameOfObject(id)] {
			if v.source.MayShareNamespace(id) {
				workloads = append(workloads, v.workload)
			}
		}
	}
	return grouping.Distinct(workloads)
}

// candidates returns the keys of one name for a manifest. If workloads mount any of its objects, the keys that only other workloads
// mount are left out. Mount paths would decide too much, because init containers and patches move files.
func (d *directoryIndex) candidates(name keyName, from manifestSummary) []*k8s.StoredKey {
	workloads := d.workloadsMounting(from.objects...)
	if len(workloads) == 0 {
		return d.all[name]
	}

	keys := slices.Clone(d.unmounted[name])
	for _, workload := range workloads {
		keys = append(keys, d.mounted[mountedKey{name, workload}]...)
	}
	slices.SortStableFunc(keys, func(a, b *k8s.StoredKey) int { return cmp.Compare(a.File, b.File) })
	return grouping.Distinct(keys)
}
