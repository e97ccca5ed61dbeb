package render

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/task/reload"
	"github.com/edsctl/edsctl/pkg/xds"
	"github.com/edsctl/edsctl/pkg/xds/serve"
)

// The canary test of the commands cannot reach what clients and servers say on a stream.
func TestEventsShowNoSecrets(t *testing.T) {
	const message = `bad header {"key":"x-api-key","value":"CANARY"} for https://user:CANARY@example.com`
	writers := map[string]func(w io.Writer, format string) error{
		"NACK": func(w io.Writer, format string) error {
			return ServeEvent(w, format, &serve.Event{Kind: serve.Nacked, Message: message}, Options{})
		},
		"kept back": func(w io.Writer, format string) error {
			return ServeChange(w, format, &ServeState{Change: reload.Change{Kept: []reload.KeptBack{{Name: "web", Reason: message}}}}, Options{})
		},
		"watch": func(w io.Writer, format string) error {
			return Watch(w, format, &WatchLine{Event: "disconnected", Text: message}, Options{})
		},
		"CSDS": func(w io.Writer, _ string) error {
			return ClientConfigs(w, []xds.ClientConfig{{Resources: []xds.ClientResource{{Error: message}}}}, nil, Options{})
		},
	}
	for name, write := range writers {
		for _, format := range []string{"text", "ndjson"} {
			var out bytes.Buffer
			if err := write(&out, format); err != nil {
				t.Fatal(err)
			}
			if got := out.String(); strings.Contains(got, "CANARY") || !strings.Contains(got, "user:[redacted]@example.com") {
				t.Errorf("%s as %s: %s", name, format, got)
			}
			if format == "ndjson" && name != "CSDS" && !json.Valid(out.Bytes()) {
				t.Errorf("%s is not JSON: %s", name, &out)
			}
		}
	}
}
