package eventview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/textwrap"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// WatchFormats names the formats of Watch, the default first.
func WatchFormats() []string { return []string{"table", "ndjson"} }

// WatchLine is one event of a watch. Event is update, removed, error, expired, stalled, warning, clusters, connecting,
// connected, disconnected or timeout.
type WatchLine struct {
	Event   string
	Code    string // identifies a fault of the server
	Time    time.Time
	Name    string
	Version string
	First   bool             // update: the first version of the name
	Refused string           // update: the client that refuses it and goes on with what it has; empty: none
	Change  *Change          // update
	Report  *validate.Report // update: what validation says; nil when it is off
	NotEDS  []string         // clusters: "name: why"
	Text    string
	InDoubt bool // update: Envoy may or may not apply it

	KeepsNothing bool // update: a cluster has no previous version to go on with
}

// Change is what a new version of an assignment changes.
type Change struct {
	Client    diag.Client // that the fractions are for
	Endpoints int         // now
	Changes   []diff.Change
	// Moved is the fraction of all requests that goes elsewhere; Dropped and Unavailable are fractions now.
	Moved, Dropped, Unavailable float64
	// Rules are findings that need both versions.
	Rules []report.UpdateFinding
	// NoCluster is set if the cluster is unknown, so that the fractions assume default settings.
	NoCluster bool
	// MovedIn is the cluster that Moved is for, if less traffic moves in another cluster of the assignment.
	MovedIn string
	// MovedIfWeighted is Moved with locality weights. It is set if the cluster is unknown and the two differ.
	MovedIfWeighted *float64
}

func (c *Change) clientTitle() string { return report.ClientTitle(c.Client.String()) }

func (c *Change) movedText() string {
	text := phrase.Percent(c.Moved) + " of " + c.clientTitle() + "'s traffic moves"
	switch {
	case c.isDeferred():
		return text + " later"
	case c.MovedIn != "":
		return text + " in cluster " + layout.OneLine(c.MovedIn)
	case c.MovedIfWeighted != nil:
		return text + " (" + phrase.Percent(*c.MovedIfWeighted) + " with locality weights)"
	}
	return text
}

// isDeferred reports whether the client applies the change only with the next one. One of Rules then says so.
func (c *Change) isDeferred() bool {
	return c.Client == diag.Envoy && slices.ContainsFunc(c.Rules, func(f report.UpdateFinding) bool { return f.Rule == lint.DropAloneRule })
}

// IsEmpty tells whether nothing changed.
func (c *Change) IsEmpty() bool { return len(c.Changes) == 0 }

// maxWatchItems is how many changes of each kind an update names.
const maxWatchItems = 10

// lines describes each change: the endpoints that came, those that went, and the rest.
func (c *Change) lines(p layout.Palette) (lines []string) {
	var added, removed, changed []string
	for _, d := range c.Changes {
		what := strings.ReplaceAll(string(d.Kind), "_", " ")
		if d.Field != "" {
			what = d.Field
		}
		if d.Address != "" {
			what = d.Address + " " + what
		} else if d.Locality != nil {
			what = phrase.Place(*d.Locality).String() + " " + what
		}
		switch {
		case d.Kind == diff.Added:
			added = append(added, d.Address)
		case d.Kind == diff.Removed:
			removed = append(removed, d.Address)
		case d.Kind == diff.Moved:
			changed = append(changed, fmt.Sprintf("%s %s -> %s", what, canonical.ReadableLocality(d.Old), canonical.ReadableLocality(d.New)))
		case d.Old == "" && d.New == "":
			changed = append(changed, what)
		default:
			changed = append(changed, fmt.Sprintf("%s %s -> %s", what, cmp.Or(d.Old, "(unset)"), cmp.Or(d.New, "(unset)")))
		}
	}
	add := func(mark, verb string, items []string) {
		shown := layout.ShownOf(len(items), maxWatchItems, false)
		for _, item := range items[:shown] {
			lines = append(lines, p.Paint(mark, report.MarkColours[mark])+layout.OneLine(item))
		}
		if shown < len(items) {
			lines = append(lines, fmt.Sprintf("... and %d more %s", len(items)-shown, verb))
		}
	}
	add("+", "added", added)
	add("-", "removed", removed)
	add("~", "changed", changed)
	return lines
}

// Watch writes one event. In a table, further facts follow the first line, and so do the changes of an update that has several.
func Watch(w io.Writer, format string, l *WatchLine, o layout.Options) error {
	l = redact.Report(l)
	if format == "ndjson" {
		return report.WriteJSONLine(w, l.asJSON())
	}
	p := layout.Palette(o.Color)
	name := l.Name
	if name == "" {
		name = "-"
	}
	version := report.ShortVersion(l.Version)
	if version == "" {
		version = "-"
	}
	const timeLayout = "15:04:05.000"
	head := fmt.Sprintf("%s  %s  %s  ", p.Paint(l.Time.Format(timeLayout), layout.Dim), p.Paint(layout.OneLine(name), layout.Bold), layout.OneLine(version))
	text, further := l.facts(p)
	t := layout.NewTextWriter(w, o)
	if o.Width > 0 && textwrap.Width(head+text) > o.Width && textwrap.Width(head) > o.Width/2 { // too little room beside it
		t.Line(strings.TrimRight(head, " "))
		head = layout.Spaces(len(timeLayout + "  "))
	}
	t.Wrapped(head, text, 0, o.Width)
	if l.Change != nil && len(l.Change.Changes) > 1 {
		further = append(further, l.Change.lines(p)...)
	}
	for _, fact := range further {
		t.Wrapped(layout.Spaces(len(timeLayout+"  ")), fact, 1, o.Width)
	}
	return t.Out.Flush()
}

// facts returns what an event says after the version, and the facts for the lines below. Their only control characters are those
// that paint.
func (l *WatchLine) facts(p layout.Palette) (answer string, further []string) {
	if l.Change != nil {
		return l.updateFacts(p)
	}

	answer = layout.OneLine(l.Text)
	if l.Event != "disconnected" { // its text is the server's error
		answer, further = phrase.Facts(answer)
	}
	if l.Event == "clusters" {
		further = append(further, l.errors(p)...)
	} else {
		answer = p.Paint(l.Event, layout.Bold) + ": " + answer
	}

	named := l.NotEDS[:min(len(l.NotEDS), phrase.Few)]
	for _, n := range named {
		further = append(further, "not EDS: "+layout.OneLine(n))
	}
	if rest := len(l.NotEDS) - len(named); rest > 0 {
		further = append(further, escape.Count(rest, "more cluster")+" without EDS")
	}
	return answer, further
}

// updateFacts is facts for an update. The answer is the change with its effect.
func (l *WatchLine) updateFacts(p layout.Palette) (answer string, further []string) {
	c := l.Change
	var parts []string
	if l.First || c.IsEmpty() {
		parts = append(parts, escape.Count(c.Endpoints, "endpoint"))
	}
	if n := len(c.Changes); n > 1 {
		parts = append(parts, escape.Count(n, "change"))
	} else {
		parts = append(parts, c.lines(p)...)
	}

	answer = strings.Join(parts, ", ")
	switch {
	case l.Refused != "" && l.KeepsNothing:
		answer += ", but " + p.Paint(l.Refused+" rejects it and has no previous version to keep", layout.Bold|layout.Red)
	case l.InDoubt && l.KeepsNothing:
		answer += ", but " + p.Paint("envoy may or may not apply it, and the cluster is empty if it does not", layout.Bold|layout.Red)
	case l.Refused != "":
		answer += ", but " + p.Paint(l.Refused+" rejects it and keeps the previous version", layout.Bold|layout.Red)
	case l.InDoubt:
		answer += ", but " + p.Paint("envoy may or may not apply it", layout.Bold|layout.Red)
	case !c.IsEmpty():
		answer += ", and " + c.movedText()
	}

	if l.Text != "" {
		further = append(further, layout.OneLine(l.Text))
	}
	if c.Dropped > 0 && !c.isDeferred() {
		further = append(further, c.clientTitle()+" drops "+phrase.Percent(c.Dropped))
	}
	if c.Unavailable > 0 {
		further = append(further, p.Paint(c.clientTitle()+" has no healthy upstream for "+phrase.Percent(c.Unavailable), layout.Bold|layout.Red))
	}
	further = append(further, l.errors(p)...)
	for _, f := range c.Rules {
		further = append(further, p.Severity(f.Severity)+": "+layout.OneLine(f.Message)+" ["+f.Rule+"]")
	}
	return answer, further
}

func (l *WatchLine) errors(p layout.Palette) (texts []string) {
	for _, f := range l.findings() {
		if !f.IsInvalid() {
			continue
		}
		text := p.Severity(f.Severity)
		if other := l.otherResource(&f); other != "" {
			text += fmt.Sprintf(" in %q", other)
		}
		texts = append(texts, text+": "+layout.OneLine(f.Message)+" ["+f.Rule+"]")
	}
	return texts
}

// otherResource returns the name of the resource that a finding is about, unless it is that of the line.
func (l *WatchLine) otherResource(f *diag.Finding) string {
	if f.Resource == l.Name {
		return ""
	}
	return f.Resource
}

func (l *WatchLine) findings() []diag.Finding {
	if l.Report == nil {
		return nil
	}
	return l.Report.Findings
}

type watchJSON struct {
	FormatVersion string `json:"format_version"`
	// Event is update, removed, error, expired, stalled, warning, clusters, connecting, connected, disconnected or timeout. An
	// assignment that does not arrive in time is stalled, and so is one whose cluster is left empty.
	// If the watch exits 4, the last event is timeout.
	Event   string    `json:"event"`
	Code    string    `json:"code,omitempty"` // set for a fault of the server
	Time    time.Time `json:"time"`
	Name    string    `json:"name,omitempty"`
	Version string    `json:"version_info,omitempty"` // in delta, the resource's own
	// First marks the first version of a name, or the first since the client dropped it or its cluster.
	First    bool              `json:"first,omitempty"`
	Refused  string            `json:"refused_by,omitempty"` // the client that rejects this version
	Message  string            `json:"message,omitempty"`
	NotEDS   []string          `json:"not_eds,omitempty"` // clusters without EDS, with the reason
	Change   *changeJSON       `json:"change,omitempty"`
	Verdicts map[string]string `json:"verdicts,omitempty"` // for envoy and grpc
	Findings []watchFinding    `json:"findings,omitempty"`
}

type changeJSON struct {
	Endpoints   int           `json:"endpoints"`
	Changes     []diff.Change `json:"changes"`
	Moved       float64       `json:"moved"` // the share that goes elsewhere
	Dropped     float64       `json:"dropped"`
	Unavailable float64       `json:"unavailable"`
	NoCluster   bool          `json:"no_cluster,omitempty"` // default cluster settings were assumed
}

type watchFinding struct {
	Rule     string `json:"rule"`
	Severity string `json:"severity"`
	Path     string `json:"path,omitempty"`
	Message  string `json:"message"`
	Resource string `json:"resource,omitempty"` // set if the finding is about another resource than the event
}

func (l *WatchLine) asJSON() watchJSON {
	out := watchJSON{
		FormatVersion: "1", Event: l.Event, Code: l.Code, Time: l.Time.UTC(), Name: l.Name, Version: l.Version, First: l.First, Refused: l.Refused, Message: l.Text, NotEDS: l.NotEDS,
	}
	for _, f := range l.findings() {
		out.Findings = append(out.Findings, watchFinding{f.Rule, f.Severity.String(), f.Path.String(), f.Message, l.otherResource(&f)})
	}
	if c := l.Change; c != nil {
		out.Change = &changeJSON{c.Endpoints, append([]diff.Change{}, c.Changes...), c.Moved, c.Dropped, c.Unavailable, c.NoCluster}
		for _, f := range c.Rules {
			out.Findings = append(out.Findings, watchFinding{f.Rule, f.Severity.String(), f.Path, f.Message, ""})
		}
	}
	if l.Report != nil && len(l.Report.Resources) > 0 {
		out.Verdicts = map[string]string{}
		for _, client := range diag.Clients {
			out.Verdicts[client.String()] = string(l.Report.Resources[0].ForToday().Verdicts[client].Kind)
		}
	}
	return out
}
