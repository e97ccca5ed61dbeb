package decode

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// stringOfValue writes the string in a google.protobuf.Value. The name of its field is a step of Envoy's paths.
func (d *Decoder) stringOfValue(v envoyjson.Value) {
	d.frames = append(d.frames, frame{name: "string_value", typ: "string", index: -1})
	text, ok := d.stringValue(v)
	d.frames = d.frames[:len(d.frames)-1]
	if ok {
		d.out = protowire.AppendTag(d.out, 3, protowire.BytesType)
		d.out = protowire.AppendString(d.out, text)
	}
}
