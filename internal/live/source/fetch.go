package source

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Fetch asks for what the client would ask for, except secrets. The result has what arrived even if there is an error, which
// is one of xds.Fetch. onEvent sees the events of xds.Fetch.
//
// Server.search tries one protocol after another. With each, fetchCall.ask makes an attempt, and fetch.fetch chooses the
// requests of that attempt.
func (s *Server) Fetch(ctx context.Context, onEvent handler) (*Fetched, error) {
	call := &fetchCall{server: s, output: &fetchOutput{server: s}}
	call.polls = s.checkPolls(call.output.warnOfSlowPoll)
	return s.search(ctx, onEvent, call.ask)
}

// fetchCall is what the attempts of one Server.Fetch share.
type fetchCall struct {
	server *Server
	output *fetchOutput
	polls  *slowPolls
}

// ask makes one attempt, and a second if the first shows that the user has named a cluster in place of its assignment. For "web"
// with the service_name "web-eds", the second asks for "web-eds".
func (c *fetchCall) ask(ctx context.Context, onEvent handler) (*Fetched, error) {
	fetched, err := c.attempt(ctx, onEvent)
	named, namesClusters := errors.AsType[*clusterNamesError](err)
	if !namesClusters {
		return fetched, err
	}

	c.server.switchToServiceNames(named.clusters)
	return c.attempt(ctx, onEvent)
}

// switchToServiceNames has the server ask for the assignments of some clusters, and says so.
func (s *Server) switchToServiceNames(clusters []*clusterv3.Cluster) {
	if s.OnNamedCluster != nil {
		for _, c := range clusters {
			s.OnNamedCluster("asking for " + DescribeService(c))
		}
	}
	s.SelectClusters(clusters)
}

func (c *fetchCall) attempt(ctx context.Context, onEvent handler) (*Fetched, error) {
	s := c.server
	f := &fetch{
		server: s, list: s.Proxy.Subscriptions, onEvent: onEvent, output: c.output, polls: c.polls,
		set: &served.Set{}, requests: newRequests(), listing: shareListing(s.requestListing),
	}
	s.IsWithheld = s.withholdingCheck(f.listing.get)

	err := f.fetch(ctx)
	return &f.Fetched, err
}

// fetch is one attempt of Server.Fetch.
type fetch struct {
	Fetched
	server       *Server
	list         *subscription.List // what the proxy subscribes to
	onEvent      handler            // call it only through output.send
	output       *fetchOutput
	hasNotedName atomic.Bool // a note has said that a name is probably wrong
	set          *served.Set
	requests     *requests
	listing      *sharedListing // the names of all assignments that the server has
	polls        *slowPolls
	awaited      atomic.Value // names the type that was requested last, apart from assignments
	onStall      func()       // if set, it is called when assignments are slow

	mu       sync.Mutex    // guards the fields below
	latency  time.Duration // of the first response
	service  xds.Service   // that sent it
	clusters reply
	// sought is the reply to the request for clusters that was made for the sake of a missing name, or nil.
	sought *reply
}

// fetch makes the requests that suit the client and the user's names. It then completes the result, even after an error.
func (f *fetch) fetch(ctx context.Context) (err error) {
	s := f.server
	f.Fetched = newFetched()
	f.Loading.EnvoyVersion = s.EnvoyVersion
	defer f.reportSilence()()

	isGRPC := s.Client == diag.GRPC
	mayNameTargets := s.IsGRPCNode && len(s.Names) > 0
	wantsTargets := !s.SkipRouting || mayNameTargets
	f.HasTargets = isGRPC && wantsTargets && f.followTargets(ctx)
	switch {
	case f.HasTargets:
		err = f.targetAssignments(ctx)
	case len(s.Names) > 0:
		f.isNamed = true
		err = f.named(ctx)
	case isGRPC || s.SkipRouting:
		err = f.clustersAndAssignments(ctx)
	default:
		err = f.everything(ctx)
	}

	f.Assignments = append(f.received(), f.Assignments...)
	mayKnowOthers := f.isNamed && (lacksPath(err) || f.requests.hasListed)
	if err == nil || errors.Is(err, context.DeadlineExceeded) || mayKnowOthers {
		f.explainAssignments(ctx)
	}

	if f.isNamed && f.lacksLateClusters() {
		f.Unread[served.Clusters] = waitExpired
	}

	f.proxy = s.Proxy
	if !f.isNamed {
		f.Served = f.set
	} else if !isGRPC {
		f.allClusters = f.knownClusters()
		f.UnreadSiblings = f.unreadSiblings()
	}
	if f.HasTargets {
		names := f.set.AssignmentNames()
		f.Assignments = slices.DeleteFunc(f.Assignments, func(h Held) bool { return !slices.Contains(names, h.Name) })
	}
	if !f.isNamed {
		f.dropUnrequested()
	}

	if errors.Is(ctx.Err(), context.DeadlineExceeded) && !s.WasAsked() {
		f.Unconnected = f.connectionFailure(err)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		err = ctx.Err()
	}
	return err
}

// received returns the assignments that have come, with the clusters that the names select.
func (f *fetch) received() []Held {
	all := FromTracker(f.Tracker).Assignments
	for i := range all {
		all[i].shared = slices.DeleteFunc(all[i].shared, f.server.Named.Excludes)
	}
	return all
}

const noHandshake = "the server did not complete a handshake in time"

// connectionFailure says why a fetch that ended with err has sent no request. It returns nil if the cause is on this machine,
// such as a file that cannot be read.
func (f *fetch) connectionFailure(err error) *xds.StreamError {
	if failed, ok := errors.AsType[*xds.StreamError](errors.Join(err, f.Tracker.LastClose)); ok {
		return failed
	}
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return &xds.StreamError{Code: codes.DeadlineExceeded, Text: noHandshake}
}

// dropUnrequested removes the clusters that the routes of a bootstrap without CDS need, because the proxy never gets them.
func (f *fetch) dropUnrequested() {
	names := f.server.unrequested
	if len(names) == 0 {
		return
	}
	f.set.Clusters = slices.DeleteFunc(f.set.Clusters, func(r served.Resource) bool { return slices.Contains(names, r.Name) })
	f.Assignments = slices.DeleteFunc(f.Assignments, func(h Held) bool { return slices.Contains(names, cmp.Or(h.ClusterName(), h.Name)) })
	f.set.Unrequested = names
}
