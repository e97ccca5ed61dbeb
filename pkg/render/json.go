package render

import (
	"bufio"
	"encoding/json"
	"io"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
)

// formatVersion of all JSON documents. Fields are added, none renamed or removed, while it stays.
const formatVersion = "1"

// byClient has one value for each of diag.Clients, under its name.
type byClient[T any] struct {
	Envoy T `json:"envoy"`
	GRPC  T `json:"grpc"`
}

// writeJSON writes one indented document. Text is written as it is: it does not end up in HTML.
func writeJSON(w io.Writer, doc any) error {
	buffered := bufio.NewWriter(w)
	enc := json.NewEncoder(escape.JSONWriter{Raw: buffered})
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(doc); err != nil {
		return err
	}
	return buffered.Flush()
}
