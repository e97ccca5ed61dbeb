package eds

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// noteObject remembers the name of a mapping that is a Kubernetes object with a spec.
func (r *reader) noteObject(n document.Node) {
	spec := envoyjson.Child(n, "spec")
	if !spec.IsValid() || recognise(n) != ShapeEmbedded {
		return
	}

	if r.specNames == nil {
		r.specNames = map[document.Node]string{}
	}
	r.specNames[spec.Target()] = envoyjson.TextOf(envoyjson.Child(n, "metadata"), "name")
}

// inheritName fills in the name field of a resource that is the spec of a Kubernetes object and has no name of its own.
func (r *reader) inheritName(n document.Node, resource proto.Message, field protoreflect.Name) {
	name := r.specNames[n]
	if name == "" {
		return
	}

	m := resource.ProtoReflect()
	if fd := m.Descriptor().Fields().ByName(field); !m.Has(fd) {
		m.Set(fd, protoreflect.ValueOfString(name))
	}
}
