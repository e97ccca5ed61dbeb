package source

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// everything asks for all four types. Listeners and routes have their own stream, so that a server which fails on them still
// supplies its endpoints. It follows the other, because some servers allow only one for each node, unless assignments are slow.
func (f *fetch) everything(ctx context.Context) error {
	result := make(chan routing, 1)
	hasStarted := false
	start := sync.OnceFunc(func() {
		hasStarted = true
		reader := routingReader{list: f.list.Clone(), shared: f.newRequester(), awaited: &f.awaited, polls: f.polls}
		reader.sparesListeners = f.isNacos()
		go func() { result <- reader.read(ctx) }()
	})
	if !IsKuma(f.server.Preset, f.server.Node) {
		f.onStall = start
	}
	err := f.clustersAndAssignments(ctx)
	if err != nil && f.Tracker.Responses == 0 && !hasStarted {
		return err
	}
	start()
	read := <-result
	f.recordListeners(read)
	f.recordRoutes(read.routes)

	lacksBoth := f.Unread[served.Clusters] != "" && f.Unread[served.Listeners] != ""
	isLate := f.IsLate(served.Clusters) || f.IsLate(served.Listeners)
	if lacksBoth && f.list.Listeners.Assumed && !isLate {
		f.Unread[served.Listeners] = f.Unread[served.Clusters]
	}
	return err
}

// clustersAndAssignments asks as Envoy does.
func (f *fetch) clustersAndAssignments(ctx context.Context) error {
	l := f.list
	f.noteNotAsked(served.Clusters, l.Clusters)
	if !l.Asks(l.Clusters) && len(l.Names(l.Assignments)) == 0 {
		return nil
	}

	isOwed := l.IsOwed(l.Clusters)
	state := cdsServed
	err := f.run(ctx, func(ctx context.Context, onEvent handler) (*xds.Tracker, error) {
		clusters := &clusterSearch{server: f.server, onEvent: onEvent, onWait: f.output.warnOfWait}
		clusters.ask = func(ctx context.Context, o xds.Options, onEvent handler) (*xds.Tracker, error) {
			return xds.Fetch(ctx, f.server.withWaits(ctx, o, nil), nil, onEvent)
		}
		clusters.onGiveUp = func(why cdsState) { state = why }
		return clusters.run(ctx)
	})

	if state != cdsServed || f.clusters.answered {
		f.ClusterRequest = state.outcome()
	} else if l.Asks(l.Clusters) {
		f.ClusterRequest = ClustersTimedOut
	}
	if state == cdsSilent {
		f.server.hasExpiredWait.Store(true)
		f.mu.Lock()
		f.latency = 0 // it was the wait for clusters, which must not be repeated for listeners
		f.mu.Unlock()
	}
	if state == cdsSilent || state == cdsRefused {
		f.Unread[served.Clusters] = state.reason()
		if isOwed {
			f.set.Missing = append(f.set.Missing, served.Missing{Type: served.Clusters, Silent: true})
		}
		return err
	}

	if f.clusters.answered {
		f.Versions[served.Clusters] = f.clusters.version
		f.hasNoClusters = len(f.clusters.resources) == 0
	}
	f.Clusters = f.Tracker.Clusters()
	f.addClusters(f.clusters)
	return err
}

// addClusters takes the served clusters that Envoy does not ignore.
func (f *fetch) addClusters(r reply) {
	f.set.AllClusters = r.answered
	f.set.Shadowed = map[string]diag.Problem{}
	for _, resource := range r.resources {
		c, _ := resource.Message.(*clusterv3.Cluster)
		if static := f.list.Static(c.GetName()); static == nil {
			f.set.Clusters = append(f.set.Clusters, resource)
			f.list.AddClusters(c)
		} else if problem, differs := subscription.Shadowed(static, c); differs {
			f.set.Shadowed[c.GetName()] = problem
		}
	}
}

// endpoints asks for the named assignments with their clusters, or for those of all clusters.
func (f *fetch) endpoints(ctx context.Context, names []string) error {
	return f.runFetch(ctx, f.server.Options, names)
}

func (f *fetch) runFetch(ctx context.Context, o xds.Options, names []string) error {
	o.Subscriptions = f.list
	return f.run(ctx, func(ctx context.Context, onEvent handler) (*xds.Tracker, error) {
		return xds.Fetch(ctx, f.server.withWaits(ctx, o, names), names, onEvent)
	})
}

// assignments asks for assignments whose clusters are known.
func (f *fetch) assignments(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	o := f.server.Options
	if o.Service != xds.ServiceEDS { // the listeners came over ADS
		o.Service = xds.ServiceADS
	}
	o.ClusterWait = 0
	return f.runFetch(ctx, o, names)
}

// run calls ask, and looks for the reason if assignments are slow.
func (f *fetch) run(ctx context.Context, ask func(context.Context, handler) (*xds.Tracker, error)) (err error) {
	ctx, stop := context.WithCancelCause(ctx)
	var listing sync.WaitGroup
	defer listing.Wait()
	defer stop(nil)
	listing.Go(func() { f.listIfSlow(ctx, stop) })
	start := time.Now()
	f.Tracker, err = ask(ctx, func(ev *xds.Event) error {
		if ev.Kind == xds.Received {
			f.noteResponse(ev, time.Since(start))
		}
		f.requests.add(ev)
		f.server.Attach(ev)
		f.polls.expectAssignments(ev)
		f.server.keepClusters(ev)
		return f.output.send(f.onEvent, ev)
	})
	if errors.Is(err, context.Canceled) {
		return context.Cause(ctx)
	}
	if err == nil && f.Tracker.Responses == 0 { // the server refused the stream of every cluster
		return f.Tracker.LastClose
	}
	return err
}

// listIfSlow asks which assignments the server has if some do not come. For a running proxy, which has already waited for
// them, it calls stop once that list shows that they will not come.
func (f *fetch) listIfSlow(ctx context.Context, stop context.CancelCauseFunc) {
	r := f.requests
	names := f.awaitStall(ctx, listAssignmentsAfter)
	if names == nil {
		return
	}
	if f.onStall != nil {
		f.onStall()
	}
	listed := make(chan struct{})
	var seeking sync.WaitGroup
	defer seeking.Wait()
	if f.isNamed {
		seeking.Go(func() { f.seekNames(ctx, stop, listed) })
	}
	f.listAssignments(ctx, names[0], lastChance)
	close(listed)
	if f.server.IsRunning && !slices.ContainsFunc(f.awaitStall(ctx, lastChance), r.mayCome) {
		stop(context.DeadlineExceeded)
	}
}

// noteResponse records the clusters, how long the first response took, and which service sent it.
func (f *fetch) noteResponse(ev *xds.Event, latency time.Duration) {
	f.server.hasAnswered.Store(true)
	f.mu.Lock()
	defer f.mu.Unlock()
	if ev.IsCDS() {
		f.clusters.add(served.Clusters, ev)
	}
	if f.service != "" {
		return
	}
	f.latency, f.service = latency, xds.ServiceEDS
	if strings.HasSuffix(ev.Method, "AggregatedResources") {
		f.service = xds.ServiceADS
	}
}
