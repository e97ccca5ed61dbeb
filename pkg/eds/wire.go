package eds

import (
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Wire decodes an assignment that a management server sent: the bytes in an Any, of the API version that its type URL
// tells. The shape says which variant of response it came in, and resp what else was in that. Source and origin are those
// of the loader. Bytes that are no assignment give an absent resource with the problem, as with Load.
func (l *Loader) Wire(body []byte, v envoyapi.APIVersion, s Shape, resp *Response) *Resource {
	r := &reader{Loader: l, file: &File{Resources: make([]*Resource, 0, 1)}}
	r.addBytes(body, placement{shape: s, version: v, response: resp})
	return r.file.Resources[0]
}

// WireWithout is the resource of a response that holds no assignment, for what there is to report of it: a body of another
// type, or none (nil).
func (l *Loader) WireWithout(body *anypb.Any, s Shape, resp *Response) *Resource {
	r := &reader{Loader: l, file: &File{}}
	r.foreign(body, s, resp)
	return r.file.Resources[0]
}
