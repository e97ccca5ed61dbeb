package source

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

type handler = func(*xds.Event) error

// Watch is xds.Watch for the client's subscriptions.
func (s *Server) Watch(ctx context.Context, onEvent handler) error {
	s.limitStreams()
	watch := func(ctx context.Context, onEvent handler) error {
		o := s.Options
		o.Subscriptions = s.Proxy.Subscriptions
		return xds.Watch(ctx, o, s.Names, onEvent)
	}
	whyNot, err := s.tryClusters(ctx, onEvent, watch)
	if whyNot == "" {
		return err
	}
	if err := onEvent(&xds.Event{Kind: xds.Note, Time: time.Now(), Text: "clusters are not watched: " + whyNot}); err != nil {
		return err
	}
	return watch(ctx, onEvent)
}

// limitStreams rules out a stream for each subscription, which neither a gRPC client nor a poll has.
func (s *Server) limitStreams() {
	if s.Client == diag.GRPC || s.Transport == xds.REST || s.Transport == xds.Unary {
		s.Proxy.Subscriptions.OneStream = true
	}
}

// tryClusters calls ask. If the server turns out to serve assignments but no clusters, it takes CDS off the list of
// subscriptions and says why, and the caller should ask again.
func (s *Server) tryClusters(ctx context.Context, onEvent handler, ask func(context.Context, handler) error) (whyNot string, err error) {
	l := s.Proxy.Subscriptions
	if len(s.Names) > 0 || s.IsRunning || !l.Asks(l.Clusters) {
		return "", ask(ctx, onEvent)
	}
	asking, giveUp := context.WithCancel(ctx)
	defer giveUp()
	silence, heard := context.WithCancel(ctx)
	var service xds.Service
	var probe sync.WaitGroup
	if l.Clusters.Assumed {
		probe.Go(func() {
			if sleep(silence, listAssignmentsAfter) {
				if found := s.listingService(silence); found != "" && sleep(silence, max(lastChance, s.ClusterWait)) {
					service = found
					giveUp()
				}
			}
		})
	}
	hasClusters := false
	var attempt *xds.Event // the note that another service is tried, which matters only if that one has clusters
	err = ask(asking, func(ev *xds.Event) error {
		switch {
		case hasClusters:
		case ev.Kind == xds.Note && !ev.Ignored && attempt == nil && l.Clusters.Assumed:
			attempt = ev
			return nil
		case ev.Kind == xds.Received && ev.IsCDS():
			hasClusters = true
			heard()
			if attempt != nil {
				_ = onEvent(attempt) // a failure to write recurs with the next event
			}
		}
		return onEvent(ev)
	})
	heard()
	probe.Wait()
	whyNot = "the server answers only requests for assignments (if it is slow, raise --cluster-wait)"
	if !hasClusters && isTypeRefused(err) {
		whyNot = "the server has EDS, but refuses CDS"
		service = s.listingService(ctx)
	}
	if service == "" {
		return "", err
	}
	if l.Clusters.Assumed || len(l.Names(l.Assignments)) == 0 {
		s.Service = service
		l.Assignments = []subscription.Entry{subscription.Assume("")}
	}
	l.Clusters = subscription.Entry{}
	return whyNot, nil
}

// isTypeRefused reports whether a server ended a stream because it does not serve the requested type.
func isTypeRefused(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && slices.Contains([]codes.Code{codes.Unknown, codes.Unimplemented, codes.NotFound, codes.InvalidArgument}, failed.Code)
}

// listingService returns the service that answers a request without names with assignments, or "".
func (s *Server) listingService(ctx context.Context) xds.Service {
	o := s.Options
	for _, o.Service = range []xds.Service{xds.ServiceEDS, xds.ServiceADS} {
		if (s.Service == xds.ServiceAuto || s.Service == o.Service) && len(listAssignments(ctx, o, lastChance)) > 0 {
			return o.Service
		}
	}
	return ""
}

// listAssignments returns the sorted names of all the server's assignments, or none if it does not list them.
func listAssignments(ctx context.Context, o xds.Options, patience time.Duration) []string {
	return served.Names(newRequester(o, patience).list(ctx, served.Assignments).resources)
}

// sleep waits for the given time, but leaves half of what ctx has left for the next step. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	if deadline, ok := ctx.Deadline(); ok {
		d = min(d, max(time.Until(deadline)/2, 10*time.Millisecond))
	}
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
