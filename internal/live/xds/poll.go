package xds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/status"

	subs "github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

// pollState is the client's state for one type that is polled: a request has no nonce and no error_detail, so a refusal
// shows only in that the version stays (http_subscription_impl.cc).
type pollState struct {
	typeURL string
	version string
	failure int // the HTTP status that was last reported for this name

	taken    *response // the one that has the version
	isBehind bool      // a later one was refused
}

func (p *pollState) request(node *corev3.Node, names []string) *discoveryv3.DiscoveryRequest {
	names = slices.Clone(names)
	slices.Sort(names)
	return &discoveryv3.DiscoveryRequest{VersionInfo: p.version, Node: node, ResourceNames: names, TypeUrl: p.typeURL}
}

// take keeps the version of an answer that is not refused, also of one without any resource.
func (p *pollState) take(r *response, refused error, always bool) {
	p.isBehind = refused != nil && !always
	if !p.isBehind {
		p.version, p.taken = r.version, r
	}
}

// poller asks again and again: for the clusters first, when no names are given, then for their assignments.
type poller struct {
	o                Options
	names            []string
	follow           bool
	edsPath, cdsPath string // what ask is called with
	ask              func(ctx context.Context, path string, req *discoveryv3.DiscoveryRequest) (*response, error)
	eds, cds         pollState
	byName           map[string]*pollState // REST: Envoy polls for each cluster on its own
	clusters         *warming
	lookup           *clusterLookup
	gate             clusterGate
	waiting          deadlines // of new and changed clusters
	exchanges        int
	fn               func(*Event) error
	loader           *eds.Loader
}

func newPoller(o Options, names []string, fn func(*Event) error) *poller {
	p := &poller{
		o: o, names: names, follow: o.followsClusters(names), fn: fn, lookup: newClusterLookup(o, names), byName: map[string]*pollState{},
		gate: newClusterGate(o), waiting: deadlines{},
		eds: pollState{typeURL: AssignmentURL(o.ResourceVersion)}, cds: pollState{typeURL: ClusterURL(o.ResourceVersion)},
	}
	p.loader = newLoader(o, o.pollSource(), p.follow, "", "")
	if p.follow {
		p.clusters = newWarming(o.FetchTimeout, o.Subscriptions, o.Now())
	} else if len(names) == 0 {
		p.names = o.Subscriptions.Names(o.Subscriptions.Assignments)
	}
	return p
}

// pollSource says by which rules polled assignments are judged. The list of all of them is not a response that Envoy gets, and
// so may have any number.
func (o Options) pollSource() eds.Source {
	if o.Transport == REST && !o.Subscriptions.WantsAllAssignments() {
		return eds.FromREST
	}
	return eds.FromSotW
}

func (p *poller) run(ctx context.Context) error {
	wait := &backoff{rand: p.o.Rand}
	hasFailed := false
	for {
		err := p.round(ctx)
		if err == nil && hasFailed {
			err = p.reporter(p.edsPath)(&Event{Kind: Resumed})
		}
		hasFailed = err != nil
		delay := p.o.RefreshDelay + time.Duration(p.o.Rand.Int64N(int64(p.o.RefreshDelay)))
		switch cause, stop := splitStop(err); {
		case stop:
			return cause
		case isOver(ctx, err):
			return ctx.Err()
		case err == nil:
			wait.reset()
		case !p.o.Reconnect || !isStreamError(err):
			return err
		default:
			delay = max(delay, wait.next())
		}
		timer := time.NewTimer(delay)
		select {
		case <-ctx.Done():
			timer.Stop()
			return ctx.Err()
		case <-timer.C:
		}
	}
}

// isUnready tells whether no connection came up.
func isUnready(err error) bool {
	var failed *StreamError
	return errors.As(err, &failed) && failed.unready
}

// isOver tells whether the context has ended and err, if any, tells no more than that.
func isOver(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (err == nil || isStreamError(err) || errors.Is(err, ctx.Err()))
}

func isStreamError(err error) bool {
	var failed *StreamError
	return errors.As(err, &failed)
}

// round polls every type once. A failure that is worth another round is a *StreamError and has been reported.
func (p *poller) round(ctx context.Context) error {
	if p.follow {
		if err := p.exchange(ctx, p.cdsPath, &p.cds, nil); err != nil {
			return p.fail(ctx, p.cdsPath, err)
		}
		p.names = p.clusters.names()
		wanted := setOf(p.names)
		maps.DeleteFunc(p.byName, func(name string, _ *pollState) bool { return !wanted[name] }) // a cluster that comes back is a new one
		maps.DeleteFunc(p.waiting, func(name string, _ time.Time) bool { return !wanted[name] })
		if len(p.names) == 0 {
			return nil
		}
	}
	if p.lookup != nil {
		err := p.exchange(ctx, p.cdsPath, &p.cds, nil)
		if _, stop := splitStop(err); stop { // if the server is down, the poll for assignments reports it
			return err
		}
	}
	err := p.pollAssignments(ctx)
	if err == nil || isStreamError(err) {
		err = cmp.Or(p.reportStalled(), err)
	}
	if err != nil {
		return p.fail(ctx, p.edsPath, err)
	}
	if p.lookup.pending() {
		p.lookup = nil // the server works, but has no CDS
	}
	return nil
}

// renew makes the next poll for an assignment that of a new cluster, which has no version.
func (p *poller) renew(e subs.Entry) {
	delete(p.byName, e.Name)
	p.eds = pollState{typeURL: p.eds.typeURL}
	p.waiting.restart(e, p.o.FetchTimeout, p.o.Now())
}

// endWaits takes the response to a poll for some names. Over REST, a cluster stops waiting even if its assignment is not in it.
func (p *poller) endWaits(r *response, names []string) {
	for _, item := range r.items {
		delete(p.waiting, item.Name)
	}
	for _, name := range names {
		if _, isWaiting := p.waiting[name]; isWaiting && p.o.Transport == REST {
			p.waiting[name] = p.o.Now()
		}
	}
}

func (p *poller) reportStalled() error {
	names := p.waiting.takeDue(p.o.Now())
	if len(names) == 0 || p.o.isFetch {
		return nil
	}
	if err := p.reporter(p.edsPath)(&Event{Kind: Stalled, Names: names}); err != nil {
		return asStop(err)
	}
	return nil
}

// pollAssignments asks for all names. Over REST each has its own request, and an HTTP error concerns that name only,
// unless all names get one.
func (p *poller) pollAssignments(ctx context.Context) error {
	if p.o.Transport != REST || p.o.Subscriptions.WantsAllAssignments() {
		return p.exchange(ctx, p.edsPath, &p.eds, p.names)
	}
	failures := map[string]*StreamError{}
	for _, name := range p.names {
		state := p.byName[name]
		if state == nil {
			state = &pollState{typeURL: p.eds.typeURL}
			p.byName[name] = state
		}
		var failed *StreamError
		switch err := p.exchange(ctx, p.edsPath, state, []string{name}); {
		case errors.As(err, &failed) && failed.HTTP != 0:
			if p.o.isFetch || !p.lookup.isInline(name) {
				failures[name] = failed
			}
		case err != nil:
			return err
		default:
			state.failure = 0
		}
	}
	if len(failures) > 0 && len(failures) == len(p.byName) {
		return failures[p.names[0]]
	}
	return p.reportFailures(failures)
}

// reportFailures reports new HTTP errors as the resource_errors of a response, which is how a stream would carry them.
func (p *poller) reportFailures(failures map[string]*StreamError) error {
	m := &discoveryv3.DiscoveryResponse{TypeUrl: p.eds.typeURL}
	for _, name := range slices.Sorted(maps.Keys(failures)) {
		if failed, state := failures[name], p.byName[name]; state.failure != failed.HTTP {
			state.failure = failed.HTTP
			m.ResourceErrors = append(m.ResourceErrors, &discoveryv3.ResourceError{
				ResourceName: &discoveryv3.ResourceName{Name: name}, ErrorDetail: status.New(failed.Code, strings.ToValidUTF8(failed.Error(), "")).Proto(),
			})
		}
	}
	if len(m.ResourceErrors) == 0 {
		return nil
	}
	return p.receive(fromSotW(m), &p.eds, nil, p.reporter(p.edsPath))
}

// reporter returns the callback for events of the current exchange.
func (p *poller) reporter(path string) func(*Event) error {
	return func(ev *Event) error {
		ev.Time, ev.Stream, ev.Method = p.o.Now(), p.exchanges, path
		return p.fn(ev)
	}
}

// exchange sends one request and handles its response. The caller reports a failure.
func (p *poller) exchange(ctx context.Context, path string, state *pollState, names []string) error {
	p.exchanges++
	req, report := state.request(p.o.Node, names), p.reporter(path)
	if err := report(&Event{Kind: Sent, TypeURL: state.typeURL, Names: req.GetResourceNames(), Version: state.version, Request: req}); err != nil {
		return asStop(err)
	}
	timeout := p.o.RequestTimeout
	isLookup := state == &p.cds && p.lookup.pending()
	contact := p.o.Dial.contact()
	if isLookup {
		timeout = p.o.ClusterWait
		contact.AwaitsClusters.Store(true)
		defer contact.AwaitsClusters.Store(false)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resp, err := p.ask(ctx, path, req)
	if isLookup {
		deadline, _ := ctx.Deadline() // a gRPC server may enforce it before ctx does
		hasExpired := !time.Now().Before(deadline)
		contact.RefusesClusters.Store(err != nil && !hasExpired)
		contact.IgnoresClusters.Store(err != nil && hasExpired)
	}
	if resp == nil && err == nil && state.isBehind {
		resp = state.taken // "not modified" says that the server has gone back to it
	}
	if resp == nil {
		return err
	}
	return p.receive(resp, state, names, report)
}

// fail reports the error of an exchange and returns the error that ends the round.
func (p *poller) fail(ctx context.Context, path string, err error) error {
	if _, stop := splitStop(err); stop {
		return err
	}
	if isOver(ctx, err) && (!isUnready(err) || !errors.Is(ctx.Err(), context.DeadlineExceeded)) {
		return ctx.Err()
	}
	retry := time.Duration(-1)
	if p.o.Reconnect && isStreamError(err) {
		retry = p.o.RefreshDelay
	}
	if ferr := p.reporter(path)(&Event{Kind: Closed, Err: err, Retry: retry}); ferr != nil {
		return asStop(ferr)
	}
	return err
}

// receive judges an answer as Envoy does: everything in it goes to the subscriber, asked for or not.
func (p *poller) receive(r *response, state *pollState, names []string, report func(*Event) error) error {
	if r.typeURL == "" {
		r.typeURL = state.typeURL // a unary call is about one type, so its response need not say which
	}
	isCDS := state == &p.cds
	if !isCDS {
		p.endWaits(r, names)
		r.decode(p.loader)
		r.acceptVersion(state.typeURL)
		p.lookup.attach(r)
		if p.follow {
			r.surround(p.clusters)
		}
	}
	ev := &Event{Kind: Received, TypeURL: r.typeURL, Version: r.version, Nonce: r.nonce, ControlPlane: r.controlPlane, Message: r.message, Errors: r.errors}
	asked := setOf(names)
	asksForAll := isCDS || p.o.Subscriptions.WantsAllAssignments()
	for i := range r.items {
		r.items[i].Asked = asksForAll || asked[r.items[i].Name]
	}
	markPassed(r.items, p.o.Client)
	linkSiblings(r.items)
	ev.Resources = r.items
	if isCDS && !p.follow {
		state.version = r.version
		renewals, stop := p.lookup.receive(r, ev, report)
		for _, renewal := range renewals {
			p.renew(renewal.Entry)
		}
		if stop {
			return Stop(nil)
		}
		return nil
	}
	whole := refuseSotW(r)
	ev.Refused = whole
	if isCDS {
		for _, item := range r.items {
			ev.Clusters = append(ev.Clusters, readClusterFor(p.o.Subscriptions, item))
		}
		markDuplicates(ev.Clusters)
		if whole == nil {
			ev.Refused = refuseClusters(ev.Clusters)
		}
	}
	nack, stop := splitStop(report(ev)) // which may mark clusters as refused
	nack = earlier(whole, nack)
	switch {
	case isCDS:
		if whole == nil && p.gate.admit(nack) {
			p.clusters.update(ev.Clusters, r, p.o.Now())
			for _, e := range p.clusters.takeWarming() {
				p.renew(e)
			}
			nack = refuseClusters(ev.Clusters)
		}
	case nack == nil:
		nack = refusePoll(r, names)
	}
	state.take(r, nack, p.o.Ack != AckValid)
	if stop {
		return Stop(nil)
	}
	return nil
}

func setOf(names []string) map[string]bool {
	out := make(map[string]bool, len(names))
	for _, name := range names {
		out[name] = true
	}
	return out
}

// refusePoll is what a cluster that polls for its one name says of the answer (eds.cc, onConfigUpdate).
func refusePoll(r *response, names []string) error {
	if len(names) != 1 || len(r.items) == 0 {
		return nil
	}
	if len(r.items) > 1 {
		return fmt.Errorf("Unexpected EDS resource length: %d", len(r.items))
	}
	if got := r.items[0].Name; got != names[0] {
		return fmt.Errorf("Unexpected EDS cluster (expecting %s): %s", names[0], got)
	}
	return nil
}

// asStop makes an error of the callback end the polling, whatever its kind.
func asStop(err error) error {
	if _, stop := splitStop(err); stop {
		return err
	}
	return Stop(err)
}
