package report_test

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/serve/reload"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/task/serve/serveview"
)

// The canary test of the commands cannot reach what clients and servers say on a stream.
func TestEventsShowNoSecrets(t *testing.T) {
	const message = `bad header {"key":"x-api-key","value":"CANARY"} for https://user:CANARY@example.com`
	writers := map[string]func(w io.Writer, format string) error{
		"NACK": func(w io.Writer, format string) error {
			return serveview.ServeEvent(w, format, &server.Event{Kind: server.Nacked, Message: message}, layout.Options{})
		},
		"kept back": func(w io.Writer, format string) error {
			return serveview.ServeChange(w, format, &serveview.ServeState{Change: reload.Change{Kept: []reload.KeptBack{{Name: "web", Reason: message}}}}, layout.Options{})
		},
		"watch": func(w io.Writer, format string) error {
			return eventview.Watch(w, format, &eventview.WatchLine{Event: "disconnected", Text: message}, layout.Options{})
		},
		"CSDS": func(w io.Writer, _ string) error {
			return eventview.ClientConfigs(w, []xds.ClientConfig{{Resources: []xds.ClientResource{{Error: message}}}}, nil, layout.Options{})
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
