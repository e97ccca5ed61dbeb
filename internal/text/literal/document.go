package literal

import (
	"errors"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// maxTreeNodes bounds what the aliases of a document expand to.
const maxTreeNodes = 50_000_000

var errTooLarge = errors.New("the document is too large after expanding its aliases")

// Reader converts documents. All documents of one Reader share a limit on the expansion of aliases.
type Reader struct{ nodes int }

// FromNode converts a single document with a new Reader.
func FromNode(n document.Node) (*Value, error) { return new(Reader).FromNode(n) }

// FromNode returns a document as Envoy's proto JSON reader gets it: aliases expanded, keys tagged !ignore left out, of
// repeated keys the last.
func (r *Reader) FromNode(n document.Node) (*Value, error) {
	n = n.Target()
	if r.nodes++; r.nodes > maxTreeNodes {
		return nil, errTooLarge
	}
	switch n.Kind() {
	case document.Mapping:
		return r.mapping(n)
	case document.Sequence:
		out := List()
		for c := n.First(); c.IsValid(); c = c.Next() {
			v, err := r.FromNode(c)
			if err != nil {
				return nil, err
			}
			out.Items = append(out.Items, v)
		}
		return out, nil
	}
	s := envoyjson.ReadScalar(n)
	if s.IsString {
		return String(s.Text), nil
	}
	return Bare(s.Text), nil
}

func (r *Reader) mapping(n document.Node) (*Value, error) {
	out := &Value{Kind: KindMap, Verbatim: true}
	at := map[string]int{}
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		text, ok := envoyjson.ReadKey(k)
		if !ok {
			continue
		}
		v, err := r.FromNode(k.Next())
		if err != nil {
			return nil, err
		}
		if i, again := at[text]; again {
			out.Items[i] = v
			continue
		}
		at[text] = len(out.Keys)
		out.Put(text, v)
	}
	return out, nil
}
