package admindump

import (
	"encoding/json"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// FromNode is Split for a parsed document, which may be YAML and may be only a section or an entry of a dump. It leaves out what
// it does not understand. Assignments keep only the fact that they have endpoints.
func FromNode(root document.Node, sourceSize int) *Dump {
	w := nodeWriter{limit: 16*sourceSize + 1<<20}
	if envoyjson.Has(root, "configs") {
		w.write(root, 0)
	} else {
		w.text = append(w.text, `{"configs":[`...)
		w.write(root, 0)
		w.text = append(w.text, "]}"...)
	}
	var dump sections
	_ = json.Unmarshal(w.text, &dump) // it is valid JSON, and a value of the wrong type is skipped
	return dump.split()
}

// nodeWriter writes a document as JSON with the field names of the proto files.
type nodeWriter struct {
	text  []byte
	limit int // YAML aliases can expand without bound
}

// maxDepth is the depth below which values are written as null.
const maxDepth = 64

func (w *nodeWriter) write(n document.Node, depth int) {
	switch v := envoyjson.ValueOf(n); {
	case depth > maxDepth || len(w.text) > w.limit:
		w.text = append(w.text, "null"...)
	case v.Broken && v.Kind != envoyjson.Object && v.Kind != envoyjson.Array, v.Kind == envoyjson.Null:
		w.text = append(w.text, "null"...)
	case v.Kind == envoyjson.Object:
		w.writeObject(v.Node, depth)
	case v.Kind == envoyjson.Array:
		w.text = append(w.text, '[')
		for item := v.Node.First(); item.IsValid(); item = item.Next() {
			w.separate()
			w.write(item, depth+1)
		}
		w.text = append(w.text, ']')
	case v.Kind == envoyjson.Bool:
		w.text = append(w.text, v.Text...)
	default:
		w.writeString(v.Text)
	}
}

func (w *nodeWriter) writeObject(n document.Node, depth int) {
	w.text = append(w.text, '{')
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		key, _ := envoyjson.KeyText(k)
		if strings.ToLower(key) != key {
			key = protoName(key)
		}
		switch key {
		case "load_assignment", "metadata", "node", "match": // large, and not inspected
			continue
		}
		w.separate()
		w.writeString(key)
		w.text = append(w.text, ':')
		switch {
		case key == "lb_endpoints" && k.Next().Target().First().IsValid():
			w.text = append(w.text, "[{}]"...)
		case key == "static_resources": // only the names of its resources are inspected
			w.write(k.Next(), maxDepth-3)
		default:
			w.write(k.Next(), depth+1)
		}
	}
	w.text = append(w.text, '}')
}

func (w *nodeWriter) separate() {
	if last := w.text[len(w.text)-1]; last != '{' && last != '[' {
		w.text = append(w.text, ',')
	}
}

func (w *nodeWriter) writeString(s string) {
	quoted, _ := json.Marshal(s) // strings always encode
	w.text = append(w.text, quoted...)
}
