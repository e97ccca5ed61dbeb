package connect

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/task/monitor"
	"github.com/edsctl/edsctl/pkg/internal/view/eventview"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/internal/view/validateview"
	"github.com/edsctl/edsctl/pkg/xds"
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
	return &Remarks{Cmd: cmd, Out: env.RawStderr(), Verbose: verbose, options: layout.Options{Color: console.UseColor(cmd, env, env.Stderr)}}
}

// Note says something that the user should know, in one line.
func (r *Remarks) Note(text string) { r.line("note", layout.OneLine(text)) }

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

func (r *Remarks) Findings(v *validateview.Validation, failOn string) {
	options := r.options
	options.FailOn = failOn
	options.Verbose = r.Verbose > 0
	if err := v.Write(r.Out, validateview.Formats()[0], options); err != nil {
		r.Note(err.Error())
	}
}

// ClientState reports what the assignments of a running client do not show.
func (r *Remarks) ClientState(s *source.Snapshot) {
	var updating, warming, neverReceived, removed []string
	for _, name := range s.Warming {
		if slices.ContainsFunc(s.Assignments, func(h source.Held) bool { return h.ClusterName() == name }) {
			updating = append(updating, fmt.Sprintf("an update of cluster %q is warming, and the previous version serves its requests", name))
		} else {
			warming = append(warming, fmt.Sprintf("cluster %q is warming: it is waiting for its first assignment, DNS response, health check or secret", name))
		}
	}
	for _, name := range s.NeverReceived() {
		neverReceived = append(neverReceived, fmt.Sprintf("Envoy has never accepted an assignment for %q, and shows an empty one in its place", name))
	}
	for _, held := range s.Assignments {
		for _, address := range held.PendingRemoval() {
			removed = append(removed, fmt.Sprintf("cluster %q: EDS has removed or replaced %s, but the old host takes traffic until it fails a health check (pending_dynamic_removal)", held.ClusterName(), address))
		}
	}
	for _, similar := range [][]string{updating, warming, neverReceived, removed} {
		if len(similar) > phrase.Few && r.Verbose == 0 {
			similar = []string{fmt.Sprintf("%s; 'edsctl fetch -v' lists %d more like this", similar[0], len(similar)-1)}
		}
		r.notes(similar)
	}
	for _, rejected := range s.Rejections {
		r.Note(fmt.Sprintf("the client rejected version %q of %q: %s", rejected.Version, rejected.Name, eventview.Reason(rejected.Reason)))
	}
}
