package connect

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// Remarks are what a run says about itself on standard error.
type Remarks struct {
	Cmd      *cobra.Command
	Out      io.Writer
	Verbose  int
	options  layout.Options
	Progress *console.Progress // may be nil; a note clears its bar
}

func NewRemarks(env *console.Process, cmd *cobra.Command, verbose int) *Remarks {
	options := layout.Options{Color: console.UseColor(cmd, env, env.Stderr)}
	if console.IsTerminal(env.Stderr) {
		options.Width = env.Width(env.Stderr)
	}
	return &Remarks{Cmd: cmd, Out: env.RawStderr(), Verbose: verbose, options: options}
}

// Note says something that the user should know, in one line.
func (r *Remarks) Note(text string) { r.line("note", layout.OneLine(text)) }

// Facts is Note with further facts, each on a line of its own.
func (r *Remarks) Facts(answer string, further ...string) {
	if r.Progress != nil {
		r.Progress.Finish()
	}
	console.PrintFacts(r.Out, "note: "+layout.OneLine(answer), further...)
}

// warn reports a problem that is not a finding, in one line.
func (r *Remarks) warn(text string) { r.line("warning", layout.OneLine(text)) }

// Hints says what to do about a failure that does not end the run.
func (r *Remarks) Hints(texts ...string) {
	for _, text := range texts {
		r.line("hint", escape.Text(text))
	}
}

func (r *Remarks) line(label, escaped string) {
	if r.Progress != nil {
		r.Progress.Finish()
	}
	fmt.Fprintf(r.Out, "%s: %s\n", label, escaped)
}

func (r *Remarks) notes(texts []string) {
	for _, text := range texts {
		r.Note(text)
	}
}

// Event says what happened: notes always, the rest with -v.
func (r *Remarks) Event(ev *xds.Event) {
	switch {
	case ev.Kind == monitor.Tick:
	case ev.Kind == xds.Note && r.Verbose == 0:
		r.Note(ev.Text)
	case r.Verbose > 0:
		eventview.EventLine(r.Out, ev, r.Verbose > 1)
	}
	if ev.Kind == xds.Received && ev.Refused != nil && r.Verbose == 0 {
		r.Note(fmt.Sprintf("the client rejects response %q: %s", ev.Version, eventview.Reason(ev.Refused.Error())))
	}
}

// Findings prints a validation. failure is the error with which it ends the run, or nil.
func (r *Remarks) Findings(v *findings.Validation, failOn string, failure error) {
	options := r.options
	if failure != nil {
		options.Outcome = &outcome.Run{Failure: failure.Error()}
	}
	options.FailOn = failOn
	options.Verbose = r.Verbose > 0
	if err := v.Write(r.Out, findings.Formats()[0], options); err != nil {
		r.Note(err.Error())
	}
}
