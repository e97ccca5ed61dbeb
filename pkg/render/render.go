// Package render writes edsctl's reports for people and machines. It has only released names, which forward to the
// packages in pkg/internal/view. A new report or format belongs there.
package render

import (
	"io"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/internal/view/diffview"
	"github.com/edsctl/edsctl/pkg/internal/view/editview"
	"github.com/edsctl/edsctl/pkg/internal/view/eventview"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/internal/view/report"
	"github.com/edsctl/edsctl/pkg/internal/view/rulesview"
	"github.com/edsctl/edsctl/pkg/internal/view/simulateview"
	"github.com/edsctl/edsctl/pkg/internal/view/statusview"
	"github.com/edsctl/edsctl/pkg/internal/view/validateview"
	"github.com/edsctl/edsctl/pkg/internal/view/whyview"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/xds"
	"github.com/edsctl/edsctl/pkg/xds/serve"
)

// Printable replaces the control characters of a text from elsewhere.
func Printable(text string) string { return escape.Text(text) }

// OneLine is Printable without newlines and tabs.
func OneLine(text string) string { return layout.OneLine(text) }

// Options say how a format is written.
type Options layout.Options

// RuleList writes one line a rule.
func RuleList(w io.Writer, rules []lint.Rule) error { return Options{}.RuleList(w, rules) }

// RuleExplanations writes all that the registry says about each rule, with an example that fires it and one that does
// not.
func RuleExplanations(w io.Writer, rules []lint.Rule) error {
	return Options{}.RuleExplanations(w, rules)
}

// RuleList is like the function of that name, within the width of o.
func (o Options) RuleList(w io.Writer, rules []lint.Rule) error {
	return rulesview.List(w, rules, layout.Options(o))
}

// RuleExplanations is like the function of that name, within the width of o.
func (o Options) RuleExplanations(w io.Writer, rules []lint.Rule) error {
	return rulesview.Explain(w, rules, layout.Options(o))
}

// RulesJSON writes the rules for machines. The effects of a client are tried in order: the first whose "when" holds one
// of the facts applies, one without "when" is the rest, and when nothing fits there is none.
func RulesJSON(w io.Writer, rules []lint.Rule) error {
	return rulesview.WriteJSON(w, rules)
}

// NeedsInWords is the least context with which a rule can speak.
func NeedsInWords(needs string) string {
	return rulesview.NeedsInWords(needs)
}

// EffectInWords says what a client does with what a rule is about, such as "in a bootstrap, rejects this; otherwise logs a warning".
func EffectInWords(r *lint.Rule, client diag.Client) string {
	return rulesview.EffectInWords(r, client)
}

// Validation is what a run of validate found.
type Validation validateview.Validation

// Write writes what validate found in one of ValidationFormats.
func (v *Validation) Write(w io.Writer, format string, o Options) error {
	return (*validateview.Validation)(v).Write(w, format, layout.Options(o))
}

// ValidationFormats names the formats of Write, the default first.
func ValidationFormats() []string {
	return validateview.Formats()
}

// Findings writes the findings of a command that has no report, such as an edit, and folds repeated ones. line is as in
// Validation.
func Findings(w io.Writer, findings []diag.Finding, line func(file string, line int) (string, bool), o Options) error {
	return validateview.Findings(w, findings, line, layout.Options(o))
}

// Simulation is what a run of simulate computed.
type Simulation simulateview.Simulation

// Write writes the results in one of SimulationFormats.
func (s *Simulation) Write(w io.Writer, format string, o Options) error {
	return (*simulateview.Simulation)(s).Write(w, format, layout.Options(o))
}

// SimulationFormats names the formats of Simulation.Write and Sweeps.Write, the default first.
func SimulationFormats() []string {
	return simulateview.Formats()
}

// PlotFormats are the formats of Plot, which are also the suffixes of files.
func PlotFormats() []string {
	return simulateview.PlotFormats()
}

// Sweeps are the spillover curves of a run of simulate --sweep.
type Sweeps simulateview.Sweeps

// Write writes the curves in one of SimulationFormats.
func (s *Sweeps) Write(w io.Writer, format string, o Options) error {
	return (*simulateview.Sweeps)(s).Write(w, format, layout.Options(o))
}

// Plot draws the curves in one of PlotFormats, with one panel for each.
func (s *Sweeps) Plot(w io.Writer, format string) error {
	return (*simulateview.Sweeps)(s).Plot(w, format)
}

// Diff is what a run of diff found.
type Diff diffview.Diff

// AddInputNotes appends to InputNotes.
func (d *Diff) AddInputNotes(notes ...diag.Note) {
	(*diffview.Diff)(d).AddInputNotes(notes...)
}

// Notes returns the distinct notes about what could not be compared.
func (d *Diff) Notes() []string {
	return (*diffview.Diff)(d).Notes()
}

// Same tells whether the sides do not differ.
func (d *Diff) Same() bool {
	return (*diffview.Diff)(d).Same()
}

// Write writes the difference in one of DiffFormats.
func (d *Diff) Write(w io.Writer, format string, o Options) error {
	return (*diffview.Diff)(d).Write(w, format, layout.Options(o))
}

// DiffAssignment is one assignment of a Diff, with what the update will not do.
type DiffAssignment = diffview.Assignment

// DiffFinding is what a rule about updates reports.
type DiffFinding = report.UpdateFinding

// DiffFormats names the formats of Diff.Write, the default first.
func DiffFormats() []string {
	return diffview.Formats()
}

// Edit writes what an edit changes, how the traffic moves, and what a running Envoy will not apply.
func Edit(w io.Writer, r *rewrite.Report, o Options) error {
	return editview.Write(w, r, layout.Options(o))
}

// ColorPatch escapes a unified diff of one file and paints it as git does.
func ColorPatch(patch string) string {
	return editview.ColorPatch(patch)
}

// Why writes the report of the why command as "json" or as text.
func Why(w io.Writer, format string, r *diagnose.Report, o Options) error {
	return whyview.Write(w, format, r, layout.Options(o))
}

// Status writes the report of the status command as "json", or as a table of proxies followed by problems and notes.
func Status(w io.Writer, format string, r *drift.Report, o Options) error {
	return statusview.Write(w, format, r, layout.Options(o))
}

// Assignment is one assignment that a server sent.
type Assignment = eventview.Assignment

// AssignmentFormats names the formats of Assignments, the default first.
func AssignmentFormats() []string {
	return eventview.AssignmentFormats()
}

// Assignments writes assignments so that every command can read them: YAML documents, a JSON list, one message in
// binary or text (a DeltaDiscoveryResponse when there are several), or a table for people. Those of an older API
// version are written as an Any, which tells theirs.
func Assignments(w io.Writer, format string, list []Assignment, o Options) error {
	return eventview.Assignments(w, format, list, layout.Options(o))
}

// ClientConfigs writes what xDS clients hold as a table: every resource with its status and, when it was refused, why.
// With names only those resources are shown.
func ClientConfigs(w io.Writer, configs []xds.ClientConfig, names []string, o Options) error {
	return eventview.ClientConfigs(w, configs, names, layout.Options(o))
}

// EventLine writes one event of a stream in a line for people; whole adds the message as JSON.
func EventLine(w io.Writer, ev *xds.Event, whole bool) {
	eventview.EventLine(w, ev, whole)
}

// Reason is the line of a client's refusal that tells why, without the messages that C++ prints into it: Envoy's text about
// a constraint begins with a message and ends with the reason, others begin with the reason.
func Reason(text string) string {
	return eventview.Reason(text)
}

// ServeFormats names the formats of ServeEvent and ServeChange, the default first.
func ServeFormats() []string {
	return eventview.ServeFormats()
}

// ServeState is what a management server serves, and what changed.
type ServeState = eventview.ServeState

// ServeFinding is a part of an update that a connected Envoy does not apply.
type ServeFinding = eventview.ServeFinding

// ServeChange writes a change of what is served.
func ServeChange(w io.Writer, format string, s *ServeState, o Options) error {
	return eventview.ServeChange(w, format, s, layout.Options(o))
}

// ServeEvent writes what happened between the server and a client.
func ServeEvent(w io.Writer, format string, ev *serve.Event, o Options) error {
	return eventview.ServeEvent(w, format, ev, layout.Options(o))
}

// WatchFormats names the formats of Watch, the default first.
func WatchFormats() []string {
	return eventview.WatchFormats()
}

// WatchLine is one line of a watch. Event is update, removed, error, expired, stalled, warning, clusters, connecting,
// connected, disconnected or timeout.
type WatchLine = eventview.WatchLine

// Change is what a new version of an assignment changes.
type Change = eventview.Change

// Watch writes one event. In a table, the changes of an update follow its effect, unless there is just one.
func Watch(w io.Writer, format string, l *WatchLine, o Options) error {
	return eventview.Watch(w, format, l, layout.Options(o))
}
