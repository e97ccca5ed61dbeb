package source

import (
	"context"
	"slices"
	"sync/atomic"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// routing is what a server has sent of an Envoy's listeners and routes.
type routing struct {
	listeners *reply            // nil if they were not requested
	whyNot    string            // the reason for that, if the client requests them
	unwanted  []served.Resource // the listeners that the server has for a proxy which does not ask for any
	routes    []routeRequest
}

// routeRequest is the request of one stream for route configurations.
type routeRequest struct {
	entries []subscription.Entry
	isOwed  bool
	reply   *reply // nil if the time ran out first
	found   []served.Resource
	missing []served.Missing
}

// routingReader reads listeners and routes. It may run beside the requests for assignments, so it has its own list.
type routingReader struct {
	list    *subscription.List
	shared  *requester
	awaited *atomic.Value // see fetch
	polls   *slowPolls

	sparesListeners bool // a request for them would harm the server's other clients
}

// read asks as Envoy does.
func (rr routingReader) read(ctx context.Context) (out routing) {
	l, shared := rr.list, rr.shared
	defer shared.close()

	switch {
	case rr.sparesListeners:
		out.whyNot = sparesNacos
	case ctx.Err() != nil:
		out.whyNot = outOfTime
	case l.Asks(l.Listeners):
		rr.awaited.Store("listeners")
		q := rr.requesterFor(l.Listeners)
		out.listeners = rr.requestListeners(ctx, q)
		if q != shared {
			q.close()
		}
		l.AddListeners(served.Messages[*listenerv3.Listener](out.listeners.resources)...)
	case l.LacksListeners && l.MainServer() != nil:
		out.unwanted = rr.requestListeners(ctx, shared).resources
	}

	rr.polls.expect(served.Routes, l.Routes...)
	if entries := l.On(subscription.Shared, l.Routes); len(entries) > 0 {
		out.routes = append(out.routes, routeRequest{entries: entries})
	}
	seen := map[string]bool{}
	for _, e := range l.On(subscription.Own, l.Routes) {
		if !seen[e.Name] {
			seen[e.Name] = true
			out.routes = append(out.routes, routeRequest{entries: []subscription.Entry{e}})
		}
	}

	rr.awaited.Store("route configurations")
	parallel.For(len(out.routes), MaxConnections, func(i int) {
		if ctx.Err() != nil {
			return
		}
		r := &out.routes[i]
		q := rr.requesterFor(r.entries[0])
		defer q.close()
		r.isOwed = slices.ContainsFunc(r.entries, l.IsOwed)
		r.found, r.missing = q.named(ctx, served.Routes, slices.Sorted(slices.Values(l.Names(r.entries))), r.isOwed)
		r.reply = q.replies[served.Routes]
	})
	return out
}

// requestListeners asks for all listeners. It waits until ctx ends only if the server owes them.
func (rr routingReader) requestListeners(ctx context.Context, q *requester) *reply {
	l := rr.list
	queued := min(len(l.Names(l.Routes)), 1) // the bootstrap's routes are requested together
	r := q.request(ctx, served.Listeners, nil, q.server.patience(ctx, q.least, queued))
	if l.IsOwed(l.Listeners) {
		q.await(ctx, served.Listeners, nil)
	}

	q.server.endWait(ctx, r)
	return r
}

// requesterFor returns a new requester for a subscription with its own stream, and otherwise the shared one.
func (rr routingReader) requesterFor(e subscription.Entry) *requester {
	o := rr.shared.options
	if rr.list.Stream(e) != subscription.Own {
		return rr.shared
	}
	o.Service = xds.ServiceEDS
	o.Transport = xds.SotW
	if rr.list.IsDelta(e, rr.shared.options.Transport == xds.Delta) {
		o.Transport = xds.Delta
	}
	return rr.shared.server.newRequester(o, rr.shared.least)
}

const outOfTime = "the time ran out before they were requested"

func (f *fetch) recordListeners(read routing) {
	l, r := f.list, read.listeners
	var names []string
	for _, unwanted := range read.unwanted {
		if m, _ := unwanted.Message.(*listenerv3.Listener); len(m.GetFilterChains()) > 0 || m.GetDefaultFilterChain() != nil {
			names = append(names, unwanted.Name)
		}
	}
	if len(names) > 0 {
		f.set.Missing = append(f.set.Missing, served.Missing{Type: served.Listeners, Why: delivery.NoLDS(names)})
	}

	f.noteNotAsked(served.Listeners, l.Listeners)
	if r == nil {
		if l.Asks(l.Listeners) {
			f.Unread[served.Listeners] = read.whyNot
		}
		return
	}

	f.set.Listeners = r.resources
	l.AddListeners(served.Messages[*listenerv3.Listener](r.resources)...)
	f.record(served.Listeners, r)
	if r.answered || !l.IsOwed(l.Listeners) {
		return
	}

	if r.err == nil {
		f.Unread[served.Listeners] = "the server sent none for this node before --timeout"
		f.lacksListeners = true
	}
	if !f.server.IsRunning && (r.err == nil || isTypeRefused(r.err)) {
		f.set.Missing = append(f.set.Missing, served.Missing{Type: served.Listeners, Silent: true})
	}
}

func (f *fetch) recordRoutes(requests []routeRequest) {
	var elsewhere []string
	advice := ""
	for _, r := range requests {
		if r.reply == nil {
			f.Unread[served.Routes] = outOfTime
			continue
		}
		f.set.Routes = append(f.set.Routes, r.found...)
		for _, m := range r.missing {
			if servesRoutes := len(m.Others) > 0; servesRoutes || r.isOwed {
				f.set.Missing = append(f.set.Missing, m)
			} else {
				elsewhere = append(elsewhere, m.Name)
			}
		}
		if !r.isOwed && r.reply.isSilent() {
			advice = "; if this one is slow, raise --cluster-wait"
		}
		f.record(served.Routes, r.reply)
	}
	if len(elsewhere) > 0 {
		f.Unread[served.Routes] = "this server did not send " + phrase.QuotedList(elsewhere, phrase.Few) + ", whose config_source may name another server" + advice
	}
	f.noteNotAsked(served.Routes, f.list.Routes...)
}
