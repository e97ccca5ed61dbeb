package k8s

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

// HiddenData takes the place of base64 values in the source lines of findings.
const HiddenData = `"[base64 data]"`

// DecodeData finds the base64 values of Secrets and ConfigMaps whose content is wanted. If there are any, it returns the text
// with all base64 values hidden, and the replacements that put the wanted ones there as plain strings. Lines keep their numbers.
func DecodeData(text []byte, wanted func(content []byte) bool) (hidden []byte, decoded []placeholder.Replacement) {
	mentions := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	if !mentions("kind") {
		return text, nil
	}
	if !mentions("Secret") && !mentions("binaryData") {
		return text, nil
	}

	docs, _ := Parse(text, document.Limits{})                 // the loader reports syntax errors
	if len(docs) == 0 || len(docs[0].Source()) != len(text) { // or it was converted from UTF-16
		return text, nil
	}

	at := diag.Position{Line: 1, Column: 1}
	var copied, counted int
	for _, n := range encodedValues(docs) {
		start, end := n.Offsets()
		if start < copied || start == end { // reached again through an alias, or absent
			continue
		}
		hidden = append(hidden, text[copied:start]...)
		at = advance(at, hidden[counted:])
		counted = len(hidden)
		if content, ok := quotedContent(n.Text(), wanted); ok {
			span := diag.Span{Start: at, End: diag.Position{Line: at.Line, Column: at.Column + len(HiddenData)}}
			mark := placeholder.Mark{Start: len(hidden), End: len(hidden) + len(HiddenData), Span: span, Text: HiddenData}
			decoded = append(decoded, placeholder.Replacement{Mark: mark, Value: content})
		}
		hidden = append(hidden, HiddenData+strings.Repeat("\n", bytes.Count(text[start:end], []byte("\n")))...)
		copied = end
	}

	if len(decoded) == 0 {
		return text, nil
	}
	return append(hidden, text[copied:]...), decoded
}

// advance returns the position after a text that starts at p.
func advance(p diag.Position, text []byte) diag.Position {
	if i := bytes.LastIndexByte(text, '\n'); i >= 0 {
		p = diag.Position{Line: p.Line + bytes.Count(text, []byte("\n")), Column: 1}
		text = text[i+1:]
	}
	p.Column += utf8.RuneCount(text)
	return p
}

// encodedValues returns the base64 values of all objects, in the order of the text.
func encodedValues(docs []*document.Document) (values []document.Node) {
	for _, o := range Objects(docs...) {
		field := "binaryData"
		if o.Kind == "Secret" {
			field = "data"
		}
		for _, f := range Fields(Child(o.Node, field)) {
			if f.Value.Kind() == document.Scalar {
				values = append(values, f.Value)
			}
		}
	}
	slices.SortFunc(values, func(a, b document.Node) int { // aliases and merge keys lead backwards
		startA, _ := a.Offsets()
		startB, _ := b.Offsets()
		return cmp.Compare(startA, startB)
	})
	return values
}

// quotedContent returns base64 data as a quoted string if it is text and is wanted.
func quotedContent(encoded string, wanted func([]byte) bool) (string, bool) {
	data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(encoded), ""))
	if err != nil || !utf8.Valid(data) || !wanted(data) {
		return "", false
	}
	quoted, err := json.Marshal(string(data))
	return string(quoted), err == nil
}
