package source

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/validate"
	"github.com/edsctl/edsctl/pkg/xds"
)

// lister returns the sorted names of a server's assignments, or none if ctx or the wait for an answer ends first.
type lister func(ctx context.Context, overADS bool, wait time.Duration) []string

// requestListing is the lister that asks the server each time.
func (s *Server) requestListing(ctx context.Context, overADS bool, wait time.Duration) []string {
	return served.Names(s.requestAside(ctx, overADS, nil, wait).resources)
}

// requestAside asks for assignments on a stream of its own. Without names, it asks for all.
func (s *Server) requestAside(ctx context.Context, overADS bool, names []string, wait time.Duration) *reply {
	o := s.Options
	o.Service = xds.ServiceEDS
	if overADS {
		o.Service = xds.ServiceADS
	}

	q := s.newRequester(o, wait)
	defer q.close()
	return q.request(ctx, served.Assignments, names, wait)
}

// sharedListing spares the server a second request for its assignments, which may be large.
type sharedListing struct {
	request lister
	turn    chan struct{} // guards latest; unlike with a mutex, the wait for it can be cancelled
	latest  []string
}

func shareListing(request lister) *sharedListing {
	return &sharedListing{request: request, turn: make(chan struct{}, 1)}
}

// get is a lister that asks only if no earlier request has brought any names.
func (l *sharedListing) get(ctx context.Context, overADS bool, wait time.Duration) []string {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return nil
	}

	if len(l.latest) == 0 && ctx.Err() == nil {
		l.latest = l.request(ctx, overADS, wait)
	}
	return l.latest
}

// namesAreSelection reports whether the client would request more than Names. Those of a gRPC client or a running proxy are
// its whole request.
func (s *Server) namesAreSelection() bool {
	isOnlyForEnvoy := s.Client == diag.Envoy && !slices.Contains(s.JudgedFor, diag.GRPC)
	return len(s.Names) > 0 && isOnlyForEnvoy && !s.IsRunning
}

// withholdingCheck returns the value for connfail.Contact.IsWithheld.
func (s *Server) withholdingCheck(list lister) func(context.Context, bool) bool {
	if !s.namesAreSelection() {
		return nil
	}
	return func(ctx context.Context, overADS bool) bool {
		listAll := sync.OnceValue(func() []string { return list(ctx, overADS, untilCancelled) })
		answers := func(names []string) bool { return s.requestAside(ctx, overADS, names, untilCancelled).answered }
		return areWithheld(ctx, s.Names, listAll, answers) && !s.rejectsClusterOf(without(listAll(), s.Names))
	}
}

// keepClusters saves a CDS response for rejectsClusterOf. Judging every cluster at once would slow down each named fetch.
func (s *Server) keepClusters(ev *xds.Event) {
	if ev.Kind == xds.Received && ev.IsCDS() && s.namesAreSelection() {
		kept := *ev
		kept.Resources = slices.Clone(ev.Resources)
		s.latestCDS.Store(&kept)
	}
}

// rejectsClusterOf reports whether Envoy applies the served clusters, except one that uses one of some assignments. Envoy does
// not request that assignment, so it gets no answer either.
func (s *Server) rejectsClusterOf(assignments []string) bool {
	ev := s.latestCDS.Load()
	if ev == nil {
		return false
	}

	_, faults := JudgeClusters(ev, s.Dial.Target, validate.Options{EnvoyVersion: s.EnvoyVersion})
	return slices.ContainsFunc(faults, func(f validate.Fault) bool {
		if f.Early { // the result reports that Envoy has no cluster at all
			return false
		}
		e, _ := subscription.OfCluster(f.Resource.Cluster.Message)
		return slices.Contains(assignments, e.Name)
	})
}

// areWithheld reports whether a server answers a request that names all its assignments, but not the pending one for the given
// names. An answer to that one ends ctx.
func areWithheld(ctx context.Context, given []string, list func() []string, answers func(names []string) bool) bool {
	if !sleepFully(ctx, listAssignmentsAfter) {
		return false
	}

	all := list()
	others := without(all, given)
	if len(others) == 0 || len(others) == len(all) {
		return false
	}

	// A server that is merely slow answers the earlier request first. Adding names could make it start again.
	return answers(all) && sleepFully(ctx, withheldMargin)
}
