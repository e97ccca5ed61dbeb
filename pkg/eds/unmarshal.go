package eds

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Unmarshal decodes a YAML or JSON document into any Envoy message by the rules that Load applies to files: enum names
// in any case, a single value in place of a list, unknown fields ignored.
//
// Values that cannot be decoded are left out of m and returned as problems. The error is for text that cannot be parsed.
func (l *Loader) Unmarshal(src []byte, m proto.Message) ([]diag.Problem, error) {
	problems, err := l.UnmarshalStrictly(src, m)
	return slices.DeleteFunc(problems, func(p diag.Problem) bool { return !decode.IsFatal(p.Rule) }), err
}

// UnmarshalStrictly is Unmarshal, but also returns unknown fields and enum names as problems.
func (l *Loader) UnmarshalStrictly(src []byte, m proto.Message) ([]diag.Problem, error) {
	doc, err := l.firstDocument(src)
	if err != nil {
		return nil, err
	}
	d := (&reader{Loader: l}).newDecoder(decode.Location{Root: string(proto.MessageName(m))})
	d.IsCustomType = nil // the caller needs to know of every value that is left out
	d.Decode(doc.Root, m)
	return slices.DeleteFunc(d.Problems, func(p diag.Problem) bool { return !decode.RefusesBootstrap(p) }), nil
}

func (l *Loader) firstDocument(src []byte) (*document.Document, error) {
	if l.opts.Format == JSON {
		return document.ParseJSON(src, l.opts.Limits)
	}
	docs, err := document.Parse(src, l.opts.Limits)
	if len(docs) == 0 {
		return nil, cmp.Or(err, errors.New("the document is empty"))
	}
	return docs[0], nil
}
