package kustomize

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

const (
	kindConfigMap = "ConfigMap"
	kindSecret    = "Secret"

	sectionData   = "data"
	sectionBinary = "binaryData"
	sectionString = "stringData"
)

// sections returns the fields that hold keys.
func sections() []string { return []string{sectionData, sectionBinary, sectionString} }

// Object is a Kubernetes object in one build.
type Object struct {
	// ID has the namespace and name that the build gives, without the hash of a generator.
	k8s.ID
	// Affixes are the prefixes and suffixes that its name was given.
	Affixes string
	// Place is that of its manifest or generator.
	Place
	// Node is the object as its manifest has it. It is invalid for a generated one.
	Node document.Node
	// Edits may change the object, but were not applied, or only to its Containers.
	Edits []*Edit
	// IsPartial is set if it changes an object that is unknown, such as one of a remote base, and so may have more keys.
	IsPartial bool
	// HasUnknownLabels is set if an edit that was not applied may change its labels or annotations.
	HasUnknownLabels bool
	// Containers are those of a workload.
	Containers []*Container

	ids      []k8s.ID // all that it has had, by any of which a generator or patch finds it
	version  string   // of its API, if that is known
	keys     map[slot]*Key
	metadata map[string]any // its labels and annotations
	workload any            // the value of a workload, with the patches so far

	hasUnknownMounts, hasUnknownCommands bool
	hasUnreadKeys                        bool // those of an env file that only the deploying machine has
}

func newObject(id k8s.ID, at Place) *Object {
	return &Object{ID: id, Place: at, ids: []k8s.ID{id}, metadata: map[string]any{}}
}

// clone returns a copy for a build that includes the object's.
func (o *Object) clone() *Object {
	c := *o
	c.ids = slices.Clip(c.ids)
	c.Edits = slices.Clip(c.Edits)
	c.Containers = nil
	return &c
}

// FirstID returns the ID that the object has in its manifest or generator.
func (o *Object) FirstID() k8s.ID { return o.ids[0] }

func holdsKeys(id k8s.ID) bool { return id.Is("", kindConfigMap, kindSecret) }

// HoldsKeys reports whether the object is a ConfigMap or Secret.
func (o *Object) HoldsKeys() bool { return holdsKeys(o.ID) }

// Unapplied returns the patches, replacements and plugins that may change the keys, but were not applied.
func (o *Object) Unapplied() []*Edit {
	return slices.DeleteFunc(slices.Clone(o.Edits), func(edit *Edit) bool {
		switch edit.Means {
		case MergePatch, JSONPatch, Plugin:
			return false
		}
		return !slices.ContainsFunc(edit.Paths, func(path string) bool { return !strings.HasPrefix(strings.TrimPrefix(path, "."), "metadata") })
	})
}

// Key returns the key with a name, or nil.
func (o *Object) Key(name string) *Key {
	return cmp.Or(o.keys[slot{name, true}], o.keys[slot{name, false}])
}

// Keys returns the keys of a ConfigMap or Secret, sorted by name.
func (o *Object) Keys() []*Key {
	return slices.DeleteFunc(o.allKeys(), func(key *Key) bool { return key != o.Key(key.Name) })
}

func (o *Object) allKeys() []*Key {
	return slices.SortedFunc(maps.Values(o.keys), func(a, b *Key) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.section, b.section))
	})
}

// Key is a key of a ConfigMap or Secret. Builds share the keys that they do not change.
type Key struct {
	Name string
	Form Form
	// Place is where its text is. A whole file and a variable have no span.
	Place
	// Owner is the object as that file names it: the manifest, the patch, the target of a JSON patch, or the generator.
	Owner k8s.ID
	// Value is the scalar in File that has an inline key's text, or a literal's NAME=TEXT.
	Value document.Node
	// Text is that of an inline key, a literal or a variable.
	Text string
	// IsBase64 is set if Text is encoded, as in the data of a Secret's manifest.
	IsBase64 bool
	// Replaces is the key that it took the place of, if any.
	Replaces *Key

	section string
}

// Form says how the text of a key is written.
type Form int

// The forms of keys.
const (
	// WholeFile is one of the files of a generator.
	WholeFile Form = iota
	// Inline is a value in a manifest or a patch, which may itself be a value in a kustomization.
	Inline
	// Literal is one of the literals of a generator.
	Literal
	// Unknown is a file that cannot be read. The key's place is its entry in the kustomization.
	Unknown
	// Variable is a line of an env file.
	Variable
)

// slot is the place of a key in its object. Kustomize keeps a Secret's stringData beside its data, and Kubernetes prefers the former.
type slot struct {
	name     string
	isString bool
}

func (k *Key) slot() slot { return slot{k.Name, k.section == sectionString} }

func (k *Key) replacing(old *Key) *Key {
	if old == nil {
		return k
	}
	c := *k
	c.Replaces = old
	return &c
}

func inlineKey(file string, owner k8s.ID, section, name string, value document.Node) *Key {
	return &Key{
		Name:     name,
		Form:     Inline,
		Place:    Place{file, value.Span()},
		Owner:    owner,
		Value:    value,
		Text:     value.Text(),
		IsBase64: section == sectionBinary || section == sectionData && owner.Kind == kindSecret,
		section:  section,
	}
}

// patchDirective is the key by which a strategic merge patch replaces or deletes the mapping around it.
const patchDirective = "$patch"

// inlineKeys returns the keys in the mapping of one section.
func inlineKeys(file string, owner k8s.ID, section string, mapping document.Node) (keys []*Key) {
	for _, f := range k8s.Fields(mapping) {
		if name := f.Key.Text(); name != patchDirective && f.Value.Kind() == document.Scalar && !isNull(f.Value) {
			keys = append(keys, inlineKey(file, owner, section, name, f.Value))
		}
	}
	return keys
}

func isNull(n document.Node) bool { return n.Kind() == document.Scalar && k8s.Value(n) == nil }
