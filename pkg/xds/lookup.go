package xds

import (
	"context"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/pkg/eds"
	subs "github.com/edsctl/edsctl/pkg/internal/model/subscription"
)

// clusterLookup holds the clusters of a client that subscribes to assignments by name (see Options.ClusterWait). They
// are context only: they neither add names nor cause a NACK.
type clusterLookup struct {
	names    map[string]bool
	clusters map[string]Cluster // those that use one of the names, by cluster name
	inline   map[string]bool    // the names that belong to clusters without EDS
	answered bool               // a CDS response has arrived
}

// newClusterLookup returns nil if no lookup is needed.
func newClusterLookup(o Options, names []string) *clusterLookup {
	if o.ClusterWait <= 0 || len(names) == 0 {
		return nil
	}
	return &clusterLookup{names: setOf(names), clusters: map[string]Cluster{}, inline: map[string]bool{}}
}

// pending reports whether clusters are wanted and none have arrived yet.
func (l *clusterLookup) pending() bool { return l != nil && !l.answered }

// isInline reports whether a name needs no assignment, because it is that of a cluster which has its hosts.
func (l *clusterLookup) isInline(name string) bool { return l != nil && l.inline[name] }

// update applies a CDS response and returns its clusters.
func (l *clusterLookup) update(r *response) []Cluster {
	l.answered = true
	if !r.delta {
		clear(l.clusters)
		clear(l.inline)
	}
	var all []Cluster
	for _, item := range r.items {
		if item.Any == nil {
			continue
		}
		c := readCluster(item)
		all = append(all, c)
		delete(l.clusters, c.Name)
		if l.names[c.Service] {
			l.clusters[c.Name] = c
		}
		if l.names[c.Name] {
			l.inline[c.Name] = subs.HasInlineHosts(c.Message)
		}
	}
	for _, name := range r.removed {
		delete(l.clusters, name)
	}
	return all
}

// attach gives each assignment its cluster. If several clusters share an assignment, the first by name is used.
func (l *clusterLookup) attach(r *response) {
	if l == nil {
		return
	}
	byService := map[string]*clusterv3.Cluster{}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(l.clusters))) {
		byService[l.clusters[name].Service] = l.clusters[name].Message
	}
	for _, item := range r.items {
		if c := byService[item.Name]; c != nil && item.Assignment != nil {
			item.Assignment.Cluster, item.Assignment.Origin = &eds.Cluster{Message: c}, eds.OriginCDS
		}
	}
}

// receiveLookup takes a CDS response for the lookup and acknowledges it.
func (s *session) receiveLookup(r *response, ev *Event, check func(*Event) error) (stop bool) {
	all := func(string) bool { return true }
	s.fill(r, ev, all, s.cds)
	ev.Clusters = s.lookup.update(r)
	_, stop = splitStop(check(ev))
	s.cds.take(r, all, nil, s.ack != AckNever)
	s.flush(s.cds)
	return stop
}

// maxDeferred bounds the responses that are kept while waiting for clusters.
const maxDeferred = 16

// awaitClusters handles a message while the lookup is pending. Assignments are deferred until the clusters arrive, the
// server turns out to have no CDS, or Options.ClusterWait has passed.
func (r *runner) awaitClusters(ctx context.Context, in incoming) error {
	switch {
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
			r.releaseAt = r.o.Now().Add(r.o.ClusterWait)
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

// rejectsLookup reports whether a stream may have ended because it asked for clusters. Unavailable usually means that the
// connection failed, which is no reason to give up the lookup, unless EDS works beside it.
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
		return false
	}
	return r.waited || len(r.deferred) > 0 || !r.o.Reconnect
}

// dropLookup continues without clusters. An ADS stream is opened again at once, for assignments only.
func (r *runner) dropLookup(ctx context.Context, l *link) error {
	<-l.done
	for _, url := range l.types {
		delete(r.links, url)
	}
	r.session.lookup, r.session.cds = nil, nil
	return r.release(ctx)
}

// release handles the deferred responses.
func (r *runner) release(ctx context.Context) error {
	deferred := r.deferred
	r.deferred = nil
	for _, in := range deferred {
		r.waited = true
		if err := r.handle(ctx, in); err != nil {
			return err
		}
	}
	return nil
}
