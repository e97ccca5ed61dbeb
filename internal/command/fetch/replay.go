package fetch

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
	"github.com/edsctl/edsctl/pkg/diag"
)

type replayOptions struct {
	xdsCheck
	names        []string
	at           string
	output       string
	verbose      int
	withClusters bool
}

func NewReplayCommand(env *console.Process) *cobra.Command {
	var o replayOptions
	cmd := &cobra.Command{
		Use:   "replay FILE",
		Short: "Show and validate a recording made by watch or fetch",
		Long: `Show the changes in a recording made with --record, as watch does, and validate
each assignment again. With --output yaml, json, textpb or pb, print the latest
version of each assignment instead, or the version at the time of --at.
Only the findings that apply at the end set the exit code.`,
		Example: `  edsctl replay incident.rec
  edsctl replay incident.rec -o ndjson --name backend
  edsctl replay incident.rec --at 2026-03-01T10:00:00Z -o yaml --with-clusters`,
		GroupID: flagset.GroupLive,
		Args:    flagset.ExactlyOne("recording"),
		RunE:    func(cmd *cobra.Command, args []string) error { return runReplay(cmd, env, &o, args[0]) },
	}
	o.xdsCheck.bind(cmd)
	o.bindFailOn(cmd)
	fs := cmd.Flags()
	flagset.ListVar(fs, &o.names, "name", "NAME", "show only this assignment (repeatable)", func(s string) (string, error) { return s, nil })
	fs.StringVar(&o.at, "at", "", "ignore events after this time (RFC 3339)")
	fs.CountVarP(&o.verbose, "verbose", "v", "log requests and responses; -vv prints whole messages")
	fs.BoolVar(&o.withClusters, "with-clusters", false, "with -o yaml or json, print a config dump that also has the clusters")
	(&output.Redirect{Format: &o.output, Formats: append(eventview.WatchFormats(), "yaml", "json", "textpb", "pb"), Review: checkShape}).Bind(cmd)
	return cmd
}

func runReplay(cmd *cobra.Command, env *console.Process, o *replayOptions, path string) error {
	if o.withClusters && o.output != "yaml" && o.output != "json" {
		return exit.Usagef("--with-clusters needs --output yaml or json")
	}
	var until time.Time
	if o.at != "" {
		var err error
		if until, err = time.Parse(time.RFC3339, o.at); err != nil {
			return exit.Usagef("--at: value %q: must be a time like 2026-03-01T10:00:00Z", o.at)
		}
	}
	in, closeFile, err := openInput(cmd.Context(), env, path)
	if err != nil {
		return err
	}
	defer closeFile()
	w := &monitor.Watcher{Checker: o.checker(env, &xds.Options{}), Replayed: true, Emit: func(monitor.Event) {}}
	w.Checker.Only = o.names
	out := newWatchOutput(cmd, env, w, o.output, o.verbose)
	asLines := slices.Contains(eventview.WatchFormats(), o.output)
	var printed monitor.Problems
	if asLines {
		w.Emit = func(ev monitor.Event) {
			printed.Add(ev)
			out.write(ev)
		}
	}
	history, begin, err := replayEvents(in, out, until)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	case asLines:
		err = out.err
	case o.withClusters:
		err = printConfigDump(env, out.say, o.output, history.Snapshot(o.names))
	default:
		err = printAssignments(env, o.output, history.Snapshot(o.names))
	}
	if err != nil {
		return err
	}
	return errors.Join(notRecorded(o.names, history.Names(), begin, until), o.reportEnd(out.say, w, &printed))
}

// reportEnd prints the findings that apply at the end of the recording, which alone decide the error, and counts the others.
func (o *replayOptions) reportEnd(say *connect.Remarks, w *monitor.Watcher, printed *monitor.Problems) error {
	w.Checker.CheckEnd(w.Names)
	v := validationOf(w.Checker)
	past := printed.End(w, &v.Report)

	needsVerdict := past.Errors > 0 || len(v.Resources) > 0 && !past.IsCalm()
	return o.reportOn(v.After(past), say, w.Checker, diag.Info, needsVerdict)
}

// replayEvents feeds a recording to the watcher, up to a time unless that is zero. begin is when the recording starts.
func replayEvents(in io.Reader, out *watchOutput, until time.Time) (history monitor.History, begin time.Time, err error) {
	runs := 0
	err = xds.ReadRecording(in, func(h xds.RecordHeader) error {
		if runs++; runs == 1 {
			begin = h.Time
		}
		out.watcher.Checker.Source = h.Server
		out.watcher.Resubscribe(h.Names)
		if out.say.Verbose > 0 {
			out.say.Note(fmt.Sprintf("run %d: %s over %s from %q at %s", runs, h.Transport, h.Service, h.Server, h.Time.Format(time.RFC3339)))
		}
		return nil
	}, func(ev *xds.Event) error {
		if out.err != nil {
			return xds.Stop(nil)
		}
		if !until.IsZero() && ev.Time.After(until) {
			_, _ = out.watcher.Handle(&xds.Event{Kind: monitor.Tick, Time: until})
			return xds.Stop(nil)
		}
		history.Add(ev)
		out.say.Event(ev)
		_, _ = out.watcher.Handle(ev) // a rejected response is no reason to stop reading
		return nil
	})
	if out.watcher.Finish(); err == nil && runs == 0 {
		err = errors.New("the recording is empty")
	}
	return history, begin, err
}

// openInput opens a recording. Pipes and devices are read as a whole, within the limit of a document.
func openInput(ctx context.Context, env *console.Process, path string) (io.Reader, func(), error) {
	if path == "-" {
		return env.Stdin, func() {}, nil
	}
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		data, err := input.ReadFile(ctx, path, input.DefaultMaxBytes)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", path, err)
		}
		return bytes.NewReader(data), func() {}, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, fserror.Bare(err))
	}
	return f, func() { _ = f.Close() }, nil
}

// notRecorded is the error for wanted names that the recording lacks, and for a time before its first assignment.
func notRecorded(wanted, recorded []string, begin, until time.Time) error {
	by := ""
	if !until.IsZero() {
		by = " by " + until.Format(time.RFC3339)
		if len(recorded) == 0 {
			return fmt.Errorf("replay: no assignment had arrived%s: the recording begins at %s", by, begin.Format(time.RFC3339))
		}
	}
	var errs []error
	for _, name := range wanted {
		if slices.Contains(recorded, name) {
			continue
		}
		hints := suggest.Hints(name, recorded)
		errs = append(errs, hint.With(fmt.Errorf("replay: %q is not in the recording%s", name, by), hints...))
	}
	return errors.Join(errs...)
}
