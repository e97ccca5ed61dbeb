package fetch

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// watchOutput prints the events of watch and replay.
type watchOutput struct {
	stdout  io.Writer
	say     *connect.Remarks
	watcher *monitor.Watcher
	server  *source.Server // nil unless one is watched
	format  string
	options layout.Options
	noted   diag.Notes // each is printed once
	err     error      // of the first failed write

	explained    map[delivery.Cause]bool
	hasWrongType bool // a warning has said so
	hasUpdate    bool
	hasListing   bool // the source has answered a watch without names, so it may rightly have no assignment
	blindSpots   blindSpotWarnings

	arrived     map[string]bool // of the named assignments
	hasAllNamed bool            // at some time, because a cluster that goes takes the name of its assignment with it

	hasAskedForEDS bool // for the assignment of a cluster
	hasEDS         bool // unlike hasUpdate, it does not count the hosts inside a cluster

	unusableTarget error // why --until is not tested yet
}

func newWatchOutput(cmd *cobra.Command, env *console.Process, w *monitor.Watcher, format string, verbose int) *watchOutput {
	if format != "ndjson" || w.Replayed { // replay counts them
		w.SelectWarnings = func(r *validate.Report) []*diag.Finding {
			v := &findings.Validation{Report: *r, Clients: w.Checker.Options.Clients}
			return findings.ShownWarnings(v, layout.Options{Verbose: verbose > 0})
		}
	}

	return &watchOutput{
		stdout: env.Stdout, say: connect.NewRemarks(env, cmd, verbose), watcher: w, format: format,
		options:    layout.Options{Color: console.UseColor(cmd, env, env.Stdout), Width: env.Width(env.Stdout)},
		explained:  map[delivery.Cause]bool{},
		arrived:    map[string]bool{},
		blindSpots: blindSpotWarnings{stderr: env.Stderr, watcher: w},
	}
}

func (o *watchOutput) noteUpdate(name string) {
	o.hasUpdate = true
	if !o.hasListing && !o.hasAllNamed {
		o.arrived[name] = true
		o.hasAllNamed = !slices.ContainsFunc(o.watcher.Names, func(name string) bool { return !o.arrived[name] })
	}
}

// noteExchange follows a watch of a server that has no names.
func (o *watchOutput) noteExchange(ev *xds.Event) {
	o.hasListing = o.hasListing || ev.Kind == xds.Received
	switch {
	case ev.IsCDS():
	case ev.Kind == xds.Sent && len(ev.Names) > 0 && o.watcher.HasClusters():
		o.hasAskedForEDS = true
	case ev.Kind == xds.Received && len(ev.Resources) > 0:
		o.hasEDS = true
	}
}

// missingNames returns the named assignments that have never come.
func (o *watchOutput) missingNames() []string {
	if o.hasListing || o.hasAllNamed {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.watcher.Names), func(name string) bool { return o.arrived[name] })
}

func (o *watchOutput) write(ev monitor.Event) {
	if ev.Kind == monitor.Updated {
		o.noteUpdate(ev.Name)
	}
	o.hasWrongType = o.hasWrongType || ev.Code == monitor.CodeWrongType
	isForPrograms := ev.Kind == monitor.Connecting || ev.Kind == monitor.TimedOut
	isHidden := isForPrograms && o.format != "ndjson"
	isInUpdate := ev.Rule != "" && o.format == "ndjson" // which has all findings in its updates
	if o.err != nil || isHidden || isInUpdate {
		return
	}

	line := &eventview.WatchLine{
		Event: string(ev.Kind), Code: string(ev.Code), Time: ev.Time, Name: ev.Name, Version: ev.Version, Text: ev.Text, First: ev.First, Report: ev.Report, NotEDS: ev.NotEDS,
		InDoubt: ev.InDoubt, KeepsNothing: ev.KeepsNothing,
	}
	if ev.Code == monitor.CodeUnknownName && o.server != nil && o.server.HasListenerTemplate {
		line.Text = fmt.Sprintf("cannot look up %q as a target without the bootstrap's listener template; watch the client itself with csds://HOST:PORT", ev.Name)
	}
	if ev.Rejected {
		line.Refused = o.watcher.Checker.Client.String()
	}
	if ev.Kind == monitor.ClustersChanged {
		line.Text = escape.Count(ev.Clusters, "cluster") + ", " + escape.Count(ev.Subscriptions, "EDS name")
		if ev.Text != "" {
			line.Text += ": " + ev.Text
		}
	}
	if ev.Report != nil {
		for _, note := range ev.Report.Notes(o.watcher.Checker.Options.Clients) {
			if o.noted.Add(note) {
				o.say.Note(note.Text)
			}
		}
	}

	if c := ev.Change; c != nil {
		line.Change = &eventview.Change{Endpoints: c.Endpoints, Changes: c.Changes, Moved: c.Moved, Dropped: c.Dropped, Unavailable: c.Unavailable, NoCluster: c.NoCluster}
		line.Change.Client = o.watcher.Checker.Client
		line.Change.MovedIn, line.Change.MovedIfWeighted = c.MovedIn, c.MovedIfWeighted
		for _, p := range c.Problems {
			line.Change.Rules = append(line.Change.Rules, report.UpdateFinding{Rule: p.Rule, Severity: lint.Lookup(p.Rule).Severity, Path: p.Path.String(), Message: p.Message})
		}

		l := o.watcher.Subscriptions
		needsNote := c.NoCluster && ev.First
		if needsNote && (l == nil || !l.WantsAllAssignments()) { // else one note covers all
			o.say.NotesAbout("", o.clusterRequest().Notes(c.Assignment))
		}
	}

	o.blindSpots.checkEvent(ev)
	cause, hints := o.explainSilence(ev.Causes)
	line.Text += cause
	o.err = cmp.Or(eventview.Watch(o.stdout, o.format, line, o.options), o.blindSpots.refusal)
	o.say.Hints(append(hints, o.serverHints(ev.Code)...)...)
}

func (o *watchOutput) clusterRequest() source.ClusterRequest {
	if o.server == nil {
		return source.ClustersNotRequested
	}
	return o.server.ClusterLookup(o.watcher.HasClusters())
}
