package cli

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

// remarks are what a run says about itself on standard error.
type remarks struct {
	cmd      *cobra.Command
	w        io.Writer
	verbose  int
	options  layout.Options
	progress *console.Progress // may be nil; a note clears its bar
	address  string            // of the source, if it was given without a scheme
}

func newRemarks(env *console.Process, cmd *cobra.Command, verbose int) *remarks {
	return &remarks{cmd: cmd, w: env.RawStderr(), verbose: verbose, options: layout.Options{Color: console.UseColor(cmd, env, env.Stderr)}}
}

// note says something that the user should know, in one line.
func (r *remarks) note(text string) { r.line("note", text) }

// warn reports a problem that is not a finding, in one line.
func (r *remarks) warn(text string) { r.line("warning", text) }

// hints says what to do about a failure that does not end the run.
func (r *remarks) hints(texts ...string) {
	for _, text := range texts {
		r.line("hint", text)
	}
}

func (r *remarks) line(label, text string) {
	if r.progress != nil {
		r.progress.Finish()
	}
	fmt.Fprintf(r.w, "%s: %s\n", label, layout.OneLine(text))
}

func (r *remarks) notes(texts []string) {
	for _, text := range texts {
		r.note(text)
	}
}

// event says what happened: notes always, the rest with -v.
func (r *remarks) event(ev *xds.Event) {
	switch {
	case ev.Kind == monitor.Tick:
	case ev.Kind == xds.Note && r.verbose == 0:
		r.note(ev.Text)
	case r.verbose > 0:
		eventview.EventLine(r.w, ev, r.verbose > 1)
	}
	if ev.Kind == xds.Received && ev.Refused != nil && r.verbose == 0 {
		r.note(fmt.Sprintf("the client rejects response %q: %s", ev.Version, eventview.Reason(ev.Refused.Error())))
	}
}

// silence explains one name without an answer.
func (r *remarks) silence(s xds.Silence, names []string) {
	name := "clusters"
	if s.Name != "" {
		name = fmt.Sprintf("%q", s.Name)
	}
	fmt.Fprintf(r.w, "%s: requested %s; received %s\n", layout.OneLine(name), layout.OneLine(s.Asked), escape.Text(s.Came))
	fmt.Fprintf(r.w, "  likely cause: %s\n", escape.Text(s.Cause))
	for _, a := range s.Try {
		if isCurrent(r.cmd, a) {
			continue
		}
		fmt.Fprintf(r.w, "  try: %s\n", escape.Text(commandWith(r.cmd, r.address, names, a)))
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

func (r *remarks) findings(v *validateview.Validation, failOn string) {
	options := r.options
	options.FailOn = failOn
	options.Verbose = r.verbose > 0
	if err := v.Write(r.w, validateview.Formats()[0], options); err != nil {
		r.note(err.Error())
	}
}

// noCluster warns that traffic is computed without the cluster's settings.
func (r *remarks) noCluster(names ...string) {
	if len(names) == 0 {
		return
	}
	text := fmt.Sprintf("no cluster was received for %s, so its load balancing settings are unknown", phrase.QuotedList(names, phrase.Many))
	if r.cmd.Flags().Lookup("cluster-wait") != nil {
		text += " (raise --cluster-wait, or define it in --bootstrap)"
	}
	r.note(text)
}

// clientState reports what the assignments of a running client do not show.
func (r *remarks) clientState(s *source.Snapshot) {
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
		if len(similar) > phrase.Few && r.verbose == 0 {
			similar = []string{fmt.Sprintf("%s; 'edsctl fetch -v' lists %d more like this", similar[0], len(similar)-1)}
		}
		r.notes(similar)
	}
	for _, rejected := range s.Rejections {
		r.note(fmt.Sprintf("the client rejected version %q of %q: %s", rejected.Version, rejected.Name, eventview.Reason(rejected.Reason)))
	}
}
