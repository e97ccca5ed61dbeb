package report

import (
	"bufio"
	"encoding/json"
	"io"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// FormatVersion of all JSON documents. Fields are added, none renamed or removed, while it stays.
const FormatVersion = "1"

// ByClient has one value for each of diag.Clients, under its name.
type ByClient[T any] struct {
	Envoy T `json:"envoy"`
	GRPC  T `json:"grpc"`
}

// WriteJSON writes one indented document. Text is written as it is: it does not end up in HTML.
func WriteJSON(w io.Writer, doc any) error {
	buffered := bufio.NewWriter(w)
	enc := json.NewEncoder(escape.JSONWriter{Raw: buffered})
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(doc); err != nil {
		return err
	}
	return buffered.Flush()
}
