package textedit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
)

// EncodeYAML writes a value as one YAML document in block style, small mappings in flow style.
func EncodeYAML(l *literal.Value) []byte {
	s := &style{eol: "\n", step: 2, small: true, flow: flowStyle{step: 2, colon: ": ", between: ", "}}
	if l.IsScalar() || len(l.Items) == 0 {
		return []byte(s.inFlow(l, document.Node{}, s.flow, 0) + "\n")
	}
	return []byte(strings.Join(s.inBlock(l, document.Node{}, 0), "\n") + "\n")
}

// EncodeJSON writes a value as JSON, in one line or indented.
func EncodeJSON(l *literal.Value, pretty bool) ([]byte, error) {
	s := &style{json: true, flow: flowStyle{colon: ":", between: ","}}
	line := s.inFlow(l, document.Node{}, s.flow, 0)
	if !pretty {
		return []byte(line + "\n"), nil
	}
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(line), "", "  "); err != nil {
		return nil, fmt.Errorf("write JSON: %w", err)
	}
	out.WriteByte('\n')
	return out.Bytes(), nil
}
