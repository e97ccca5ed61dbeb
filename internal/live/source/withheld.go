package source

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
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
	return len(s.Names) > 0 && s.asksAsNewEnvoy()
}

// asksAsNewEnvoy reports whether the only client that matters is an Envoy without earlier versions of the clusters.
func (s *Server) asksAsNewEnvoy() bool {
	isOnlyForEnvoy := s.Client == diag.Envoy && !slices.Contains(s.JudgedFor, diag.GRPC)
	return isOnlyForEnvoy && !s.IsRunning
}

// withholdingCheck returns the value for xds.Options.IsWithheld.
func (s *Server) withholdingCheck(list lister) func(context.Context, bool) bool {
	if !s.namesAreSelection() {
		return nil
	}
	return func(ctx context.Context, overADS bool) bool {
		listAll := sync.OnceValue(func() []string { return list(ctx, overADS, untilCancelled) })
		answers := func(names []string) bool { return s.requestAside(ctx, overADS, names, untilCancelled).answered }
		if !areWithheld(ctx, s.Names, listAll, answers) {
			return false
		}

		others := without(listAll(), s.Names)
		s.withheldFor.Store(&others)
		return s.rejectedClusterOf(others) == nil
	}
}

// keepClusters saves a CDS response for rejectedClusterOf. Judging every cluster at once would slow down each named fetch.
func (s *Server) keepClusters(ev *xds.Event) {
	if ev.Kind == xds.Received && ev.IsCDS() && s.asksAsNewEnvoy() {
		kept := *ev
		kept.Resources = slices.Clone(ev.Resources)
		s.latestCDS.Store(&kept)
	}
}

// rejectedClusterOf returns the error of a served cluster that keeps Envoy from requesting one of some assignments, or nil. A
// server that waits for a request for them all then answers Envoy no more than edsctl.
func (s *Server) rejectedClusterOf(assignments []string) *validate.Fault {
	ev := s.latestCDS.Load()
	if ev == nil {
		return nil
	}

	entries, faults := JudgeClusters(ev, s.Dial.Target, validate.Options{EnvoyVersion: s.EnvoyVersion})
	if len(faults) == 0 || faults[0].Early { // after an early fault, the result reports that Envoy has no cluster at all
		return nil
	}

	acceptedUsers := map[string]int{}
	for _, entry := range entries {
		acceptedUsers[assignmentOf(entry)]++
	}
	for _, f := range faults {
		acceptedUsers[assignmentOf(f.Resource)]--
	}

	for _, f := range faults {
		name := assignmentOf(f.Resource)
		isRequested := acceptedUsers[name] > 0 || s.Proxy.hasStaticADSCluster(name)
		if !isRequested && slices.Contains(assignments, name) {
			return &f
		}
	}
	return nil
}

func assignmentOf(cluster *eds.Resource) string {
	e, _ := subscription.OfCluster(cluster.Cluster.Message)
	return e.Name
}

// withheldByRejection is the cause of a silence that rejectedClusterOf explains.
func withheldByRejection(f *validate.Fault) delivery.Cause {
	const format = "Envoy rejects the cluster %q and does not ask for its assignment, and a snapshot cache in ADS mode then withholds all assignments"
	return delivery.Cause{
		Text:   fmt.Sprintf(format, f.Resource.Cluster.Message.GetName()),
		Remedy: fmt.Sprintf("correct that cluster: %s [%s]", f.Cause.Message, f.Cause.Rule),
	}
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
