package source

import (
	"context"
	"math"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// xDS has no reply for a request that a server ignores, so only time tells such a server from a slow one.
const (
	// DefaultWait is the default of --cluster-wait. It covers a distant server that needs a second or two for its clusters.
	DefaultWait = 3 * time.Second
	// BriefClusterWait is how long named assignments wait for clusters that the result can do without.
	BriefClusterWait = 500 * time.Millisecond
	// minPatience is the shortest wait for any other answer that may never come. With listAfter it stays below one second.
	minPatience = 700 * time.Millisecond
	// requestReserve is the time that a wait leaves for each request that cannot begin before it ends.
	requestReserve = 5 * time.Second

	// listAfter is how long a request by name may take before the server is asked which names it has.
	listAfter = 200 * time.Millisecond
	// listAssignmentsAfter is the same for assignments, whose list may be large.
	listAssignmentsAfter = time.Second
	// listPatience is how long seekNames waits for the list of assignments if it has the clusters. Many servers never send it.
	listPatience = 400 * time.Millisecond
	// withheldMargin is how long named assignments may lag behind a later request for more, before they count as withheld.
	withheldMargin = 200 * time.Millisecond
	// untilCancelled leaves it to the context to end a wait.
	untilCancelled time.Duration = math.MaxInt64
	// lastChance is how long assignments may still take once the server's list shows why they do not come.
	lastChance = 3 * time.Second
	// silenceAfter is how long a user waits without being told for what.
	silenceAfter = 2 * time.Second

	// heldAfter is how long a stream may go without response headers before REST is tried. It is longer than
	// listAssignmentsAfter, so that a gRPC server which answers that request is spared one in HTTP/1.
	heldAfter = 1500 * time.Millisecond
	// slowGreetingWait is the last part of heldAfter, in which a server may greet through a forwarded port.
	slowGreetingWait = time.Second
	// pollMargin is how much longer than Envoy edsctl waits for a poll, so that it can still judge a response that is too late.
	pollMargin = 5 * time.Second
	// resolveTimeout limits each attempt of ResolveTargets, and the pause after it.
	resolveTimeout = 15 * time.Second
)

// An expired wait proves nothing about the server, so its note claims nothing.
const (
	waitExpired = "none came in time; if the server is slow, raise --cluster-wait"
	// LateClustersHint goes with an error that the clusters might have prevented.
	LateClustersHint = "clusters were not read: " + waitExpired
)

// ClusterNeed says how much a result depends on the server's clusters for named assignments.
type ClusterNeed int

// The needs.
const (
	ClustersOptional ClusterNeed = iota // they only add to what is shown
	ClustersNeeded                      // a check or a saved file depends on them
	ClustersSupplied                    // the user has given a file in their place
)

// patience decides how long to wait for an answer that may never come. It is never less than least or ClusterWait. queued is
// the number of requests that follow the wait.
func (s *Server) patience(ctx context.Context, least time.Duration, queued int) time.Duration {
	least = max(least, s.ClusterWait)
	if !s.HasDefaultWait || s.hasWaitedInVain() {
		return least
	}

	wait := DefaultWait
	if deadline, ok := ctx.Deadline(); ok {
		left := time.Until(deadline)
		wait = min(wait, left/2, left-time.Duration(queued)*requestReserve)
	}
	return max(wait, least)
}

// hasWaitedInVain reports whether a full wait has expired. A server that ignores one type probably ignores the others too.
func (s *Server) hasWaitedInVain() bool {
	return s.hasExpiredWait.Load() || s.ClusterNeed == ClustersNeeded && s.contact.IgnoresClusters.Load()
}

// endWait records it if a wait under ctx has brought neither a response nor a refusal.
func (s *Server) endWait(ctx context.Context, r *reply) {
	if r.isSilent() && ctx.Err() == nil {
		s.hasExpiredWait.Store(true)
	}
}

// withWaits returns the options of a request for the named assignments, or for those of all clusters.
func (s *Server) withWaits(ctx context.Context, o xds.Options, names []string) xds.Options {
	if o.ClusterWait > 0 && s.ClusterNeed == ClustersNeeded {
		o.ClusterWait = s.patience(ctx, o.ClusterWait, pollsFor(o.Transport, names))
	}

	isSinglePoll := o.Transport == xds.REST && !o.Reconnect
	if deadline, ok := ctx.Deadline(); ok && isSinglePoll {
		o.RequestTimeout = time.Until(deadline) + time.Second // ctx must end first, for the run to count as timed out
	}
	return o
}

// pollsFor returns how many requests for assignments follow the one for their clusters. Streams ask for both at once.
func pollsFor(transport xds.Transport, names []string) int {
	switch transport {
	case xds.REST:
		return len(names)
	case xds.Unary:
		return 1
	}
	return 0
}

// sleep waits for the given time, but leaves half of what ctx has left for the next step. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	if deadline, ok := ctx.Deadline(); ok {
		d = min(d, max(time.Until(deadline)/2, 10*time.Millisecond))
	}
	return sleepFully(ctx, d)
}

// sleepFully waits for the given time. It returns false if ctx ends first.
func sleepFully(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
