package workspace

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/placeholder"
)

// hiddenData takes the place of base64 values in the source lines of findings.
const hiddenData = `"[base64 data]"`

// decodeSecrets finds Envoy configuration in the base64 values of Secrets and ConfigMaps. If there is any, it returns the text
// with all those values hidden, and the replacements that put the configuration there as plain strings.
func decodeSecrets(text []byte) (hidden []byte, decoded []placeholder.Replacement) {
	if !bytes.Contains(text, []byte("kind")) || !bytes.Contains(text, []byte("Secret")) && !bytes.Contains(text, []byte("binaryData")) {
		return text, nil
	}
	docs, _ := document.Parse(text, document.Limits{}) // the loader reports syntax errors
	var values []document.Node
	for _, doc := range docs {
		if len(doc.Source()) == len(text) { // otherwise it was converted from UTF-16
			values = append(values, encodedValues(doc.Root)...)
		}
	}
	copied, at, counted := 0, diag.Position{Line: 1, Column: 1}, 0
	for _, n := range values {
		start, end := n.Offsets()
		if start < copied || start == end { // reached again through an alias, or absent
			continue
		}
		hidden = append(hidden, text[copied:start]...)
		at, counted = advance(at, hidden[counted:]), len(hidden)
		if config, ok := decodeConfig(n.Text()); ok {
			span := diag.Span{Start: at, End: diag.Position{Line: at.Line, Column: at.Column + len(hiddenData)}}
			mark := placeholder.Mark{Start: len(hidden), End: len(hidden) + len(hiddenData), Span: span, Text: hiddenData}
			decoded = append(decoded, placeholder.Replacement{Mark: mark, Value: config})
		}
		hidden, copied = append(hidden, hiddenData+strings.Repeat("\n", bytes.Count(text[start:end], []byte("\n")))...), end
	}
	if len(decoded) == 0 {
		return text, nil
	}
	return append(hidden, text[copied:]...), decoded
}

// advance returns the position after a text that starts at p.
func advance(p diag.Position, text []byte) diag.Position {
	if i := bytes.LastIndexByte(text, '\n'); i >= 0 {
		p, text = diag.Position{Line: p.Line + bytes.Count(text, []byte("\n")), Column: 1}, text[i+1:]
	}
	p.Column += utf8.RuneCount(text)
	return p
}

// encodedValues returns the base64 values of a Kubernetes object, or of the items of a list.
func encodedValues(root document.Node) (values []document.Node) {
	for _, object := range slices.Concat(envoyjson.Items(root), envoyjson.Items(envoyjson.Child(root, "items"))) {
		field := "binaryData"
		if envoyjson.TextOf(object, "kind") == "Secret" || envoyjson.TextOf(root, "kind") == "SecretList" {
			field = "data"
		}
		data := envoyjson.Child(object, field).Target()
		for key := data.First(); key.IsValid() && data.Kind() == document.Mapping; key = key.Next().Next() {
			if key.Next().Kind() == document.Scalar {
				values = append(values, key.Next())
			}
		}
	}
	return values
}

// decodeConfig returns base64 data as a quoted string if it is Envoy configuration.
func decodeConfig(encoded string) (string, bool) {
	data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(encoded), ""))
	if err != nil || !utf8.Valid(data) || !mentionsEnvoy(data) && !bytes.Contains(data, []byte("cluster_name")) {
		return "", false
	}
	quoted, err := json.Marshal(string(data))
	return string(quoted), err == nil
}
