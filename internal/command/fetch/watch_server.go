package fetch

import (
	"cmp"
	"context"
	"errors"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

func (o *watchOptions) watchServer(
	ctx context.Context, env *console.Process, out *watchOutput, via connect.Connector, server connect.Server,
) error {
	say, w := out.say, out.watcher
	sub, err := via.Subscription(ctx, env, say, server, w.Names, false)
	if err != nil {
		return err
	}
	out.server = sub
	sub.Reconnect = true
	if o.until != "" {
		sub.ClusterNeed = source.ClustersNeeded
	}
	w.Checker = o.checker(env, &sub.Options)
	sub.JudgedFor = w.Checker.Options.Clients
	if err := o.resolveTargets(ctx, env, out, sub); err != nil {
		return err
	}
	w.Preset = sub.Preset
	w.IsGRPCNode = sub.IsGRPCNode
	w.Names = sub.FixedNames()
	w.Subscriptions = sub.Proxy.Subscriptions

	emit := w.Emit
	w.Emit = func(ev monitor.Event) {
		if ev.Code == monitor.CodeNoResponse && !sub.WasAsked() { // the connection's own failure follows
			return
		}
		if ev.Code == monitor.CodeNoResponse && (sub.HasAnswered() || sub.AwaitsClusters()) { // the watcher sees neither an empty list nor a held response
			return
		}
		emit(ev)
	}

	selectClusters(out, w.NamedClusters()) // of the bootstrap
	recorder, err := recordServer(ctx, o.record, sub)
	if err != nil {
		return err
	}
	err = followServer(ctx, out, recorder)
	if sub.HasAnswered() && len(w.Names) == 0 { // the watcher does not see an empty list of assignments
		out.hasListing = true
	}
	return errors.Join(err, recorder.Close())
}

// followServer subscribes again whenever the named clusters need other assignments.
func followServer(ctx context.Context, out *watchOutput, recorder *serverRecording) error {
	for {
		named, err := followSubscription(ctx, out, recorder)
		if err != nil || len(named) == 0 {
			return err
		}

		selectClusters(out, named)
		if err := recorder.begin(); err != nil {
			return err
		}
	}
}

// selectClusters turns the watch to the assignments of the named clusters, and says so.
func selectClusters(out *watchOutput, named []*clusterv3.Cluster) {
	if len(named) == 0 {
		return
	}

	for _, c := range named {
		out.say.Note("watching " + source.DescribeService(c))
	}
	out.watcher.SelectClusters(out.server, named)
}

// followSubscription runs until the watch is done, or returns the named clusters whose assignments it lacks.
func followSubscription(ctx context.Context, out *watchOutput, recorder *serverRecording) (named []*clusterv3.Cluster, err error) {
	say, w, sub := out.say, out.watcher, out.server
	hints := &watchHints{server: sub, say: say}
	ctx, unsubscribe := context.WithCancel(ctx)
	defer unsubscribe()
	subscribe := func(handle func(*xds.Event) error) error {
		defer unsubscribe()
		return sub.Watch(ctx, handle)
	}

	var recordErr error
	var isDone bool
	err = w.Follow(subscribe, func(ev *xds.Event) error {
		if len(named) > 0 && ev.Kind != xds.Sent { // the next subscription takes over
			return xds.Stop(nil)
		}

		recordErr = cmp.Or(recordErr, recorder.Record(ev))
		if ev.Kind == xds.Sent {
			w.Transport = sub.Transport
		}
		if len(w.Names) == 0 {
			out.noteExchange(ev)
		}
		say.Event(ev)
		sub.Attach(ev)
		done, nack := w.Handle(ev)
		hints.explainClose(ev)

		isDone = isDone || done || ctx.Err() != nil
		switch {
		case isDone:
		case ev.Kind == xds.Received && ev.IsCDS():
			named = w.NamedClusters()
		case ev.Kind == monitor.Tick:
			if named = w.NamedClusters(); len(named) > 0 {
				unsubscribe() // a timer has no stream to stop
			}
		}
		if done || len(named) > 0 || recordErr != nil {
			return xds.Stop(nack)
		}
		return nack
	})

	if len(named) > 0 {
		return named, recordErr
	}
	if failed, ok := errors.AsType[*xds.StreamError](err); ok {
		err = sub.Explain(failed)
	}
	return nil, errors.Join(recordErr, err)
}
