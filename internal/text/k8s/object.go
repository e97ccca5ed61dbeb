// Package k8s reads Kubernetes objects as kubectl does, and keeps their positions. Envoy's rules for scalars and merge keys
// are different, so use this package and not envoyjson for the nodes of an object.
package k8s

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ID identifies an object. What a manifest leaves out is empty, and so is the core group.
type ID struct{ Group, Kind, Namespace, Name string }

// Is reports whether the object has a group and one of some kinds.
func (id ID) Is(group string, kinds ...string) bool {
	return id.Group == group && slices.Contains(kinds, id.Kind)
}

// MayShareNamespace reports whether two objects can be in one namespace. One that names none gets it when it is applied.
func (id ID) MayShareNamespace(other ID) bool {
	return id.Namespace == other.Namespace || id.Namespace == "" || other.Namespace == ""
}

// Ref returns NAMESPACE/NAME, or NAME without a namespace.
func (id ID) Ref() string { return strings.TrimPrefix(id.Namespace+"/"+id.Name, "/") }

// String returns a label such as "Service shop/cart".
func (id ID) String() string { return strings.TrimSpace(cmp.Or(id.Kind, "object") + " " + id.Ref()) }

// Object is a Kubernetes object in a file.
type Object struct {
	ID
	APIVersion string
	Node       document.Node
}

// Metadata has the parts of an object's metadata that controllers act on.
type Metadata struct {
	Name              string      `json:"name"`
	Namespace         string      `json:"namespace,omitempty"`
	Labels            Labels      `json:"labels,omitempty"`
	Annotations       Labels      `json:"annotations,omitempty"`
	CreationTimestamp time.Time   `json:"creationTimestamp,omitzero"`
	DeletionTimestamp time.Time   `json:"deletionTimestamp,omitzero"`
	OwnerReferences   []Reference `json:"ownerReferences,omitempty"`
}

// Span returns the object's place in its file.
func (o Object) Span() diag.Span { return o.Node.Span() }

// Parse reads YAML documents, or JSON values in a row as jq prints them. After a *document.SyntaxError it returns the
// documents before the error.
func Parse(data []byte, limits document.Limits) ([]*document.Document, error) {
	if docs, err := document.ParseJSONLines(data, limits); err == nil {
		return docs, nil
	}
	return document.ParseYAML(data, limits)
}

// Objects returns the objects of documents in order, with Lists and arrays replaced by their items. A mapping counts as an
// object if it has a kind or an apiVersion, or is in a List.
func Objects(docs ...*document.Document) []Object {
	var objects []Object
	for _, doc := range docs {
		for _, n := range append(Items(doc.Root), doc.Root) {
			objects = appendObjects(objects, n, Object{})
		}
	}
	return objects
}

// appendObjects appends an object or the items of a List. The items of a typed list, such as a PodList, may lack their
// apiVersion and kind.
func appendObjects(objects []Object, n document.Node, list Object) []Object {
	if n.Kind() != document.Mapping {
		return objects
	}
	o := objectIn(list, n)
	switch {
	case o.isList():
		for _, item := range Items(Child(n, "items")) {
			objects = appendObjects(objects, item, o)
		}
	case o.APIVersion != "" || o.Kind != "" || list.Kind != "":
		objects = append(objects, o)
	}
	return objects
}

// ObjectOf reads a mapping as an object, wherever it is.
func ObjectOf(n document.Node) Object { return objectIn(Object{}, n) }

func objectIn(list Object, n document.Node) Object {
	o := Object{Node: n, APIVersion: cmp.Or(Text(n, "apiVersion"), list.APIVersion)}
	o.Kind = cmp.Or(Text(n, "kind"), strings.TrimSuffix(list.Kind, "List"))
	o.Namespace = Text(n, "metadata", "namespace")
	o.Name = Text(n, "metadata", "name")
	if group, _, found := strings.Cut(o.APIVersion, "/"); found {
		o.Group = group
	}
	return o
}

// isList tells a list from an object whose kind merely ends in List, which has a name and no items.
func (o Object) isList() bool {
	items := Child(o.Node, "items")
	if !items.IsValid() {
		return strings.HasSuffix(o.Kind, "List") && o.Name == ""
	}
	return items.Kind() == document.Sequence && (o.Kind == "" || strings.HasSuffix(o.Kind, "List"))
}
