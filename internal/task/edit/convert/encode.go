package convert

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Formats lists the formats that are written, the default first.
func Formats() []eds.Format {
	return []eds.Format{eds.YAML, eds.JSON, eds.JSONLines, eds.TextProto, eds.Binary}
}

// written is a message to write: an assignment, or something around assignments. Its text and binary forms agree.
type written interface {
	json() (*literal.Value, error)
	wire() ([]byte, error)
	text(w *textpb.Writer)
}

// message is a protobuf message of any API version.
type message struct{ proto.Message }

func (m message) json() (*literal.Value, error) { return literal.FromMessage(m.Message) }

func (m message) wire() ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(m.Message)
}

func (m message) text(w *textpb.Writer) { w.Message(m.ProtoReflect()) }

// around is a message that holds others: the fields of base, and a field with the inner ones. All API versions give
// these fields the same names and numbers, so the types of base are those of v3.
type around struct {
	base     proto.Message // nil: no other fields
	name     string
	number   protowire.Number
	repeated bool
	inner    []written
}

func (a around) json() (*literal.Value, error) {
	out := literal.Map()
	if a.base != nil {
		var err error
		if out, err = literal.FromMessage(a.base); err != nil {
			return nil, err
		}
	}
	list := literal.List()
	for _, in := range a.inner {
		v, err := in.json()
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, v)
	}
	switch {
	case a.repeated && (len(list.Items) > 0 || len(out.Items) == 0):
		out.Put(a.name, list)
	case !a.repeated && len(list.Items) > 0:
		out.Put(a.name, list.Items[0])
	}
	return out, nil
}

func (a around) wire() ([]byte, error) {
	var out []byte
	if a.base != nil {
		var err error
		if out, err = (message{a.base}).wire(); err != nil {
			return nil, err
		}
	}
	for _, in := range a.inner {
		b, err := in.wire()
		if err != nil {
			return nil, err
		}
		out = protowire.AppendBytes(protowire.AppendTag(out, a.number, protowire.BytesType), b)
	}
	return out, nil
}

func (a around) text(w *textpb.Writer) {
	if a.base != nil {
		w.Message(a.base.ProtoReflect())
	}
	for _, in := range a.inner {
		w.Block(a.name, func() { in.text(w) })
	}
}

// typed is a message in an Any.
type typed struct {
	url   string
	inner written
}

func (t typed) json() (*literal.Value, error) {
	v, err := t.inner.json()
	if err != nil {
		return nil, err
	}
	out := literal.Map()
	out.Put("@type", literal.String(t.url))
	for i, k := range v.Keys {
		out.Put(k, v.Items[i])
	}
	return out, nil
}

func (t typed) wire() ([]byte, error) {
	b, err := t.inner.wire()
	if err != nil {
		return nil, err
	}
	out := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), t.url)
	if len(b) > 0 {
		out = protowire.AppendBytes(protowire.AppendTag(out, 2, protowire.BytesType), b)
	}
	return out, nil
}

func (t typed) text(w *textpb.Writer) {
	w.Block("["+t.url+"]", func() { t.inner.text(w) })
}

// encode writes messages in one output: documents of YAML, a JSON value (a list when there are several), JSON lines, or
// the one message in text or binary protobuf, which cannot hold several.
func encode(format eds.Format, list []written) ([]byte, error) {
	switch format {
	case eds.TextProto, eds.Binary:
		if len(list) != 1 {
			return nil, &SeveralError{Format: format, Count: len(list)}
		}
		return encodeProto(format, list[0])
	}
	values := make([]*literal.Value, len(list))
	for i, m := range list {
		var err error
		if values[i], err = m.json(); err != nil {
			return nil, err
		}
	}
	return encodeValues(format, values)
}

// encodeValues writes values as YAML, JSON or JSON lines.
func encodeValues(format eds.Format, values []*literal.Value) ([]byte, error) {
	var out []byte
	switch format {
	case eds.YAML:
		for i, v := range values {
			if i > 0 {
				out = append(out, "---\n"...)
			}
			out = append(out, textedit.EncodeYAML(v)...)
		}
		return out, nil
	case eds.JSONLines:
		for _, v := range values {
			line, err := textedit.EncodeJSON(v, false)
			if err != nil {
				return nil, err
			}
			out = append(out, line...)
		}
		return out, nil
	}
	if len(values) == 1 {
		return textedit.EncodeJSON(values[0], true)
	}
	return textedit.EncodeJSON(literal.List(values...), true)
}

func encodeProto(format eds.Format, m written) ([]byte, error) {
	if format == eds.Binary {
		return m.wire()
	}
	w := &textpb.Writer{}
	m.text(w)
	return w.Bytes(), nil
}

// SeveralError tells that a format holds one message only.
type SeveralError struct {
	Format eds.Format
	Count  int
}

func (e *SeveralError) Error() string {
	return fmt.Sprintf("%s can hold only one message; found %d", e.Format, e.Count)
}

// EncodeMessages writes messages as they are: several in YAML documents, a JSON list or JSON lines; in text and binary
// protobuf just one.
func EncodeMessages(format eds.Format, list ...proto.Message) ([]byte, error) {
	out := make([]written, len(list))
	for i, m := range list {
		out[i] = message{m}
	}
	return encode(format, out)
}

// EncodeList writes messages as one YAML or JSON list, also when there is just one.
func EncodeList(format eds.Format, list ...proto.Message) ([]byte, error) {
	all := literal.List()
	for _, m := range list {
		v, err := literal.FromMessage(m)
		if err != nil {
			return nil, err
		}
		all.Items = append(all.Items, v)
	}
	return encodeValues(format, []*literal.Value{all})
}
