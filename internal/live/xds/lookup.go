package xds

import (
	"context"
	"maps"
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterLookup holds the clusters of a client that subscribes to assignments by name (see Options.ClusterWait). They
// cause no NACK, and add names only if the server withholds the given ones.
type clusterLookup struct {
	names    map[string]bool
	clusters map[string]Cluster // by name
	inline   map[string]bool    // the names that belong to clusters without EDS
	answered bool               // a CDS response has arrived
	gate     clusterGate
	renews   bool          // a new or changed cluster requests its assignment again
	timeout  time.Duration // of clusters that set no initial_fetch_timeout
}

// renewal is the request of a new or changed cluster for an assignment that edsctl has already subscribed to.
type renewal struct {
	subs.Entry
	isSubscribed bool // so has Envoy, on the ADS stream that the cluster uses
}

// newClusterLookup returns nil if no lookup is needed.
func newClusterLookup(o Options, names []string) *clusterLookup {
	if o.ClusterWait <= 0 || len(names) == 0 {
		return nil
	}
	return &clusterLookup{
		names: setOf(names), inline: map[string]bool{}, gate: clusterGate{isFetch: o.isFetch},
		renews: !o.isFetch && o.Client == diag.Envoy, timeout: o.FetchTimeout,
	}
}

// pending reports whether clusters are wanted and none have arrived yet.
func (l *clusterLookup) pending() bool { return l != nil && !l.answered }

// isInline reports whether a name needs no assignment, because it is that of a cluster which has its hosts.
func (l *clusterLookup) isInline(name string) bool { return l != nil && l.inline[name] }

// receive has a CDS response judged by check, and applies it.
func (l *clusterLookup) receive(r *response, ev *Event, check func(*Event) error) (renewals []renewal, stop bool) {
	l.answered = true
	for _, item := range r.items {
		if item.Any != nil {
			ev.Clusters = append(ev.Clusters, readCluster(item))
		}
	}
	nack, stop := splitStop(check(ev))
	r.isRejected = nack != nil || refuseClusters(ev.Clusters) != nil

	before, isFirst := l.users(), !l.gate.hasAccepted
	if l.gate.admit(nack) {
		l.update(r, ev.Clusters)
	}
	if isFirst || stop || !l.renews {
		return nil, stop
	}
	return renewalsBetween(before, l.users()), false
}

// users returns the clusters that use one of the names.
func (l *clusterLookup) users() map[string]Cluster {
	users := maps.Clone(l.clusters)
	maps.DeleteFunc(users, func(_ string, c Cluster) bool { return !l.names[c.Service] })
	return users
}

func (l *clusterLookup) update(r *response, clusters []Cluster) {
	before := l.clusters
	l.clusters = map[string]Cluster{}
	if r.delta {
		maps.Copy(l.clusters, before)
	} else {
		clear(l.inline)
	}

	for _, c := range clusters {
		if old, isKnown := before[c.Name]; isKnown && c.Err != nil {
			c = old
		}
		l.clusters[c.Name] = c
		if l.names[c.Name] {
			l.inline[c.Name] = subs.HasInlineHosts(c.Message)
		}
	}
	for _, name := range r.removed {
		delete(l.clusters, name)
	}
}

func renewalsBetween(before, after map[string]Cluster) (renewals []renewal) {
	wasUsed := map[string]bool{}
	for _, c := range before {
		wasUsed[c.Service] = wasUsed[c.Service] || c.wanted()
	}
	for name, c := range after {
		if c.wanted() && !envoyapi.SameContent(before[name].Message, c.Message) {
			e, _ := subs.OfCluster(c.Message)
			renewals = append(renewals, renewal{Entry: e, isSubscribed: wasUsed[e.Name] && e.Source.GetAds() != nil})
		}
	}
	return renewals
}

// attach gives each requested assignment its cluster. If several clusters share an assignment, the first by name is used.
func (l *clusterLookup) attach(r *response) {
	if l == nil {
		return
	}
	byService := map[string]*clusterv3.Cluster{}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(l.clusters))) {
		byService[l.clusters[name].Service] = l.clusters[name].Message
	}
	for _, item := range r.items {
		isRequested := l.names[item.Name] || item.isAdded
		if c := byService[item.Name]; c != nil && isRequested && item.Assignment != nil {
			item.Assignment.Cluster, item.Assignment.Origin = &eds.Cluster{Message: c}, eds.OriginCDS
		}
	}
}

// receiveLookup takes a CDS response for the lookup and acknowledges it.
func (s *session) receiveLookup(r *response, now time.Time, ev *Event, check func(*Event) error) (stop bool) {
	all := func(string) bool { return true }
	s.fill(r, ev, all, s.cds)
	renewals, stop := s.lookup.receive(r, ev, check)
	s.cds.take(r, all, nil, s.ack != AckNever)
	s.flush(s.cds)
	if s.addsNames {
		s.updateAddedNames()
	}
	s.renew(renewals, now)
	return stop
}

// renew finds out what new and changed clusters get. Where Envoy starts a subscription, only a new stream shows that.
func (s *session) renew(renewals []renewal, now time.Time) {
	for _, r := range renewals {
		s.waiting.restart(r.Entry, s.lookup.timeout, now)
		s.needsNewStream = s.needsNewStream || !s.ads || !r.isSubscribed
	}

	switch {
	case s.needsNewStream:
		s.restartNames()
	case len(renewals) > 0 && !s.delta:
		subscribe(s.eds, s.requestedNames())
		s.flush(s.eds)
	}
}

// restartNames requests the names on a new stream and without a version, so that the server sends them again.
func (s *session) restartNames() {
	s.needsNewStream = true
	s.eds = s.subscription(s.edsURL, false)
	subscribe(s.eds, s.requestedNames())
}

// endLink ends a stream without an event. If it is still needed, it is opened again at once.
func (r *runner) endLink(l *link) {
	l.cancel()
	<-l.done
	for _, url := range l.types {
		delete(r.links, url)
		delete(r.nacks, url)
	}
}

// maxDeferred bounds the responses that are kept while waiting for clusters. Some servers resend many times a second.
const maxDeferred = 1024

// lookUpAfter is how long EDS may be silent before a server without CDS is asked for its clusters over ADS.
const lookUpAfter = time.Second

// awaitClusters handles a message while the lookup is pending. Assignments are deferred until the clusters arrive, the
// server turns out to have no CDS, or Options.ClusterWait has passed.
func (r *runner) awaitClusters(ctx context.Context, in incoming) error {
	switch {
	case r.mayLookUpOverADS(in):
		r.endLink(in.link)
		r.looksUpOverADS = true
		if r.mayAddNames() {
			r.silence = time.After(lookUpAfter)
		}
		return nil
	case in.err != nil && r.rejectsLookup(in):
		return r.dropLookup(ctx, in.link)
	case in.err != nil:
		if err := r.release(ctx); err != nil {
			return err
		}
		return r.handle(ctx, in)
	case in.resp.typeURL == r.session.edsURL && !slices.Contains(in.link.types, in.resp.typeURL):
		return nil // the server sends assignments on its CDS stream too
	case in.resp.typeURL == r.session.edsURL && !r.waited:
		if len(r.deferred) == 0 {
			r.beginClusterWait()
		}
		if r.deferred = append(r.deferred, in); len(r.deferred) < maxDeferred {
			return nil
		}
	default:
		if err := r.handle(ctx, in); err != nil || r.session.lookup.pending() {
			return err
		}
	}
	return r.release(ctx)
}

// beginClusterWait is called for the first assignment. That shows the server to be up, so the stream for clusters ends its backoff.
func (r *runner) beginClusterWait() {
	now := r.o.Now()
	r.releaseAt = now.Add(r.o.ClusterWait)
	for method := range r.retry {
		r.retry[method] = now
	}
	r.o.Dial.contact().AwaitsClusters.Store(true)
}

// mayLookUpOverADS reports whether the server has turned out to lack the CDS service, and ADS is left to try.
func (r *runner) mayLookUpOverADS(in incoming) bool {
	keepsService := r.o.replaced != nil && r.o.replaced.OneStream
	if r.ads || r.looksUpOverADS || keepsService {
		return false
	}
	return status.Code(in.err) == codes.Unimplemented && slices.Contains(in.link.types, r.session.cdsURL)
}

// mustLeaveADS reports whether the names are requested over ADS, although the client of the bootstrap gets them all from EDS.
func (r *runner) mustLeaveADS() bool {
	s, list := r.session, r.o.replaced
	hasBootstrap := list != nil && !list.Clusters.Assumed
	if !s.ads || s.lookup == nil || !hasBootstrap {
		return false
	}

	used := map[string]bool{}
	for _, c := range s.lookup.users() {
		e, _ := subs.OfCluster(c.Message)
		if list.IsStatic(c.Name) || list.Stream(e) != subs.Own || list.IsDelta(e, s.delta) != s.delta {
			return false
		}
		used[c.Service] = true
	}
	return len(used) == len(s.fixed)
}

// leaveADS moves the names to the EDS service. Their clusters stay on ADS.
func (r *runner) leaveADS() {
	r.ads, r.session.ads = false, false
	r.looksUpOverADS, r.waited = true, true
	r.session.restartNames()
}

// rejectsLookup reports whether a stream may have ended because it asked for clusters. Unavailable usually means that the
// connection failed, which is no reason to give up the lookup, unless EDS works beside it. Over ADS, a fetch finds out by
// asking without clusters.
func (r *runner) rejectsLookup(in incoming) bool {
	if !slices.Contains(in.link.types, r.session.cdsURL) {
		return false
	}
	if r.session.ads && r.waited {
		return false // the stream outlived the request for clusters
	}
	if status.Code(in.err) != codes.Unavailable {
		return true
	}
	if r.session.ads {
		return r.o.isFetch && in.link.isOpen.Load()
	}
	return r.waited || len(r.deferred) > 0 || !r.o.Reconnect
}

// dropLookup continues without clusters. An ADS stream is opened again at once, for assignments only.
func (r *runner) dropLookup(ctx context.Context, l *link) error {
	r.endLink(l)
	r.dropped = r.session.lookup
	r.session.lookup, r.session.cds = nil, nil
	r.o.Dial.contact().RefusesClusters.Store(true)
	return r.release(ctx)
}

// restoreLookup asks for clusters again on the next ADS stream, if leaving them out has not made the server answer.
func (r *runner) restoreLookup() {
	if s := r.session; r.dropped != nil && s.ads && !r.heard {
		s.lookup, r.dropped = r.dropped, nil
		s.cds = s.subscription(s.cdsURL, true)
	}
}

// release handles the deferred responses.
func (r *runner) release(ctx context.Context) error {
	deferred := r.deferred
	r.deferred = nil
	defer r.o.Dial.contact().AwaitsClusters.Store(false)

	for _, in := range deferred {
		r.waited = true
		if err := r.handle(ctx, in); err != nil {
			return err
		}
	}
	return nil
}
