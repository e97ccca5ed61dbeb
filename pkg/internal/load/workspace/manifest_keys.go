package workspace

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// This file finds the keys of other manifests that a path in a manifest can mean.

// keyIndex remembers what a workspace has read in search of keys. It stays empty until a manifest has a path that is no file.
type keyIndex struct {
	texts       memo[[]byte]          // by file; see manifestText
	keys        memo[[]k8s.StoredKey] // by file
	isTemplate  memo[bool]            // by file
	directories memo[[]string]        // the manifests in each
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
		if len(keys) > 1 {
			w.ambiguous.Store(keyUse{from, path.Base(name)}, true)
		}
		return keys
	}}
}

// IsAmbiguous reports whether a path in a file was not followed, because several ConfigMaps have its key.
func (w *Workspace) IsAmbiguous(f *File, name string) bool {
	_, isAmbiguous := w.ambiguous.Load(keyUse{f.Name, path.Base(name)})
	return isAmbiguous
}

// KeysBeside returns the keys of other manifests that a path in a file can mean. It is for the paths that the loader does not
// follow, such as that of a script.
func (w *Workspace) KeysBeside(f *File, name string) []k8s.StoredKey {
	if !f.isManifest || len(f.Embedded) == 0 {
		return nil
	}
	if _, data, err := w.ReadReferenced(f.Name, name); err == nil && !k8s.IsManifest(data) {
		return nil
	}
	return w.keysFor(f.Name, name, k8s.NamespaceOf(f.Embedded[0].Host()), "")
}

// keysFor returns the keys that a path in a manifest can mean. Config.PathMap can choose the manifest.
func (w *Workspace) keysFor(from, name, namespace, resource string) (keys []k8s.StoredKey) {
	key := path.Base(name)
	matchesIn := func(file string) (matches []k8s.StoredKey) {
		if !containsAny(w.manifestText(file), key) {
			return nil
		}
		for _, k := range w.keysIn(file) {
			if k.Name == key && k.Object.Namespace == namespace {
				matches = append(matches, k)
			}
		}
		return matches
	}

	if mapped, isMapped := w.mapPath(name); isMapped {
		return matchesIn(w.focus.spell(mapped))
	}
	if w.manifestText(from) == nil { // such as standard input, beside which there is nothing
		return nil
	}

	for _, file := range w.manifestsIn(path.Dir(from)) {
		matches := matchesIn(w.focus.spell(file))
		if len(matches) > 0 && !deployment.NamesOtherDeployment(file, from, resource, stemOf(key)) {
			keys = append(keys, matches...)
		}
	}
	if len(keys) > 0 && w.needsRenderer(from) {
		return nil
	}
	return keys
}

// manifestsIn returns the manifests that would be read with a directory, and have objects with data.
func (w *Workspace) manifestsIn(dir string) []string {
	return w.keyIndex.directories.get(dir, func() (names []string) {
		entries, _ := w.config.Input.Tree.ReadDir(dir) // a directory that cannot be listed offers none
		for _, entry := range entries {
			name := path.Join(dir, entry.Name())
			isLeftOut := strings.HasPrefix(entry.Name(), ".") || !isYAMLOrJSON(name) || w.Uses(name) || w.hasOutput(name)
			if !isLeftOut && containsAny(w.manifestText(name), "ConfigMap", "Secret") {
				names = append(names, name)
			}
		}
		return names
	})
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
		data, err := readRegular(w.config.Input.Tree, name, min(w.config.Input.MaxBytes, maxNeighbourBytes))
		if err != nil || !k8s.IsManifest(data) || w.confine(name, name, data) != nil {
			return nil
		}
		return document.ToUTF8(data)
	})
}

// keysIn returns the keys that a file offers to others.
func (w *Workspace) keysIn(name string) []k8s.StoredKey {
	return w.keyIndex.keys.get(name, func() (keys []k8s.StoredKey) {
		if !containsAny(w.manifestText(name), "ConfigMap", "Secret") {
			return nil
		}

		text := w.prepare(name, w.manifestText(name))
		docs, _ := k8s.Parse(text, document.Limits{}) // the loader reports syntax errors
		for _, k := range k8s.SharedKeys(docs...) {
			keys = append(keys, k8s.StoredKey{Object: k.Object.ID, Name: k.Name, Value: k.Value.Text(), File: name, Manifest: text})
		}
		if len(keys) > 0 && w.needsRenderer(name) {
			return nil
		}
		return keys
	})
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

// mentionsKeyOf reports whether a text has the name of a key that one of some files offers, or offered before a Change.
func (s *search) mentionsKeyOf(files []string, text []byte) bool {
	isMentioned := func(k k8s.StoredKey) bool { return containsAny(text, k.Name) }
	return slices.ContainsFunc(files, func(file string) bool {
		hadKey := s.previous != nil && slices.ContainsFunc(s.previous.keysIn(file), isMentioned)
		return hadKey || slices.ContainsFunc(s.keysIn(file), isMentioned)
	})
}
