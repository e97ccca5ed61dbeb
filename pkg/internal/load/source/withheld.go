package source

import (
	"context"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/xds"
)

// listing is the answer to a request for all assignments.
type listing struct {
	names []string // sorted
	took  time.Duration
}

// lister returns a server's listing, which is empty if ctx or the wait for an answer ends first.
type lister func(ctx context.Context, overADS bool, wait time.Duration) listing

// requestListing is the lister that asks the server each time.
func (s *Server) requestListing(ctx context.Context, overADS bool, wait time.Duration) listing {
	o := s.Options
	o.Service = xds.ServiceEDS
	if overADS {
		o.Service = xds.ServiceADS
	}

	start := time.Now()
	all := s.list(ctx, o, served.Assignments, wait)
	return listing{names: served.Names(all.resources), took: time.Since(start)}
}

// sharedListing spares the server a second request for its assignments, which may be large.
type sharedListing struct {
	request lister
	turn    chan struct{} // guards latest; unlike with a mutex, the wait for it can be cancelled
	latest  listing
}

func shareListing(request lister) *sharedListing {
	return &sharedListing{request: request, turn: make(chan struct{}, 1)}
}

// get is a lister that asks only if no earlier request has brought any names.
func (l *sharedListing) get(ctx context.Context, overADS bool, wait time.Duration) listing {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return listing{}
	}

	if len(l.latest.names) == 0 && ctx.Err() == nil {
		l.latest = l.request(ctx, overADS, wait)
	}
	return l.latest
}

// namesAreSelection reports whether the client would request more than Names. Those of a gRPC client or a running proxy are
// its whole request.
func (s *Server) namesAreSelection() bool {
	return len(s.Names) > 0 && s.Client == diag.Envoy && !s.IsRunning
}

// withholdingCheck returns the value for connfail.Contact.IsWithheld.
func (s *Server) withholdingCheck(list lister) func(context.Context, bool) bool {
	if !s.namesAreSelection() {
		return nil
	}
	return func(ctx context.Context, overADS bool) bool {
		if !sleepFully(ctx, listAssignmentsAfter) {
			return false
		}

		all := list(ctx, overADS, untilCancelled)
		others := without(all.names, s.Names)
		if len(others) == 0 || len(others) == len(all.names) {
			return false
		}
		return sleepFully(ctx, all.took+withheldMargin) // a server that is merely slow answers meanwhile
	}
}
