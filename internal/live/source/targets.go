package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// followTargets asks for listeners, routes and clusters as a gRPC client does. Without targets or names, every API listener
// is a target. It reports whether there was a target to follow.
func (f *fetch) followTargets(ctx context.Context) bool {
	s, q := f.server, f.newRequester()
	defer f.finish(q)

	if len(s.Targets) == 0 { // the server owes no listener, so its silence says nothing about the node
		f.awaited.Store("listeners")
		defer f.awaited.CompareAndSwap("listeners", "")
	}

	switch {
	case len(s.Targets) > 0:
		listeners, missing := q.named(ctx, served.Listeners, s.Targets, true)
		f.set.Listeners = listeners
		if q.replies[served.Listeners].err != nil {
			return false
		}
		f.set.Missing = missing
	case len(s.Names) == 0:
		if !f.findTargets(ctx, q) {
			return false
		}
	case s.IsGRPCNode:
		f.set.Listeners, f.set.Missing = q.named(ctx, served.Listeners, s.Names, false)
		if q.replies[served.Listeners].answered {
			s.hasAnswered.Store(true)
		}
		if len(f.set.Listeners) < len(s.Names) {
			f.NotTargets = f.set.Missing
			return false
		}
		s.Targets, s.Names = s.Names, nil
	default:
		return false
	}

	s.hasAnswered.Store(len(f.set.Listeners) > 0)
	f.awaited.Store("routes and clusters")
	f.set.FollowTargets(func(t served.Type, names []string) ([]served.Resource, []served.Missing) {
		return q.named(ctx, t, names, true)
	})
	if r := q.replies[served.Clusters]; r != nil && r.err != nil {
		f.set.AllClusters = false
	}
	return true
}

// ResolveTargets replaces the names of gRPC targets with those of the assignments that they reach, for a watch. It waits until
// the server is up and they reach some, and until accepts is content with their listeners, routes and clusters.
func (s *Server) ResolveTargets(ctx context.Context, note func(text string), accepts func(*Fetched) bool) error {
	if !s.IsGRPCNode || len(s.Names) == 0 {
		return nil
	}
	names := s.Names
	var reported []string
	for pause := time.Second; ; pause = min(2*pause, resolveTimeout) {
		s.Names, s.Targets = names, nil
		isSettled, notes := s.resolveOnce(ctx, accepts)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		for _, text := range without(notes, reported) {
			note(text)
		}
		if reported = notes; isSettled {
			return nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

func (s *Server) resolveOnce(ctx context.Context, accepts func(*Fetched) bool) (isSettled bool, notes []string) {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	f := &fetch{Fetched: newFetched(), server: s, list: s.Proxy.Subscriptions, set: &served.Set{}}
	f.HasTargets = f.followTargets(ctx)
	if failed := f.Refusals[served.Listeners]; failed != nil && failed.Code == codes.Unavailable {
		err := s.Explain(failed)
		return false, append([]string{err.Error() + "; retrying"}, hint.Of(err)...)
	}
	f.proxy, f.Served = s.Proxy, f.set
	isAccepted := accepts(&f.Fetched)
	if !f.HasTargets {
		return isAccepted, nil
	}

	targets := phrase.QuotedList(s.Targets, phrase.Few)
	s.Names = f.set.AssignmentNames()
	switch {
	case !isAccepted:
		return false, append(notes, "waiting until gRPC can use "+targets)
	case len(s.Names) == 0:
		return false, append(notes, "waiting until an assignment is reached from "+targets)
	case !slices.Equal(s.Names, s.Targets):
		notes = append(notes, fmt.Sprintf("watching %s, reached from %s; later changes of the routes are not followed", phrase.QuotedList(s.Names, phrase.Few), targets))
	}
	return true, notes
}

// findTargets takes all API listeners, and reports whether there are any.
func (f *fetch) findTargets(ctx context.Context, q *requester) bool {
	s := f.server
	all := s.list(ctx, q.options, served.Listeners, s.patience(ctx, q.least, 1)) // without a target, the clusters follow
	s.endWait(ctx, all)
	f.record(served.Listeners, all)
	f.set.Listeners = served.APIListeners(all.resources)
	if len(f.set.Listeners) == 0 {
		if all.answered {
			f.Unread[served.Listeners] = "the server lists no API listener, and a gRPC client needs one with the name of its target"
		}
		// With --client alone, the node may be an Envoy's, and the question only whether gRPC could use its clusters.
		if unusable := served.Unusable(all.resources); len(unusable) > 0 && s.IsGRPCNode {
			f.set.Missing = unusable[:1]
		}
		return false
	}
	// A client asks for one listener only, which a snapshot cache in ADS mode does not answer if it has more.
	_, missing := q.named(ctx, served.Listeners, served.Names(f.set.Listeners[:1]), false)
	if len(missing) == 0 || !missing[0].Withheld {
		return true
	}
	for _, l := range f.set.Listeners {
		others := slices.DeleteFunc(served.Names(all.resources), func(name string) bool { return name == l.Name })
		f.set.Missing = append(f.set.Missing, served.Missing{Type: served.Listeners, Name: l.Name, Others: others, Withheld: true})
	}
	return true
}

// targetAssignments asks for the assignments that the targets reach. A server that has withheld other resources would withhold
// these too, and so is asked for all of them.
func (f *fetch) targetAssignments(ctx context.Context) error {
	if slices.ContainsFunc(f.set.Missing, func(m served.Missing) bool { return m.Withheld }) {
		return f.endpoints(ctx, nil)
	}
	return f.assignments(ctx, f.set.AssignmentNames())
}
