package k8s

import (
	"bytes"
	"cmp"
	"io/fs"
	"slices"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// IsManifest reports whether a text has Kubernetes objects. Ordinary YAML counts even if it cannot be parsed.
func IsManifest(text []byte) bool {
	text = document.ToUTF8(text)
	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	switch {
	case !has("apiVersion"):
		return false
	case bytes.HasPrefix(text, []byte("apiVersion:")), has("\napiVersion:"):
		return true
	case !has("ConfigMap") && !has(`"Secret"`): // spares large dumps the parser
		return false
	}

	docs, _ := Parse(text, document.Limits{}) // in JSON or indented, the words may also be in Envoy's metadata
	return len(Objects(docs...)) > 0
}

// Key is an entry in the data of a ConfigMap or Secret, which a pod sees as a file.
type Key struct {
	Object Object
	Name   string
	Value  document.Node
	Data   document.Node // the mapping around it
}

// Keys returns the keys of all ConfigMaps and Secrets.
func Keys(docs ...*document.Document) (keys []Key) {
	for _, o := range Objects(docs...) {
		if o.Is("", "ConfigMap", "Secret") {
			keys = append(keys, o.keys()...)
		}
	}
	return keys
}

// keys returns them in the order of their text.
func (o Object) keys() (keys []Key) {
	for _, section := range Fields(o.Node) {
		if name := section.Key.Text(); name != "data" && name != "stringData" {
			continue
		}
		for _, f := range Fields(section.Value) {
			if f.Value.Kind() == document.Scalar {
				keys = append(keys, Key{o, f.Key.Text(), f.Value, section.Value})
			}
		}
	}
	return keys
}

var bootstrapSection = lazy.Regexp(`(?m)^[^#\n]*(static|dynamic)(_r|R)esources`)

// SharedKeys returns the keys that a path in another object can mean. An object with a bootstrap keeps its keys to that proxy.
func SharedKeys(docs ...*document.Document) (keys []Key) {
	isBootstrap := func(k Key) bool {
		text := k.Value.TextBytes()
		mayHaveSection := bytes.Contains(text, []byte("ic_resources")) || bytes.Contains(text, []byte("icResources"))
		return mayHaveSection && bootstrapSection().Match(text)
	}

	for _, o := range Objects(docs...) {
		if own := o.keys(); !slices.ContainsFunc(own, isBootstrap) {
			keys = append(keys, own...)
		}
	}
	return keys
}

// KeyAt returns the index of the key whose value has a position, or -1. The keys must be in the order of their text.
func KeyAt(keys []Key, at diag.Position) int {
	i, _ := slices.BinarySearchFunc(keys, at, func(k Key, at diag.Position) int { return comparePositions(k.Value.Span().End, at) })
	if i == len(keys) || comparePositions(at, keys[i].Value.Span().Start) < 0 {
		return -1
	}
	return i
}

func comparePositions(a, b diag.Position) int {
	return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}

// NamespaceOf returns the namespace of the object around a node.
func NamespaceOf(n document.Node) (namespace string) {
	at, _ := n.Offsets()
	for _, o := range Objects(n.Document()) {
		if start, _ := o.Node.Offsets(); start <= at {
			namespace = o.Namespace
		}
	}
	return namespace
}

// StoredKey is a key in a manifest file. It has no nodes, so that goroutines can share it.
type StoredKey struct {
	Object      ID
	Name, Value string
	File        string
	Manifest    []byte // the text of the file
}

// StoredIn returns the key as one of a file with some text.
func (k Key) StoredIn(file string, text []byte) StoredKey {
	return StoredKey{Object: k.Object.ID, Name: k.Name, Value: k.Value.Text(), File: file, Manifest: text}
}

func (k StoredKey) String() string { return k.Object.String() + " in " + k.File }

// NoFileError says that a path in a manifest is no plain file, and offers the keys that it can mean instead.
type NoFileError struct {
	// Keys takes the namespace of the object that has the path, and the name of the resource that is wanted, if any.
	Keys func(namespace, resource string) []StoredKey
}

func (*NoFileError) Error() string { return fs.ErrNotExist.Error() }

func (*NoFileError) Unwrap() error { return fs.ErrNotExist }
