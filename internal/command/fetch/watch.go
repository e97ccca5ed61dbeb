package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

type watchOptions struct {
	connect.Flags
	xdsCheck
	clientFlags
	maxUpdates int
	duration   time.Duration
	until      string
	output     string
	verbose    int
	record     string
	timeout    time.Duration
}

func NewWatchCommand(env *console.Process) *cobra.Command {
	var o watchOptions
	cmd := &cobra.Command{
		Use:   "watch [SOURCE] [NAME...]",
		Short: "Show changes to assignments as they happen",
		Long: `Subscribe to the named assignments, or to those of all clusters, and print a
line for every update: what changed and how much traffic it moves. New warnings
follow the update. watch reconnects if the connection is lost.

` + sourceHelp + `

Ctrl-C, --for, --max-updates and --until end the watch with exit code 0. If it
ends before the condition of --until holds, or never got an answer or a named
assignment, it exits 4, or 130 after a signal. To gate a rollout, watch the
proxy's admin port with --until and --timeout.`,
		Example: `  edsctl watch 127.0.0.1:18000 web --for 30s -o json
  edsctl watch 127.0.0.1:9901 web --until 'healthy("zone=a") > 0' --timeout 60s
  edsctl watch --bootstrap envoy.yaml --record incident.rec
  edsctl watch 127.0.0.1:18000`,
		GroupID: flagset.GroupLive,
		RunE:    func(cmd *cobra.Command, args []string) error { return runWatch(cmd, env, &o, args) },
	}
	o.Flags.Bind(cmd)
	o.BindClusterWait(cmd)
	o.xdsCheck.bind(cmd)
	o.clientFlags.bind(cmd)
	fs := cmd.Flags()
	fs.IntVar(&o.maxUpdates, "max-updates", 0, "stop after this many updates; 0: no limit")
	flagset.LimitFlag(fs, "max-updates", "a number of changes, or 0 for no limit", func() bool { return o.maxUpdates >= 0 })
	fs.DurationVar(&o.duration, "for", 0, "stop after this time; 0: no limit")
	flagset.LimitFlag(fs, "for", "a duration like 60s, or 0 for no limit", func() bool { return o.duration >= 0 })
	fs.StringVar(&o.until, "until", "", "stop when this CEL expression holds for every assignment (see 'edsctl help assertions')")
	fs.CountVarP(&o.verbose, "verbose", "v", "log requests and responses; -vv prints whole messages")
	fs.StringVar(&o.record, "record", "", "append every message to this file, for edsctl replay")
	flagset.NoEnv(fs, "record")
	fs.DurationVar(&o.timeout, "timeout", 0, "exit 4 if --until or --max-updates is not reached in this time; 0: no limit")
	flagset.LimitFlag(fs, "timeout", "a duration like 60s, or 0 for no limit", func() bool { return o.timeout >= 0 })
	flagset.NoEnv(fs, "timeout") // a timeout that is configured for fetch must not end every watch
	output.EventVar(cmd, &o.output, eventview.WatchFormats())
	return cmd
}

func runWatch(cmd *cobra.Command, env *console.Process, o *watchOptions, args []string) error {
	until, err := compileUntil(o.until)
	if err != nil {
		return err
	}
	given, err := o.chooseSource(cmd.Context(), env, &o.Flags, args)
	if err != nil {
		return err
	}
	if o.timeout > 0 && until == nil && o.maxUpdates == 0 {
		return exit.UsageError(hint.With(errors.New("--timeout needs --until or --max-updates"), "use --for to watch for a fixed time"))
	}
	via := connect.Connector{Flags: &o.Flags, WaitsForServer: true, HoldsNodeID: true}
	ctx, cancel := o.limit(cmd.Context())
	defer cancel()
	w := &monitor.Watcher{Names: given.names, Until: until, MaxUpdates: o.maxUpdates}
	out := newWatchOutput(cmd, env, w, o.output, o.verbose)
	out.blindSpots.relevant = blindSpotsOf(o.until)
	w.Emit = func(ev monitor.Event) {
		if out.write(ev); out.err != nil {
			cancel()
		}
	}
	from, err := o.locate(ctx, env, out.say, via, given, o.record)
	switch {
	case err != nil:
	case from.client != nil:
		err = o.watchClient(ctx, env, out, from.client)
		if rest, ok := via.RESTFallback(from.url, from.client); ok {
			err = o.watchServer(ctx, env, out, via, from.server.At(rest))
		}
	default:
		err = o.watchServer(ctx, env, out, via, from.server)
	}
	switch {
	case out.err != nil:
		return out.err
	case err == nil:
		return o.end(env, out, nil)
	case ctx.Err() == nil:
		return err
	}
	return o.end(env, out, context.Cause(ctx))
}

var errWatchTimeout = errors.New("--timeout has passed")

// limit ends the context at --timeout or --for, whichever is earlier.
func (o *watchOptions) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	switch {
	case o.timeout > 0 && (o.duration == 0 || o.timeout <= o.duration):
		return context.WithTimeoutCause(ctx, o.timeout, errWatchTimeout)
	case o.duration > 0:
		return context.WithTimeout(ctx, o.duration)
	}
	return context.WithCancel(ctx)
}

func (o *watchOptions) watchClient(ctx context.Context, env *console.Process, out *watchOutput, c *source.Client) error {
	say, w := out.say, out.watcher
	w.Names = c.Names // a k8s:// address may add some
	w.Checker = o.checker(env, &xds.Options{Dial: c.Dial, Client: c.Kind})
	w.SparesClient = o.Refresh == 0 || !o.FlagSet.Changed("refresh-delay")
	w.OnSlowPace = func(reading, pause time.Duration) {
		say.Facts(fmt.Sprintf("a reading took %s, so edsctl pauses for up to %s and may miss brief changes",
			reading.Round(100*time.Millisecond), pause.Round(time.Second)), "to read more often, set --refresh-delay")
	}
	w.OnUnansweredEnd = func(waited time.Duration) {
		console.PrintLine(env.Stderr, "warning: the last reading had no answer after %s, so the client may have changed since the one before", waited.Round(time.Second))
	}

	isFirst := true
	var notes watchNotes
	poll := func(pollCtx context.Context) (*source.Snapshot, error) {
		snapshot, err := c.Read(pollCtx, source.ForWatch)
		if err == nil {
			out.hasListing = len(c.Names) == 0
			say.NotesAbout("", notes.fresh(c, snapshot))
		}
		if isFirst && err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) { // the watch's own error names only its limit
			say.Note(c.Explain(ctx, err).Error())
		}
		isFirst = false
		return snapshot, err
	}
	if err := w.Poll(ctx, poll, cmp.Or(o.Refresh, xds.DefaultRefreshDelay), say.Event); err != nil {
		return c.Explain(ctx, err)
	}
	return nil
}

func compileUntil(expr string) ([]*assertion.Assertion, error) {
	if expr == "" {
		return nil, nil
	}
	return whatif.CompileAssertions("--until", []string{expr})
}
