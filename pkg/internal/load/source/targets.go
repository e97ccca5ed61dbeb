package source

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/engine/served"
)

// followTargets asks for listeners, routes and clusters as a gRPC client does. Without targets or names, every API listener
// is a target. It reports whether there was a target to follow.
func (f *fetch) followTargets(ctx context.Context) bool {
	s, q := f.server, f.newRequester()
	defer f.finish(q)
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
		if len(f.set.Listeners) < len(s.Names) {
			f.NotTargets = f.set.Missing
			return false
		}
		s.Targets, s.Names = s.Names, nil
	default:
		return false
	}
	f.awaited.Store("routes and clusters")
	f.set.FollowTargets(func(t served.Type, names []string) ([]served.Resource, []served.Missing) {
		return q.named(ctx, t, names, true)
	})
	if r := q.replies[served.Clusters]; r != nil && r.err != nil {
		f.set.AllClusters = false
	}
	return true
}

// findTargets takes all API listeners, and reports whether there are any.
func (f *fetch) findTargets(ctx context.Context, q *requester) bool {
	all := q.list(ctx, served.Listeners)
	f.record(served.Listeners, all)
	f.set.Listeners = served.APIListeners(all.resources)
	if len(f.set.Listeners) == 0 {
		if all.answered {
			f.Unread[served.Listeners] = "the server lists no API listener, and a gRPC client needs one with the name of its target"
		}
		// With --client alone, the node may be an Envoy's, and the question only whether gRPC could use its clusters.
		if unusable := served.Unusable(all.resources); len(unusable) > 0 && f.server.IsGRPCNode {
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
