package connect

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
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
	Address  string            // of the source, if it was given without a scheme
}

func NewRemarks(env *console.Process, cmd *cobra.Command, verbose int) *Remarks {
	return &Remarks{Cmd: cmd, Out: env.RawStderr(), Verbose: verbose, options: layout.Options{Color: console.UseColor(cmd, env, env.Stderr)}}
}

// Note says something that the user should know, in one line.
func (r *Remarks) Note(text string) { r.line("note", text) }

// warn reports a problem that is not a finding, in one line.
func (r *Remarks) warn(text string) { r.line("warning", text) }

// Hints says what to do about a failure that does not end the run.
func (r *Remarks) Hints(texts ...string) {
	for _, text := range texts {
		r.line("hint", text)
	}
}

func (r *Remarks) line(label, text string) {
	if r.Progress != nil {
		r.Progress.Finish()
	}
	fmt.Fprintf(r.Out, "%s: %s\n", label, layout.OneLine(text))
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

// Silence explains one name without an answer.
func (r *Remarks) Silence(s xds.Silence, names []string) {
	name := "clusters"
	if s.Name != "" {
		name = fmt.Sprintf("%q", s.Name)
	}
	exchange := "received " + escape.Text(s.Came)
	if r.Verbose > 0 || len(names) == 0 { // without names, it says which cluster asks for the assignment
		exchange = "requested " + layout.OneLine(s.Asked) + "; " + exchange
	}

	fmt.Fprintf(r.Out, "%s: %s\n", layout.OneLine(name), exchange)
	fmt.Fprintf(r.Out, "  likely cause: %s\n", escape.Text(s.Cause))
	for _, a := range s.Try {
		if isCurrent(r.Cmd, a) {
			continue
		}
		fmt.Fprintf(r.Out, "  try: %s\n", escape.Text(commandWith(r.Cmd, r.Address, names, a)))
	}
}

// isCurrent reports whether an attempt would repeat the command.
func isCurrent(cmd *cobra.Command, a xds.Attempt) bool {
	f := cmd.Flags().Lookup(a.Flag)
	if f == nil {
		return false
	}
	if wanted, err := time.ParseDuration(a.Value); err == nil {
		given, _ := time.ParseDuration(f.Value.String())
		return given >= wanted
	}
	return f.Value.String() == a.Value
}

// commandWith is the command line as it was given, with another value of a flag, or without names.
func commandWith(cmd *cobra.Command, address string, names []string, a xds.Attempt) string {
	var args []string
	if address != "" {
		args = append(args, address)
	}
	for _, arg := range cmd.Flags().Args() {
		if ref, ok := source.Parse(arg); ok && ref.Scheme == source.XDS {
			args = append(args, ref.WithoutNames())
		}
	}

	if a.Flag == "" {
		return flagset.Rerun(cmd, args...).Without("name").String()
	}
	return flagset.Rerun(cmd, append(args, names...)...).Without("name").With(a.Flag, a.Value).String()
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
