package xds

import (
	"cmp"
	"context"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
)

// Subscriber requests v3 listeners, route configurations, clusters and assignments over state of the world or delta, and
// returns them undecoded. It uses one ADS stream, or with ServiceEDS one stream for each type. It does not reconnect, and is
// not safe for concurrent use.
type Subscriber struct {
	options       Options
	conn          *grpc.ClientConn
	session       *session
	subscriptions map[string]subscription // by type URL
	links         map[string]*link        // by method
	ended         map[string]error        // likewise
	inbox         chan incoming
}

// NewSubscriber returns when the connection is ready or has failed. Receive reports such a failure.
func NewSubscriber(ctx context.Context, opts Options) (*Subscriber, error) {
	opts.Subscriptions = opts.defaultSubscriptions()
	o := opts.withDefaults()
	isStreamed := o.Transport == SotW || o.Transport == Delta
	if !isStreamed || o.TransportVersion != V3 || o.ResourceVersion != V3 {
		return nil, fmt.Errorf("edsctl requests them only over %s or %s with API v3", SotW, Delta)
	}
	o.Dial.secrets = newSecrets(&o.Dial)
	conn, err := o.Dial.connect(ctx)
	if err != nil {
		return nil, o.Dial.secrets.hideError(err)
	}
	conn.Connect()
	conn.WaitForStateChange(ctx, connectivity.Idle)
	conn.WaitForStateChange(ctx, connectivity.Connecting)
	return &Subscriber{
		options: o, conn: conn, session: newSession(o, nil, o.Service != ServiceEDS), subscriptions: map[string]subscription{},
		links: map[string]*link{}, ended: map[string]error{}, inbox: make(chan incoming),
	}, nil
}

// Request subscribes to resources of a type, or to all of them if there are no names. A later request for the same type must
// include the earlier names. A stream lasts until the context of its first request ends.
func (s *Subscriber) Request(ctx context.Context, typeURL string, names []string) error {
	if method := s.method(typeURL); s.links[method] == nil {
		l := &link{id: firstStream, method: method}
		if err := openLink(ctx, s.conn, &s.options.Dial, l, s.session.delta, s.inbox); err != nil {
			return s.options.Dial.secrets.hideError(err)
		}
		s.links[method] = l
	}
	if s.subscriptions[typeURL] == nil {
		s.subscriptions[typeURL] = s.session.subscription(typeURL, len(names) == 0)
	}
	subscribe(s.subscriptions[typeURL], names)
	s.send(ctx, typeURL)
	return nil
}

// Receive returns the next response of a requested type, and acknowledges it. Responses of other types are discarded.
func (s *Subscriber) Receive(ctx context.Context, typeURL string) (*Event, error) {
	sub, method := s.subscriptions[typeURL], s.method(typeURL)
	if sub == nil {
		return nil, fmt.Errorf("type %q was not requested", typeURL)
	}
	all := func(string) bool { return true }
	for s.ended[method] == nil {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case in := <-s.inbox:
			if in.err != nil {
				s.ended[in.link.method] = cmp.Or[error](streamError(in.link.method, in.err), &StreamError{Code: codes.OK})
			} else if in.resp.typeURL == typeURL {
				ev := &Event{Time: s.options.Now(), Method: method}
				s.session.fill(in.resp, ev, all, sub)
				sub.take(in.resp, all, nil, s.options.Ack != AckNever)
				s.send(ctx, typeURL)
				s.options.Dial.secrets.hideEvent(ev)
				return ev, nil
			}
		}
	}
	return nil, cmp.Or(ctx.Err(), s.options.Dial.secrets.hideError(s.ended[method]))
}

// Close ends the streams and the connection.
func (s *Subscriber) Close() {
	for _, l := range s.links {
		l.cancel()
		<-l.done
	}
	_ = s.conn.Close() // it fails only if it is already closed
}

func (s *Subscriber) send(ctx context.Context, typeURL string) {
	l := s.links[s.method(typeURL)]
	s.session.flush(s.subscriptions[typeURL])
	for _, out := range s.session.drain() {
		select {
		case l.outbox <- out.msg:
		case <-ctx.Done():
		}
	}
}

func (s *Subscriber) method(typeURL string) string {
	v3 := namesOf(V3)
	service, resources := v3.adsService, "AggregatedResources"
	switch s.session.streamOf(typeURL) {
	case typePrefix + "envoy.config.listener.v3.Listener":
		service, resources = "envoy.service.listener.v3.ListenerDiscoveryService", "Listeners"
	case typePrefix + "envoy.config.route.v3.RouteConfiguration":
		service, resources = "envoy.service.route.v3.RouteDiscoveryService", "Routes"
	case ClusterURL(V3):
		service, resources = v3.cdsService, "Clusters"
	case AssignmentURL(V3):
		service, resources = v3.edsService, "Endpoints"
	}
	if s.session.delta {
		return "/" + service + "/Delta" + resources
	}
	return "/" + service + "/Stream" + resources
}
