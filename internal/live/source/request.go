package source

import (
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// reply is what a server has sent of one type.
type reply struct {
	names     []string          // that were requested; nil for all
	resources []served.Resource // sorted by name
	absent    []string          // the names that the server says it does not have
	version   string
	answered  bool
	err       error // why the stream ended
}

// add applies a response. In state of the world, one for listeners or clusters replaces all of them.
func (r *reply) add(t served.Type, ev *xds.Event) {
	r.answered = true
	r.version = ev.Version
	r.absent = append(r.absent, ev.Removed...)
	for _, e := range ev.Errors {
		if e.Code == codes.NotFound {
			r.absent = append(r.absent, e.Name)
		}
	}
	var sent []served.Resource
	hasBody := map[string]bool{} // false for a heartbeat
	for _, item := range ev.Resources {
		if hasBody[item.Name] = item.Any != nil; item.Any != nil {
			sent = append(sent, decode(t, item, ev))
		}
	}
	if t == served.Clusters && len(r.names) > 0 {
		markOversized(sent, r.names)
	}
	isPartial := ev.IsDelta() || t == served.Routes
	kept := slices.DeleteFunc(r.resources, func(old served.Resource) bool {
		if isReplaced, isListed := hasBody[old.Name]; isListed {
			return isReplaced
		}
		return !isPartial || slices.Contains(ev.Removed, old.Name)
	})
	r.resources = append(kept, sent...)
	slices.SortStableFunc(r.resources, func(a, b served.Resource) int { return strings.Compare(a.Name, b.Name) })
}

func decode(t served.Type, item xds.Resource, ev *xds.Event) served.Resource {
	r := served.Decode(t, item.Name, item.Version, item.Any)
	r.FromJSON = item.FromJSON
	if t == served.Clusters {
		r.Problems = responseProblems(item, ev)
	}
	return r
}

// isSilent reports whether the server has neither answered nor refused.
func (r *reply) isSilent() bool { return !r.answered && r.err == nil }

// settles reports whether the server has said of each name whether it exists.
func (r *reply) settles(t served.Type, names []string) bool {
	_, missing := served.Pick(t, r.resources, names)
	return r.answered && !slices.ContainsFunc(missing, func(m served.Missing) bool { return !slices.Contains(r.absent, m.Name) })
}

// refused returns the missing resources if the server owed an answer, and ended the stream because it does not serve the type.
// Other failures say nothing about what the client gets.
func (r *reply) refused(missing []served.Missing, isOwed bool) []served.Missing {
	if !isOwed || r.answered || !isTypeRefused(r.err) {
		return nil
	}
	for i := range missing {
		missing[i].Silent = true
	}
	return missing
}

// requester asks a server for one type after another, on one connection.
type requester struct {
	server     *Server
	options    xds.Options
	least      time.Duration   // of a wait; see Server.patience
	subscriber *xds.Subscriber // nil before the first request
	replies    map[served.Type]*reply
}

func (s *Server) newRequester(o xds.Options, least time.Duration) *requester {
	return &requester{server: s, options: o, least: least, replies: map[served.Type]*reply{}}
}

func (q *requester) close() {
	if q.subscriber != nil {
		q.subscriber.Close()
	}
}

// request asks for resources by name, or for all, and waits for the given time at most.
func (q *requester) request(ctx context.Context, t served.Type, names []string, wait time.Duration) *reply {
	if q.replies[t] == nil {
		q.replies[t] = &reply{}
	}
	r := q.replies[t]
	r.names = names
	if q.subscriber == nil {
		q.subscriber, r.err = xds.NewSubscriber(ctx, q.options)
	}
	if r.err == nil {
		r.err = q.subscriber.Request(ctx, string(t), names)
	}
	q.awaitFor(ctx, t, names, wait)
	return r
}

func (q *requester) awaitFor(ctx context.Context, t served.Type, names []string, wait time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	q.await(ctx, t, names)
}

func (q *requester) await(ctx context.Context, t served.Type, names []string) {
	for r := q.replies[t]; r.err == nil && ctx.Err() == nil && !r.settles(t, names); {
		if ev, err := q.subscriber.Receive(ctx, string(t)); err == nil {
			r.add(t, ev)
		} else if ctx.Err() == nil {
			r.err = err
		}
	}
}

// list asks for all resources of a type, on a stream of its own. Many servers also answer that for routes and assignments.
func (s *Server) list(ctx context.Context, o xds.Options, t served.Type, wait time.Duration) *reply {
	q := s.newRequester(o, wait)
	defer q.close()
	return q.request(ctx, t, nil, wait)
}

// listWhileMissing lists a type to explain why some requested names have not come. It gives up if they come or are refused.
func (q *requester) listWhileMissing(ctx context.Context, t served.Type, names []string, wait time.Duration) *reply {
	r := q.replies[t]
	if r.settles(t, names) || r.answered && t == served.Listeners { // the list can only suggest other names
		return q.server.list(ctx, q.options, t, q.least)
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	listed := make(chan *reply, 1)
	go func() {
		defer stop()
		listed <- q.server.list(ctx, q.options, t, wait)
	}()

	q.await(ctx, t, names)
	if _, missing := served.Pick(t, r.resources, names); len(missing) == 0 || r.err != nil {
		stop()
	}
	return <-listed
}

// named asks for resources by name, and explains those that do not come. Withheld ones are returned all the same. If the server
// owes an answer and nothing shows why it is silent, named waits until ctx ends.
func (q *requester) named(ctx context.Context, t served.Type, names []string, isOwed bool) ([]served.Resource, []served.Missing) {
	if len(names) == 0 {
		return nil, nil
	}

	r := q.request(ctx, t, names, listAfter)
	found, missing := served.Pick(t, r.resources, names)
	if len(missing) == 0 || r.err != nil {
		return found, r.refused(missing, isOwed)
	}

	queued := 0
	if t == served.Listeners {
		queued = 1 // a name that is no target is then requested as an assignment
	}
	wait := q.server.patience(ctx, q.least, queued)
	due := time.Now().Add(wait)
	all := q.listWhileMissing(ctx, t, names, wait).resources
	_, missing = served.Pick(t, r.resources, names)

	listed, unlisted := served.Pick(t, all, names)
	others := slices.DeleteFunc(served.Names(all), func(name string) bool { return slices.Contains(names, name) })
	mayWithhold := !r.answered && len(others) > 0 && q.options.Transport != xds.Delta
	if isOwed && !mayWithhold && len(listed) > 0 {
		// A slow server still sends those that it has listed, whereas the others may never come.
		q.await(ctx, t, served.Names(listed))
		_, missing = served.Pick(t, r.resources, names)
	}

	showsAbsence := len(unlisted) >= len(missing) && (r.answered || len(all) > 0)
	switch {
	case showsAbsence && r.answered && t == served.Listeners: // their response is never sent in parts
	case mayWithhold, showsAbsence: // the server has already answered a later request
		q.awaitFor(ctx, t, names, minPatience)
	case isOwed:
		q.await(ctx, t, names)
	case len(listed) > 0: // the list may have overtaken them
		q.awaitFor(ctx, t, names, minPatience)
	default: // a server that lists nothing may still answer by name
		q.awaitFor(ctx, t, nil, time.Until(due))
		q.server.endWait(ctx, r)
	}

	found, missing = served.Pick(t, r.resources, names)
	if r.err != nil {
		return found, r.refused(missing, isOwed)
	}

	withholds := mayWithhold && !r.answered
	if withholds {
		found = listed
	}
	for i := range missing {
		m := &missing[i]
		m.Others = others
		m.Withheld = withholds && slices.ContainsFunc(listed, func(l served.Resource) bool { return l.Name == m.Name })
		m.Silent = !mayWithhold && !showsAbsence && !r.answered
	}
	return found, missing
}
