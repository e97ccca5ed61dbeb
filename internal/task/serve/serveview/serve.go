// Package serveview writes a line for each change of what is served, and for each event of a client.
package serveview

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/serve/reload"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// ServeFormats names the formats of ServeEvent and ServeChange, the default first.
func ServeFormats() []string { return []string{"text", "ndjson"} }

// ServeState is a change of what is served, with what the command adds to it.
type ServeState struct {
	reload.Change
	Address  string // set once, at the start
	TLS      bool
	Findings []ServeFinding // about Updated
}

// ServeFinding is a part of an update that a connected Envoy does not apply.
type ServeFinding struct {
	Name     string `json:"name"`
	Rule     string `json:"rule"`
	Severity string `json:"severity"`
	Message  string `json:"message"`
	Hint     string `json:"hint,omitempty"`
}

type serveStateJSON struct {
	FormatVersion  string            `json:"format_version"`
	Event          string            `json:"event"` // always "serving"
	Address        string            `json:"address,omitempty"`
	TLS            bool              `json:"tls,omitempty"`
	Served         int               `json:"served"` // the number of assignments
	Added          []string          `json:"added,omitempty"`
	Updated        []string          `json:"updated,omitempty"`
	Removed        []string          `json:"removed,omitempty"`
	Kept           []reload.KeptBack `json:"kept_back,omitempty"`                // what was skipped
	KeptOver       []string          `json:"kept_back_over,omitempty"`           // no longer skipped
	Problem        string            `json:"problem,omitempty"`                  // a new problem with the paths
	ProblemOver    string            `json:"problem_over,omitempty"`             // a resolved one
	Findings       []ServeFinding    `json:"findings,omitempty"`                 // changes that Envoy does not apply
	WeightsIgnored []string          `json:"locality_weights_ignored,omitempty"` // by their default cluster
	Emptied        []string          `json:"emptied,omitempty"`                  // updated, and now without hosts
	Held           []string          `json:"held,omitempty"`                     // not pushed yet, because the file is missing or may be unfinished
}

// ServeChange writes a change of what is served.
func ServeChange(w io.Writer, format string, s *ServeState, o layout.Options) error {
	s = redact.Report(s)
	if format == "ndjson" {
		return report.WriteJSONLine(w, serveStateJSON{
			"1", "serving", s.Address, s.TLS, len(s.Served), s.Added, s.Updated, s.Removed,
			s.Kept, s.KeptOver, s.Problem, s.ProblemOver, s.Findings, s.WeightsIgnored, s.Emptied, s.Held,
		})
	}
	p := layout.Palette(o.Color)
	var b strings.Builder
	if s.Address != "" {
		how := "plaintext"
		if s.TLS {
			how = "TLS"
		}
		fmt.Fprintf(&b, "serving %s on %s (%s)\n", escape.Count(len(s.Served), "assignment"), s.Address, how)
	}
	for _, part := range []struct {
		what  string
		names []string
	}{{"added", s.Added}, {"updated", s.Updated}, {"removed", s.Removed}} {
		if len(part.names) > 0 && s.Address == "" {
			fmt.Fprintf(&b, "%s %s\n", part.what, layout.Printable(strings.Join(part.names, ", ")))
		}
	}
	for _, name := range s.Emptied {
		fmt.Fprintf(&b, "%s %s has no hosts now\n", p.Paint("warning:", layout.Bold|layout.Yellow), layout.Printable(name))
	}
	if len(s.Held) > 0 {
		fmt.Fprintf(&b, "%s %s for up to 5s: a file is missing or may be unfinished\n",
			p.Paint("holding back", layout.Bold|layout.Yellow), layout.Printable(strings.Join(s.Held, ", ")))
	}
	for _, f := range s.Findings {
		fmt.Fprintf(&b, "%s %s: %s [%s]\n", p.Paint(f.Severity+":", layout.Bold|layout.Yellow), layout.OneLine(f.Name), layout.OneLine(f.Message), f.Rule)
		if f.Hint != "" {
			fmt.Fprintf(&b, "hint: %s\n", layout.OneLine(f.Hint))
		}
	}
	if len(s.WeightsIgnored) > 0 {
		fmt.Fprintf(&b, "note: Envoy ignores the locality weights of %s\n      to use them, pass --cluster FILE with %s\n",
			layout.Printable(phrase.List(s.WeightsIgnored, phrase.Many)), remedy.DefaultLocalityWeights)
	}
	if len(s.KeptOver) > 0 {
		fmt.Fprintf(&b, "%s %s\n", p.Paint("no longer skipped:", layout.Bold|layout.Green), layout.Printable(strings.Join(s.KeptOver, ", ")))
	}
	for _, k := range s.Kept {
		name, what := k.Name, "not served"
		if k.Part {
			name = "part of " + name
		}
		if k.Serving {
			what = "serving the last good version"
		}
		fmt.Fprintf(&b, "%s %s (%s): %s\n", p.Paint("skipped", layout.Bold|layout.Yellow), layout.Printable(name), what, layout.Printable(k.Reason))
	}
	if s.ProblemOver != "" {
		fmt.Fprintf(&b, "%s %s\n", p.Paint("resolved:", layout.Bold|layout.Green), layout.Printable(s.ProblemOver))
	}
	if s.Problem != "" {
		fmt.Fprintf(&b, "%s %s\n", p.Paint("problem:", layout.Bold|layout.Red), layout.Printable(s.Problem))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

type serveEventJSON struct {
	FormatVersion string `json:"format_version"`
	// Event is connected, disconnected, subscribed, fetched, pushed, ack, nack, withheld or downgraded. The last lists what an older
	// API version lacks.
	Event       string    `json:"event"`
	Time        time.Time `json:"time"`
	Stream      int64     `json:"stream,omitempty"`
	Delta       bool      `json:"delta,omitempty"`
	NodeID      string    `json:"node_id,omitempty"`
	NodeCluster string    `json:"node_cluster,omitempty"`
	Agent       string    `json:"user_agent,omitempty"`
	Peer        string    `json:"peer,omitempty"`
	TypeURL     string    `json:"type_url,omitempty"` // the v3 type, except in downgraded
	Version     string    `json:"version_info,omitempty"`
	Names       []string  `json:"resource_names,omitempty"` // in subscribed, only the added names
	Removed     []string  `json:"removed,omitempty"`
	Message     string    `json:"message,omitempty"`
}

// ServeEvent writes what happened between the server and a client.
func ServeEvent(w io.Writer, format string, ev *server.Event, o layout.Options) error {
	ev = redact.Report(ev)
	if format == "ndjson" {
		names := ev.Names
		return report.WriteJSONLine(w, serveEventJSON{
			"1", string(ev.Kind), ev.Time.UTC(), ev.Stream, ev.Delta,
			ev.Client.NodeID, ev.Client.Cluster, ev.Client.Agent, ev.Client.Address,
			ev.TypeURL, ev.Version, names, ev.Removed, ev.Message,
		})
	}
	_, err := fmt.Fprintf(w, "%s %s\n", ev.Time.Format("15:04:05.000"), serveText(ev, layout.Palette(o.Color)))
	return err
}

// serveText is what a line says of an event: without control characters but those that paint.
func serveText(ev *server.Event, p layout.Palette) string {
	who := ev.Client.NodeID
	if who == "" {
		who = ev.Client.Address
	}
	who = layout.OneLine(who)
	kind := layout.OneLine(report.ShortType(ev.TypeURL))
	switch ev.Kind {
	case server.Connected:
		return fmt.Sprintf("%s %s (%s) from %s", p.Paint("connected", layout.Bold), who, layout.OneLine(ev.Client.Agent), ev.Client.Address)
	case server.Disconnected:
		return fmt.Sprintf("%s %s", p.Paint("disconnected", layout.Bold), who)
	case server.Subscribed, server.Fetched:
		var parts []string
		if len(ev.Names) > 0 {
			parts = append(parts, strings.Join(ev.Names, ", "))
		}
		if len(ev.Removed) > 0 {
			parts = append(parts, "no longer "+strings.Join(ev.Removed, ", "))
		}
		if len(parts) == 0 {
			parts = []string{"all"}
		}
		return fmt.Sprintf("%s %s %s: %s", who, ev.Kind, kind, layout.OneLine(strings.Join(parts, "; ")))
	case server.Pushed:
		text := fmt.Sprintf("%s pushed %s version %q: %s", who, kind, report.ShortVersion(ev.Version), escape.Count(len(ev.Names), "resource"))
		if len(ev.Removed) > 0 {
			text += fmt.Sprintf(", %d removed", len(ev.Removed))
		}
		return text
	case server.Downgraded:
		return fmt.Sprintf("%s %s: %s", p.Paint("downgraded", layout.Bold|layout.Yellow), layout.OneLine(strings.Join(ev.Names, ", ")), ev.Message)
	case server.Withheld:
		what := "its " + kind + " resources, and gets no update of them,"
		if len(ev.Names) > 0 {
			what = kind + " " + layout.OneLine(strings.Join(ev.Names, ", "))
		}
		return fmt.Sprintf("%s %s keeps %s while %s", p.Paint("warning:", layout.Bold|layout.Yellow), who, what, layout.OneLine(ev.Message))
	case server.Nacked:
		return fmt.Sprintf("%s %s %s version %q: %s", who, p.Paint("NACK", layout.Bold|layout.Red), kind, report.ShortVersion(ev.Version), layout.OneLine(report.LastLine(ev.Message)))
	default:
		return fmt.Sprintf("%s %s %s version %q", who, p.Paint("ACK", layout.Green), kind, report.ShortVersion(ev.Version))
	}
}
