package eds

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file follows a path to a key of a ConfigMap.

// manifest is a file whose keys are followed.
type manifest struct {
	*reader
	shared []k8s.Key
}

// folder is the data of a ConfigMap, whose keys are files in one directory.
type folder struct {
	manifest *manifest
	data     document.Node
}

// mayBeKey reports whether a file that an entry references can be read from a key.
func mayBeKey(entry *Resource, name string) bool {
	return entry.folder.IsValid() && envoyParser(suffixOf(name)) != TextProto
}

// folderWith returns the ConfigMap data that supplies a file to an embedded entry without a search: its own, or else the only
// one in the namespace that has the key and no bootstrap, in the entry's file or in that of its bootstrap.
func (f *follower) folderWith(entry *Resource, key string) (folder, bool) {
	if !mayBeKey(entry, key) {
		return folder{}, false
	}

	root := f.openManifest(f.name, f.src)
	own := f.manifests[entry.File]
	if own == nil { // a plain file that a key has led to
		own = root
	}
	if n := envoyjson.Child(entry.folder, key).Target(); n.IsValid() && n != entry.host && n.Kind() == document.Scalar {
		if !entry.Embedded { // a listener has the folder of its bootstrap
			own = root
		}
		return folder{own, entry.folder}, true
	}

	namespace := k8s.NamespaceOf(entry.folder)
	isMeant := func(k k8s.Key) bool { return k.Name == key && k.Object.Namespace == namespace && k.Value != entry.host }
	if found, ok := own.onlyFolder(isMeant); ok {
		return found, true
	}
	return root.onlyFolder(isMeant)
}

// onlyFolder returns the folder of the only key that passes a test.
func (m *manifest) onlyFolder(test func(k8s.Key) bool) (folder, bool) {
	i := slices.IndexFunc(m.shared, test)
	if i < 0 || slices.ContainsFunc(m.shared[i+1:], test) {
		return folder{}, false
	}
	return folder{m, m.shared[i].Data}, true
}

// offeredKeys returns the keys in other manifests that an error of Options.ReadFile offers in place of a file.
func offeredKeys(err error, entry *Resource, name string) []k8s.StoredKey {
	noFile, ok := errors.AsType[*k8s.NoFileError](err)
	if !ok || !mayBeKey(entry, name) {
		return nil
	}
	return noFile.Keys(k8s.NamespaceOf(entry.folder), entry.Name)
}

// openOffered reads the only one of some keys. The error completes a sentence about the file.
func (f *follower) openOffered(keys []k8s.StoredKey, kind fileKind) (*File, error) {
	if len(keys) > 1 {
		for _, own := range f.openManifest(f.name, f.src).shared {
			f.ambiguous[own.Value] = f.ambiguous[own.Value] || own.Name == keys[0].Name
		}
		return nil, fmt.Errorf("was not followed, because it is a key of %s", phrase.List(grouping.Map(keys, k8s.StoredKey.String), phrase.Many))
	}

	key := keys[0]
	found, ok := f.openManifest(key.File, key.Manifest).onlyFolder(func(k k8s.Key) bool { return k.Object.ID == key.Object && k.Name == key.Name })
	if !ok {
		return nil, fmt.Errorf("cannot be read from %s", key)
	}
	return f.openKey(found, key.Name, kind), nil
}

// openManifest parses a manifest once, however many of its keys are followed.
func (f *follower) openManifest(name string, src []byte) *manifest {
	if known := f.manifests[name]; known != nil {
		return known
	}

	r := f.reader
	if name != f.name {
		r = &reader{Loader: f.Loader, file: &File{Name: name}, name: name, src: src, suffix: suffixOf(name), named: true}
		r.withBudget(r.read)
		f.file.Followed = append(f.file.Followed, name)
		f.file.FollowedDocs = append(f.file.FollowedDocs, FollowedFile{Name: name, Source: src, Docs: slices.Concat(r.file.Docs, r.file.Embedded)})
	}
	f.manifests[name] = &manifest{r, k8s.SharedKeys(r.file.Docs...)}
	return f.manifests[name]
}

// openKey reads the text under a key.
func (f *follower) openKey(in folder, key string, kind fileKind) *File {
	return f.openText(in, key, envoyjson.Child(in.data, key).Target(), kind)
}

// openText reads the text of a key, which is the string n.
func (f *follower) openText(in folder, key string, n document.Node, kind fileKind) *File {
	sub := in.manifest.inside(key, n)
	sub.Loader = f.loaderFor(kind)
	sub.kind = kind
	sub.file.Name = in.manifest.name
	sub.readEmbedded()

	isOwn := in.manifest.name == f.name && !f.keys[n] // the first reading is the file's own, which can be edited
	for _, res := range sub.file.Resources {
		res.Embedded, res.folder = true, in.data
		res.Followed = !isOwn
	}
	f.keys[n] = true
	return sub.file
}
