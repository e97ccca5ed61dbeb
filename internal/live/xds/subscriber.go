package xds

import (
	"cmp"
	"context"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
)

// Subscriber requests v3 listeners, route configurations, clusters and assignments over state of the world, delta or REST, and
// returns them undecoded. It uses one ADS stream, or with ServiceEDS one stream for each type. It does not reconnect or poll
// twice, and is not safe for concurrent use.
type Subscriber struct {
	options       Options
	conn          *grpc.ClientConn // nil for REST
	polls         *polls           // nil for streams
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
	if o.Transport == Unary || o.TransportVersion != V3 || o.ResourceVersion != V3 {
		return nil, fmt.Errorf("edsctl requests them only over %s, %s or %s with API v3", SotW, Delta, REST)
	}
	o.Dial.secrets = newSecrets(&o.Dial)
	s := &Subscriber{
		options: o, session: newSession(o, nil, o.Service != ServiceEDS), subscriptions: map[string]subscription{},
		links: map[string]*link{}, ended: map[string]error{}, inbox: make(chan incoming),
	}
	var err error
	if o.Transport == REST {
		s.polls, err = newPolls(ctx, o, s.inbox)
	} else if s.conn, err = o.Dial.connect(ctx); err == nil {
		s.conn.Connect()
		s.conn.WaitForStateChange(ctx, connectivity.Idle)
		s.conn.WaitForStateChange(ctx, connectivity.Connecting)
	}
	if err != nil {
		return nil, o.Dial.secrets.hideError(err)
	}
	return s, nil
}

// Request subscribes to resources of a type, or to all of them if there are no names. A later request for the same type must
// include the earlier names. A stream lasts until the context of its first request ends.
func (s *Subscriber) Request(ctx context.Context, typeURL string, names []string) error {
	if s.subscriptions[typeURL] == nil {
		s.subscriptions[typeURL] = s.session.subscription(typeURL, len(names) == 0)
	}
	if s.polls != nil {
		s.polls.start(ctx, typeURL, names)
		return nil
	}
	if method := s.method(typeURL); s.links[method] == nil {
		l := &link{id: firstStream, method: method}
		if err := openLink(ctx, s.conn, &s.options.Dial, l, s.session.delta, s.inbox); err != nil {
			return s.options.Dial.secrets.hideError(err)
		}
		s.links[method] = l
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
	if s.polls != nil {
		s.polls.close()
		return
	}
	for _, l := range s.links {
		l.cancel()
		<-l.done
	}
	_ = s.conn.Close() // it fails only if it is already closed
}

func (s *Subscriber) send(ctx context.Context, typeURL string) {
	l := s.links[s.method(typeURL)]
	if l == nil { // a poll is not acknowledged
		return
	}
	s.session.flush(s.subscriptions[typeURL])
	for _, out := range s.session.drain() {
		select {
		case l.outbox <- out.msg:
		case <-ctx.Done():
		}
	}
}

func (s *Subscriber) method(typeURL string) string {
	if s.polls != nil {
		return s.options.restURL(s.polls.base, typeURL)
	}
	v3 := namesOf(V3)
	service, resources := v3.adsService, "AggregatedResources"
	own := map[string]string{
		listenerURL: "envoy.service.listener.v3.ListenerDiscoveryService", routesURL: "envoy.service.route.v3.RouteDiscoveryService",
		ClusterURL(V3): v3.cdsService, AssignmentURL(V3): v3.edsService,
	}[s.session.streamOf(typeURL)]
	if own != "" {
		service, resources = own, pluralOf(typeURL)
	}
	if s.session.delta {
		return "/" + service + "/Delta" + resources
	}
	return "/" + service + "/Stream" + resources
}
