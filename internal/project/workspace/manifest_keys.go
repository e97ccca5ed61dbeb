package workspace

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// This file finds the keys of other manifests that a path in a manifest can mean.

// keyIndex remembers what a workspace has read in search of keys. It stays empty until a manifest has a path that is no file.
type keyIndex struct {
	texts       memo[[]byte]          // by file; see manifestText
	summaries   memo[manifestSummary] // by file
	isTemplate  memo[bool]            // by file
	directories memo[*directoryIndex]
}

// memo computes the value for each name once. It is safe for concurrent use.
type memo[T any] struct{ values sync.Map }

func (m *memo[T]) get(name string, compute func() T) T {
	value, isKnown := m.values.Load(name)
	if !isKnown {
		value, _ = m.values.LoadOrStore(name, sync.OnceValue(compute))
	}
	return value.(func() T)()
}

// keyUse is a manifest and the name of a key that it references.
type keyUse struct{ from, key string }

// readForManifest is readSubstituted for a path in a manifest. Another manifest is never the file, even if it has its name.
func (w *Workspace) readForManifest(from, name string) (string, []byte, error) {
	found, data, err := w.readSubstituted(from, name)
	if !errors.Is(err, fs.ErrNotExist) && !k8s.IsManifest(data) {
		return found, data, err
	}

	mapped, _ := w.mapPath(name)
	return cmp.Or(mapped, name), nil, &k8s.NoFileError{Keys: func(namespace, resource string) []k8s.StoredKey {
		keys := w.keysFor(from, name, namespace, resource)
		if len(keys) != 1 {
			w.unlinked.Store(keyUse{from, path.Base(name)}, len(keys))
		}
		return keys
	}}
}

// IsUnlinked reports whether a path in a manifest was not followed, because it is no file and can mean no key or several.
func (w *Workspace) IsUnlinked(f *File, name string) bool {
	_, isUnlinked := w.unlinked.Load(keyUse{f.Name, path.Base(name)})
	return isUnlinked
}

// IsAmbiguous reports whether a path in a file was not followed, because several ConfigMaps have its key.
func (w *Workspace) IsAmbiguous(f *File, name string) bool {
	keys, isUnlinked := w.unlinked.Load(keyUse{f.Name, path.Base(name)})
	return isUnlinked && keys.(int) > 1
}

// KeysIn returns all keys of a file, including those that no path can mean.
func (w *Workspace) KeysIn(name string) []k8s.StoredKey {
	if !isYAMLOrJSON(name) || w.manifestText(name) == nil {
		return nil
	}

	text := w.prepare(name, w.manifestText(name))
	docs, _ := k8s.Parse(text, document.Limits{}) // the loader reports syntax errors
	return grouping.Map(k8s.Keys(docs...), func(k k8s.Key) k8s.StoredKey { return k.StoredIn(name, text) })
}

// KeysBeside returns the keys of other manifests that a path in a file can mean. It is for the paths that the loader does not
// follow, such as that of a script.
func (w *Workspace) KeysBeside(f *File, name string) []k8s.StoredKey {
	if !f.isManifest || len(f.Embedded) == 0 || w.keys != nil {
		return nil
	}
	if _, data, err := w.ReadReferenced(f.Name, name); err == nil && !k8s.IsManifest(data) {
		return nil
	}
	return w.keysFor(f.Name, name, k8s.NamespaceOf(f.Embedded[0].Host()), "")
}

// keysFor returns the keys that a path in a manifest can mean. Config.PathMap can choose the manifest.
func (w *Workspace) keysFor(from, name, namespace, resource string) (keys []k8s.StoredKey) {
	key := keyName{namespace, path.Base(name)}
	if mapped, isMapped := w.mapPath(name); isMapped {
		offered := slices.Clone(w.offeredKeys(w.focus.Spell(mapped)))
		return slices.DeleteFunc(offered, func(k k8s.StoredKey) bool { return nameOfKey(k) != key })
	}
	if w.manifestText(from) == nil { // such as standard input, beside which there is nothing
		return nil
	}

	for _, k := range w.indexOf(path.Dir(from)).candidates(key, w.summaryOf(from)) {
		if !w.needsRenderer(k.File) {
			keys = append(keys, *k)
		}
	}
	keys = plan.Nearest(w.projects.Place(from), keys, func(k k8s.StoredKey) plan.Place { return w.projects.Place(k.File) })
	if len(keys) > 0 && w.needsRenderer(from) {
		return nil
	}
	return keys
}

// hasOutput reports whether a file is a template that lies beside its output.
func (w *Workspace) hasOutput(name string) bool {
	output, isTemplate := placeholder.RenderedName(name)
	if !isTemplate {
		return false
	}
	_, err := w.config.Input.Tree.Stat(output)
	return err == nil
}

// manifestText returns the text of a file, or nil if it is no manifest or cannot be read.
func (w *Workspace) manifestText(name string) []byte {
	return w.keyIndex.texts.get(name, func() []byte {
		data, err := w.readRegular(name)
		if err != nil || !k8s.IsManifest(data) || w.confine(name, name, data) != nil {
			return nil
		}
		return document.ToUTF8(data)
	})
}

// offeredKeys returns the keys that a file offers to others.
func (w *Workspace) offeredKeys(name string) []k8s.StoredKey {
	keys := w.summaryOf(name).keys
	if len(keys) > 0 && w.needsRenderer(name) {
		return nil
	}
	return keys
}

// needsRenderer reports whether a manifest is a template that Config.Variables do not fill in.
func (w *Workspace) needsRenderer(name string) bool {
	return w.keyIndex.isTemplate.get(name, func() bool {
		text := w.manifestText(name)
		if len(placeholder.FindInTemplate(text)) == 0 {
			return false
		}

		alone := newWorkspace(w.config)
		alone.scope, alone.ignoresKeys = w.scope, true
		objects := k8s.Scan(alone.prepare(name, text), document.Limits{})
		return objects == nil || objects.Template || alone.parseText(name, text, true).Unevaluated()
	})
}

// mayMean reports whether the workloads allow a path in a manifest to mean a key. It spares a search the other proxies of a directory.
func (w *Workspace) mayMean(from string, key k8s.StoredKey) bool {
	if len(w.config.PathMap) > 0 {
		return true
	}
	candidates := w.indexOf(path.Dir(from)).candidates(nameOfKey(key), w.summaryOf(from))
	return slices.ContainsFunc(candidates, func(k *k8s.StoredKey) bool { return k.Object == key.Object })
}
