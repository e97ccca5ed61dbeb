package decode

import (
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// Protobuf's reader parses JSON as it goes by the types that it wants (json/internal/parser.cc), so what it says of
// broken text depends on the place, and a value of a wrong type before that comes first. The decoder finds both out when
// it reads the document up to where it is broken.

// endsBroken tells whether a node is where the document is broken, or around that.
func endsBroken(n document.Node) bool {
	for {
		last := document.Node{}
		for c := n.First(); c.IsValid(); c = c.Next() {
			last = c
		}
		if !last.IsValid() {
			return n.Kind() == document.Broken
		}
		n = last
	}
}

// stops tells whether a broken value is an error whatever its type: at the end of the text, and a word that begins like
// null. It is reported.
func (d *Decoder) stops(v envoyjson.Value) bool {
	if v.Text != "" && v.Kind != envoyjson.Null {
		return false
	}
	d.broke(v.Node)
	return true
}

// brokenNumber tells whether a value that may be a number or a string is broken, rather than of another kind.
func (d *Decoder) brokenNumber(v envoyjson.Value) bool {
	if v.Kind != envoyjson.Number && v.Kind != envoyjson.String && v.Kind != envoyjson.Invalid {
		return false
	}
	d.broke(v.Node)
	return true
}

// brokenOfValue reports a scalar in a google.protobuf.Value. The name of its field is a step of Envoy's paths.
func (d *Decoder) brokenOfValue(v envoyjson.Value) {
	f := frame{name: "number_value", typ: "double", index: -1}
	if v.Kind == envoyjson.Bool {
		f = frame{name: "bool_value", typ: "bool", index: -1}
	}
	d.frames = append(d.frames, f)
	d.broke(v.Node)
	d.frames = d.frames[:len(d.frames)-1]
}

// broke reports the place where the document is broken.
func (d *Decoder) broke(n document.Node) {
	p := d.problem(n, "value-type", "invalid syntax")
	p.Envoy.Message = d.SyntaxErrorText()
	d.hardProblem(p)
}

// SyntaxErrorText is Envoy's text of the error in the document. A few texts stand alone.
func (d *Decoder) SyntaxErrorText() string {
	if d.SyntaxError == "unexpected EOF" || strings.HasPrefix(d.SyntaxError, "extraneous characters") {
		return d.parseText(d.SyntaxError)
	}
	return d.jsonText(d.SyntaxError)
}
