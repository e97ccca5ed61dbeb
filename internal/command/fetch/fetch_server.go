package fetch

import (
	"context"
	"errors"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// answer is all that asking a server has shown. Printing and explaining only read it.
type answer struct {
	*source.Fetched
	server  *source.Server
	check   *monitor.Checker
	failure error // why something that was requested is missing
}

func (r *fetchRun) fromServer(ctx context.Context, server connect.Server, names []string) error {
	a, err := r.ask(ctx, server, names)
	if err != nil {
		return err
	}

	r.noteShadowed(a)
	if err := r.print(a.Snapshot, a.failure); err != nil {
		return err
	}
	return r.explain(a)
}

// ask requests and validates the assignments. A failure of the server is part of the answer.
func (r *fetchRun) ask(ctx context.Context, server connect.Server, names []string) (*answer, error) {
	sub, err := r.via.Subscription(ctx, r.env, r.say, server, names, r.withListeners)
	if err != nil {
		return nil, err
	}
	sub.Reconnect = r.retry

	check := r.checker(r.env, &sub.Options)
	sub.JudgedFor = check.Options.Clients
	isGating := !check.Off && r.FlagSet.Changed("fail-on") && r.failOn != output.FailNever
	switch {
	case r.printsDump() && sub.HasDefaultWait: // the other half is for the assignments
		sub.ClusterNeed, sub.ClusterWait = source.ClustersNeeded, max(sub.ClusterWait, r.timeout/2)
	case r.printsDump(), isGating:
		sub.ClusterNeed = source.ClustersNeeded
	case check.Off && r.record == "" && sub.HasDefaultWait:
		sub.ClusterWait = 0
	}

	a, err := r.receive(ctx, sub, check)
	if err != nil {
		return nil, err
	}

	if a.failure == nil && r.printsDump() {
		a.failure = missingClusters(a)
	}

	hasNoEDS := len(a.Tracker.Names()) == 0
	if r.output == "table" || hasNoEDS && !r.printsDump() {
		a.AddInline()
	}
	check.CheckInline(a.Inline)
	check.CheckRemainingClusters(sub, a.Fetched)
	return a, nil
}

// missingClusters returns an error if an assignment lacks its cluster because the server has not listed them.
func missingClusters(a *answer) error {
	if a.ClusterRequest == source.ClustersAnswered || len(a.WithoutCluster()) == 0 {
		return nil
	}
	err := source.Unanswered("fetch: the output lacks the clusters that were asked for")
	return hint.With(err, "to save only the assignments, leave out --with-clusters and --with-listeners")
}

// receive runs the exchange with the server, and records, logs and checks each message.
func (r *fetchRun) receive(ctx context.Context, sub *source.Server, check *monitor.Checker) (*answer, error) {
	recorder, err := recordServer(ctx, r.record, sub)
	if err != nil {
		return nil, err
	}
	defer r.showWait(sub)()

	var recordErr error
	fetched, ended := sub.Fetch(ctx, func(ev *xds.Event) error {
		if recordErr = recorder.Record(ev); recordErr != nil {
			return xds.Stop(nil)
		}
		r.say.Event(ev)
		return check.FetchEvent(sub, ev)
	})
	if err := errors.Join(recordErr, recorder.Close(), r.say.Cmd.Context().Err()); err != nil {
		return nil, err
	}

	failure := sub.Outcome("fetch", fetched, r.timeout, ended)
	return &answer{Fetched: fetched, server: sub, check: check, failure: failure}, nil
}

// showWait shows progress until its result is called. With -v, the log of messages is the progress.
func (r *fetchRun) showWait(sub *source.Server) (done func()) {
	if r.verbose > 0 {
		return func() {}
	}

	progress := console.NewProgress(r.env, "waiting for the server")
	r.say.Progress = progress
	sub.OnSilence = progress.HintAtSilence
	sub.OnWait = progress.Note
	return progress.Countdown(r.timeout)
}
