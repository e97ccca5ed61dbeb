package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// newRequester uses the service that has answered, and gives a server that was slow that much longer for the rest.
func (f *fetch) newRequester() *requester {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := f.server.Options
	if o.Service != xds.ServiceADS && o.Service != xds.ServiceEDS {
		o.Service = f.service
	}
	return f.server.newRequester(o, max(minPatience+f.latency, f.server.ClusterWait))
}

// finish closes a requester and records its replies.
func (f *fetch) finish(q *requester) {
	q.close()
	for t, r := range q.replies {
		f.record(t, r)
	}
}

func (f *fetch) record(t served.Type, r *reply) {
	failed, _ := errors.AsType[*xds.StreamError](r.err)
	f.Refusals[t] = cmp.Or(f.Refusals[t], failed)
	switch {
	case lacksPath(r.err):
		f.Unread[t] = fmt.Sprintf("the server answers %s with HTTP status %d", failed.Method, failed.HTTP)
	case failed != nil && failed.Code == codes.Unimplemented:
		f.Unread[t] = "the server does not have that service"
	case r.err != nil:
		f.Unread[t] = r.err.Error()
	case r.answered:
		f.Versions[t] = r.version
	case !f.explainsSilence(t):
		f.Unread[t] = waitExpired
	}
}

// explainsSilence reports whether more than an expired wait is known about a type that has got no response.
func (f *fetch) explainsSilence(t served.Type) bool {
	if t == served.Listeners && len(f.NotTargets) > 0 {
		return !f.NotTargets[0].Silent || f.server.HasListenerTemplate
	}
	return slices.ContainsFunc(f.set.Missing, func(m served.Missing) bool { return m.Type == t })
}
