package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/base/suggest"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Fetched is what a server has for one client.
type Fetched struct {
	*Snapshot
	// Tracker followed the last request for all clusters or for assignments.
	Tracker *xds.Tracker
	// Clusters are those of a request for all clusters.
	Clusters []xds.Cluster
	// Versions has the types that were answered, apart from assignments.
	Versions map[served.Type]string
	// Refusals has the error with which the server ended the stream of a type.
	Refusals map[served.Type]*xds.StreamError
	// Absent explains, by name, the assignments that this server was asked for in vain.
	Absent map[string]served.Missing
	// Inline are those of the assignments that came inside their clusters.
	Inline []xds.Resource
	// HasTargets is set if the resources are those that gRPC targets lead to.
	HasTargets bool
	// NotTargets explains the names that were tried as gRPC targets in vain, and then requested as assignments.
	NotTargets []served.Missing
	// UnreadSiblings are the assignments that were not requested, although an error in them can keep Envoy from applying the named ones.
	UnreadSiblings []string

	// Unconnected is set if the time ran out before any request could be sent.
	Unconnected *xds.StreamError

	// serviceNames has the assignment of each EDS cluster whose name the user has given in its place.
	serviceNames map[string]string
	// likeness says how the Others of each absent name relate to it.
	likeness map[string]suggest.Likeness
	// knownCauses has the cause of each silence that further requests have settled.
	knownCauses map[string]delivery.Cause

	isNamed        bool // the user chose the assignments
	lacksListeners bool // the client waits for them, and the time ran out
	endedEarly     bool // the server evidently lacks the names that were still awaited
}

func newFetched() Fetched {
	return Fetched{
		Snapshot: &Snapshot{Unread: map[served.Type]string{}}, Tracker: xds.NewTracker(nil), Versions: map[served.Type]string{},
		Refusals: map[served.Type]*xds.StreamError{}, Absent: map[string]served.Missing{}, serviceNames: map[string]string{},
		knownCauses: map[string]delivery.Cause{}, likeness: map[string]suggest.Likeness{},
	}
}

// HasNoListeners reports whether the server has answered the request for all listeners with none.
func (f *Fetched) HasNoListeners() bool {
	_, isAnswered := f.Versions[served.Listeners]
	return isAnswered && f.Served != nil && len(f.Served.Listeners) == 0
}

// IsOwedClusters reports whether the proxy's bootstrap asks this server for clusters, and none have come.
func (f *Fetched) IsOwedClusters() bool {
	return f.Served != nil && slices.ContainsFunc(f.Served.Missing, func(m served.Missing) bool { return m.Type == served.Clusters })
}

// fetch is one attempt of Server.Fetch.
type fetch struct {
	Fetched
	server       *Server
	list         *subscription.List
	onEvent      handler
	onWait       func(text string) // see Server.OnWait
	hasNotedName atomic.Bool       // a note has said that a name is probably wrong
	set          *served.Set
	requests     *requests
	listing      *sharedListing
	polls        *slowPolls
	awaited      atomic.Value // names the type that was requested last, apart from assignments
	onStall      func()       // if set, it is called when assignments are slow

	mu       sync.Mutex    // guards the fields below
	latency  time.Duration // of the first response
	service  xds.Service   // that sent it
	clusters reply
	// sought is the reply to the request for clusters that was made for the sake of a missing name, or nil.
	sought *reply
}

// Fetch asks for what the client would ask for, except secrets. The result has what arrived even if there is an error, which
// is one of xds.Fetch. onEvent sees the events of xds.Fetch.
func (s *Server) Fetch(ctx context.Context, onEvent handler) (*Fetched, error) {
	var output sync.Mutex // timers write notes too
	ctx, polls := s.checkPolls(ctx, func(text string) {
		output.Lock()
		defer output.Unlock()
		s.OnSlowPoll(text)
	})

	ask := func(ctx context.Context, onEvent handler) (*Fetched, error) {
		f := &fetch{server: s, list: s.Proxy.Subscriptions, set: &served.Set{}, requests: newRequests(), polls: polls}
		f.listing = shareListing(s.requestListing)
		s.contact.IsWithheld = s.withholdingCheck(f.listing.get)
		f.onEvent = func(ev *xds.Event) error {
			polls.expectAssignments(ev)
			s.keepClusters(ev)
			output.Lock()
			defer output.Unlock()
			return onEvent(ev)
		}
		f.onWait = func(text string) {
			output.Lock()
			defer output.Unlock()
			if s.OnWait != nil {
				s.OnWait(text)
			} else if s.OnSilence != nil {
				s.OnSilence(text)
			}
		}
		return &f.Fetched, f.fetch(ctx)
	}

	return s.search(ctx, onEvent, func(ctx context.Context, onEvent handler) (*Fetched, error) {
		fetched, err := ask(ctx, onEvent)
		named, ok := errors.AsType[*clusterNamesError](err)
		if !ok {
			return fetched, err
		}

		for _, c := range named.clusters {
			if s.OnNamedCluster != nil {
				s.OnNamedCluster("asking for " + DescribeService(c))
			}
		}
		s.SelectClusters(named.clusters)
		return ask(ctx, onEvent)
	})
}

func (f *fetch) fetch(ctx context.Context) (err error) {
	s := f.server
	f.Fetched = newFetched()
	f.Loading.EnvoyVersion = s.EnvoyVersion
	defer f.reportSilence()()

	isGRPC := s.Client == diag.GRPC
	mayNameTargets := s.IsGRPCNode && len(s.Names) > 0
	wantsTargets := !s.SkipRouting || mayNameTargets
	f.HasTargets = isGRPC && wantsTargets && f.followTargets(ctx)
	switch {
	case f.HasTargets:
		err = f.targetAssignments(ctx)
	case len(s.Names) > 0:
		f.isNamed = true
		err = f.named(ctx)
	case isGRPC || s.SkipRouting:
		err = f.clustersAndAssignments(ctx)
	default:
		err = f.everything(ctx)
	}

	f.Assignments = append(f.received(), f.Assignments...)
	mayKnowOthers := f.isNamed && (lacksPath(err) || f.requests.hasListed)
	if err == nil || errors.Is(err, context.DeadlineExceeded) || mayKnowOthers {
		f.explainAssignments(ctx)
	}

	if f.isNamed && f.lacksLateClusters() {
		f.Unread[served.Clusters] = waitExpired
	}

	f.proxy = s.Proxy
	if !f.isNamed {
		f.Served = f.set
	} else if !isGRPC {
		f.allClusters = f.knownClusters()
		f.UnreadSiblings = f.unreadSiblings()
	}
	if f.HasTargets {
		names := f.set.AssignmentNames()
		f.Assignments = slices.DeleteFunc(f.Assignments, func(h Held) bool { return !slices.Contains(names, h.Name) })
	}
	if !f.isNamed {
		f.dropUnrequested()
	}

	if errors.Is(ctx.Err(), context.DeadlineExceeded) && !s.WasAsked() {
		f.Unconnected = f.connectionFailure(err)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		err = ctx.Err()
	}
	return err
}

// received returns the assignments that have come, with the clusters that the names select.
func (f *fetch) received() []Held {
	all := FromTracker(f.Tracker).Assignments
	for i := range all {
		all[i].shared = slices.DeleteFunc(all[i].shared, f.server.Named.Excludes)
	}
	return all
}

const noHandshake = "the server did not complete a handshake in time"

// connectionFailure says why a fetch that ended with err has sent no request. It returns nil if the cause is on this machine,
// such as a file that cannot be read.
func (f *fetch) connectionFailure(err error) *xds.StreamError {
	if failed, ok := errors.AsType[*xds.StreamError](errors.Join(err, f.Tracker.LastClose)); ok {
		return failed
	}
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return &xds.StreamError{Code: codes.DeadlineExceeded, Text: noHandshake}
}

// dropUnrequested removes the clusters that the routes of a bootstrap without CDS need, because the proxy never gets them.
func (f *fetch) dropUnrequested() {
	names := f.server.unrequested
	if len(names) == 0 {
		return
	}
	f.set.Clusters = slices.DeleteFunc(f.set.Clusters, func(r served.Resource) bool { return slices.Contains(names, r.Name) })
	f.Assignments = slices.DeleteFunc(f.Assignments, func(h Held) bool { return slices.Contains(names, cmp.Or(h.ClusterName(), h.Name)) })
	f.set.Unrequested = names
}

// reportSilence says in due time what is being waited for, unless its result is called first.
func (f *fetch) reportSilence() (cancel func()) {
	s := f.server
	causes := s.causesOf(f.Tracker)
	done := make(chan struct{})
	timer := time.AfterFunc(silenceAfter, func() {
		defer close(done)
		names, _ := f.requests.pending()
		what, _ := f.awaited.Load().(string)
		if s.AwaitsClusters() {
			names = nil
			what = "clusters"
		}
		isAwaited := what != ""

		switch {
		case !s.WasAsked():
			f.onWait("still waiting for a connection to " + s.Dial.Target)
		case !s.hasAnswered.Load() && !isAwaited:
			f.onWait(s.silenceNote(causes))
		case s.OnSilence == nil, f.hasNotedName.Load():
		case len(names) > 0:
			s.OnSilence(fmt.Sprintf("still waiting for %s: %s", escape.Count(len(names), "assignment"), phrase.QuotedList(names, phrase.Few)))
		case isAwaited:
			s.OnSilence("still waiting for " + what)
		}
	})
	return func() {
		if !timer.Stop() {
			<-done
		}
	}
}

// everything asks for all four types. Listeners and routes have their own stream, so that a server which fails on them still
// supplies its endpoints. It follows the other, because some servers allow only one for each node, unless assignments are slow.
func (f *fetch) everything(ctx context.Context) error {
	result := make(chan routing, 1)
	hasStarted := false
	start := sync.OnceFunc(func() {
		hasStarted = true
		reader := routingReader{list: f.list.Clone(), shared: f.newRequester(), awaited: &f.awaited, polls: f.polls}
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
		clusters := &clusterSearch{server: f.server, onEvent: onEvent, onWait: f.onWait}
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
		return f.onEvent(ev)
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
	names := r.awaitStall(ctx, listAssignmentsAfter)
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
	if f.server.IsRunning && !slices.ContainsFunc(r.awaitStall(ctx, lastChance), r.mayCome) {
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

// newRequester uses the service that has answered, and gives a server that was slow that much longer for the rest.
func (f *fetch) newRequester() *requester {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := f.server.Options
	if o.Service != xds.ServiceADS && o.Service != xds.ServiceEDS {
		o.Service = f.service
	}
	return f.server.newRequester(o, max(minPatience+f.latency, f.server.ClusterWait))
}

// finish closes a requester and records its replies.
func (f *fetch) finish(q *requester) {
	q.close()
	for t, r := range q.replies {
		f.record(t, r)
	}
}

func (f *fetch) record(t served.Type, r *reply) {
	failed, _ := errors.AsType[*xds.StreamError](r.err)
	f.Refusals[t] = cmp.Or(f.Refusals[t], failed)
	switch {
	case lacksPath(r.err):
		f.Unread[t] = fmt.Sprintf("the server answers %s with HTTP status %d", failed.Method, failed.HTTP)
	case failed != nil && failed.Code == codes.Unimplemented:
		f.Unread[t] = "the server does not have that service"
	case r.err != nil:
		f.Unread[t] = r.err.Error()
	case r.answered:
		f.Versions[t] = r.version
	case !f.explainsSilence(t):
		f.Unread[t] = waitExpired
	}
}

// explainsSilence reports whether more than an expired wait is known about a type that has got no response.
func (f *fetch) explainsSilence(t served.Type) bool {
	if t == served.Listeners && len(f.NotTargets) > 0 {
		return !f.NotTargets[0].Silent || f.server.HasListenerTemplate
	}
	return slices.ContainsFunc(f.set.Missing, func(m served.Missing) bool { return m.Type == t })
}
