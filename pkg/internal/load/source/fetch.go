package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/xds"
)

// codeNotRead is for resources that a control plane did not supply, so that the result does not cover them.
const codeNotRead = "not-read"

const (
	silenceAfter = 2 * time.Second // see Server.OnSilence
	// listAssignmentsAfter is how long assignments may take before the server is asked which ones it has.
	listAssignmentsAfter = time.Second
	// lastChance is how long assignments may still take once the server's list shows why they do not come.
	lastChance = 3 * time.Second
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
	// AllAssignments are the names that the server listed for Server.StopEarly.
	AllAssignments []string
	// NotTargets explains the names that were tried as gRPC targets in vain, and then requested as assignments.
	NotTargets []served.Missing
}

// LikelyCause explains a silence. For a name that may be a gRPC target, the server's list of listeners says most.
func (f *Fetched) LikelyCause(silence xds.Silence) string {
	for _, m := range f.NotTargets {
		if m.Name == silence.Name && !m.Silent {
			return "the name is neither an assignment nor a gRPC target: " + m.Problem().Message
		}
	}
	return silence.Cause
}

// Notes names what was not read from the source with the given name.
func (s *Snapshot) Notes(name string) (notes diag.Notes) {
	for _, t := range slices.Sorted(maps.Keys(s.Unread)) {
		notes = append(notes, diag.Note{Code: codeNotRead, File: name, Text: fmt.Sprintf("%ss were not read: %s", t.Noun(), s.Unread[t])})
	}
	return notes
}

// fetch is one run of Server.Fetch.
type fetch struct {
	Fetched
	server  *Server
	onEvent func(*xds.Event) error
	set     *served.Set   // nil if only the named assignments are read
	latency time.Duration // of the first response
	heard   func()        // cancels Server.OnSilence
}

// Fetch asks for what the client would ask for, except secrets. The result has what arrived even if there is an error, which
// is one of xds.Fetch. onEvent sees the events of xds.Fetch.
//
// Listeners and routes have their own stream, so that a server which fails on them still supplies its endpoints. The streams
// follow one another, because some servers allow only one for each node.
func (s *Server) Fetch(ctx context.Context, onEvent func(*xds.Event) error) (*Fetched, error) {
	f := &fetch{server: s, onEvent: onEvent, set: &served.Set{}}
	f.Fetched = Fetched{Snapshot: &Snapshot{Unread: map[served.Type]string{}}, Tracker: xds.NewTracker(nil), Versions: map[served.Type]string{}}
	f.heard = s.reportSilence()
	defer f.heard()
	f.Refusals = map[served.Type]*xds.StreamError{}
	var err error
	isGRPC := s.Client == diag.GRPC
	followed := isGRPC && !s.SkipListeners && f.followTargets(ctx)
	switch {
	case followed:
		err = f.targetAssignments(ctx)
	case len(s.Names) > 0:
		f.set = nil
		err = f.endpoints(ctx, s.Names)
	default:
		err = f.clustersAndAssignments(ctx)
		if isReachable := err == nil || f.Tracker.Responses+len(f.Versions) > 0; isReachable && !isGRPC {
			f.listenersAndRoutes(ctx)
		}
	}
	f.Assignments = FromTracker(f.Tracker).Assignments
	f.Served, f.proxy = f.set, s.Proxy
	f.Loading.EnvoyVersion = s.EnvoyVersion
	if followed {
		names := f.set.AssignmentReferences().Names()
		f.Assignments = slices.DeleteFunc(f.Assignments, func(h Held) bool { return !slices.Contains(names, h.Name) })
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		err = ctx.Err()
	}
	return &f.Fetched, err
}

// reportSilence calls OnSilence in due time, unless its result is called first.
func (s *Server) reportSilence() (cancel func()) {
	if s.OnSilence == nil {
		return func() {}
	}
	cause := xds.NewTracker(nil).Explain(s.Options, s.Preset)[0].Cause
	timer := time.AfterFunc(silenceAfter, func() { s.OnSilence(cause) })
	return func() { timer.Stop() }
}

// clustersAndAssignments asks as Envoy does. The assignments of static clusters go into the same request as the others,
// because a snapshot cache in ADS mode does not answer a request that leaves any out.
func (f *fetch) clustersAndAssignments(ctx context.Context) error {
	s := f.server
	if s.SkipClusters {
		return f.assignments(ctx, s.StaticAssignments)
	}
	var clusters reply
	err := f.run(ctx, s.Options, nil, func(ev *xds.Event) (stop bool) {
		if ev.Kind == xds.Received && ev.IsCDS() {
			clusters.add(served.Clusters, ev)
			f.Versions[served.Clusters] = ev.Version
		}
		return clusters.answered && len(s.StaticAssignments) > 0
	})
	f.Clusters = f.Tracker.Clusters()
	f.set.Clusters, f.set.AllClusters = clusters.resources, clusters.answered
	if err != nil || len(s.StaticAssignments) == 0 {
		return err
	}
	return f.assignments(ctx, slices.Concat(f.Tracker.Names(), s.StaticAssignments))
}

// endpoints asks for the named assignments with their clusters, or for those of all clusters.
func (f *fetch) endpoints(ctx context.Context, names []string) error {
	return f.run(ctx, f.server.Options, names, nil)
}

// assignments asks for assignments whose clusters are known.
func (f *fetch) assignments(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	o := f.options()
	o.ClusterWait = 0
	return f.run(ctx, o, slices.Compact(slices.Sorted(slices.Values(names))), nil)
}

// run calls xds.Fetch. observe, which may be nil, can end it early.
func (f *fetch) run(ctx context.Context, o xds.Options, names []string, observe func(*xds.Event) (stop bool)) (err error) {
	ctx, stop := context.WithCancelCause(ctx)
	var listing sync.WaitGroup
	defer listing.Wait()
	defer stop(nil)
	start, mayList := time.Now(), f.server.StopEarly
	f.Tracker, err = xds.Fetch(ctx, o, names, func(ev *xds.Event) error {
		if ev.Kind == xds.Received {
			f.heard()
			f.latency = cmp.Or(f.latency, time.Since(start))
		}
		if mayList && ev.Kind == xds.Sent && len(ev.Names) > 0 {
			mayList = false
			listing.Go(func() { f.AllAssignments = listIfSlow(ctx, stop, o, ev.Names) })
		}
		f.server.Proxy.Attach(ev)
		nack := f.onEvent(ev)
		if observe != nil && observe(ev) && ev.Kind == xds.Received {
			return xds.Stop(nack)
		}
		return nack
	})
	if errors.Is(err, context.Canceled) {
		return context.Cause(ctx)
	}
	return err
}

// listIfSlow returns the names of all the server's assignments, unless ctx ends first. It calls stop once they show that
// waiting for the requested ones is pointless.
func listIfSlow(ctx context.Context, stop context.CancelCauseFunc, o xds.Options, requested []string) []string {
	if !sleep(ctx, listAssignmentsAfter) {
		return nil
	}
	all := served.Names(newRequester(o, lastChance, func() {}).list(ctx, served.Assignments).resources)
	if len(all) == 0 {
		return nil
	}
	if !slices.Equal(all, slices.Sorted(slices.Values(requested))) && sleep(ctx, lastChance) {
		stop(context.DeadlineExceeded)
	}
	return all
}

// sleep reports whether the time has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// options returns the server's options with the service that has answered so far.
func (f *fetch) options() xds.Options {
	o, methods := f.server.Options, f.Tracker.Methods
	switch {
	case len(methods) > 0 && !strings.HasSuffix(methods[len(methods)-1], "AggregatedResources"):
		o.Service = xds.ServiceEDS
	case len(f.Versions) > 0 && o.Service != xds.ServiceEDS:
		o.Service = xds.ServiceADS
	}
	return o
}

// newRequester gives a server that was slow with its clusters that much longer for the rest.
func (f *fetch) newRequester() *requester {
	return newRequester(f.options(), max(minPatience+f.latency, f.server.ClusterWait), f.heard)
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
	f.Refusals[t] = failed
	switch {
	case failed != nil && failed.Code == codes.Unimplemented:
		f.Unread[t] = "the server does not have that service"
	case r.err != nil:
		f.Unread[t] = r.err.Error()
	case r.answered:
		f.Versions[t] = r.version
	case !slices.ContainsFunc(slices.Concat(f.set.Missing, f.NotTargets), func(m served.Missing) bool { return m.Type == t }):
		f.Unread[t] = "the server sent none for this node (if it is slow, raise --cluster-wait)"
	}
}

// listenersAndRoutes asks as Envoy does.
func (f *fetch) listenersAndRoutes(ctx context.Context) {
	const outOfTime = "the time ran out before they were requested"
	q := f.newRequester()
	defer f.finish(q)
	if !f.server.SkipListeners && ctx.Err() != nil {
		f.Unread[served.Listeners] = outOfTime
	} else if !f.server.SkipListeners {
		f.set.Listeners = q.request(ctx, served.Listeners, nil, q.patience).resources
	}
	references := f.set.RouteReferences(f.server.staticListeners...)
	for _, name := range f.server.StaticRoutes {
		references[name] = true
	}
	if len(references) > 0 && ctx.Err() != nil {
		f.Unread[served.Routes] = outOfTime
		return
	}
	isOwed := slices.Contains(slices.Collect(maps.Values(references)), true)
	var missing []served.Missing
	f.set.Routes, missing = q.named(ctx, served.Routes, references.Names(), isOwed)
	var elsewhere []string
	for _, m := range missing {
		if servesRoutes := len(m.Others) > 0; servesRoutes || references[m.Name] {
			f.set.Missing = append(f.set.Missing, m)
		} else {
			elsewhere = append(elsewhere, m.Name)
		}
	}
	if len(elsewhere) > 0 {
		f.Unread[served.Routes] = "this server did not send " + phrase.QuotedList(elsewhere, phrase.Few) + ", whose config_source may name another server"
	}
}
