package drift

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// probeTimeout bounds a request that only finds out whether a server has a service.
const probeTimeout = time.Second

var serviceNames = map[served.Type]string{served.Listeners: "LDS", served.Routes: "RDS", served.Clusters: "CDS", served.Assignments: "EDS"}

// expectRouting records the listeners and routes that a server has sent, and why it has not sent others.
func (cp *ControlPlane) expectRouting(s *snapshot, fetched *source.Fetched) {
	cp.expectServedListeners(s, fetched)
	cp.expectServedRoutes(s, fetched)
	s.recordUnsentRouting(fetched)
	s.recordRefusedType(fetched)
}

func (cp *ControlPlane) expectServedRoutes(s *snapshot, fetched *source.Fetched) {
	for _, r := range fetched.Served.Routes {
		if m, ok := r.Message.(*routev3.RouteConfiguration); ok {
			s.offer.versions[routesNamed(r.Name)] = fetched.Versions[served.Routes]
			s.expectRoutes(r.Name, cp.routes.get(sha256.Sum256(r.Any.GetValue()), func() *routeConfig { return newRouteConfig(m, true) }))
		}
	}

	for name := range s.routes {
		if len(s.names) == 0 && s.expectedRoutes[name] == nil && s.routeFiles[name] == "" {
			s.note("not compared, because "+cmp.Or(fetched.Unread[served.Routes], "the control plane sent no route configuration"), name)
		}
	}
}

// recordUnsentRouting records what the server has not sent, and leaves in fetched only what is a fault of its routing.
func (s *snapshot) recordUnsentRouting(fetched *source.Fetched) {
	for _, m := range fetched.Served.Missing {
		if fetched.Refusals[m.Type] == nil && m.Type != served.Assignments { // a refusal says more
			s.addMissing(m)
		}
	}

	// Routes that only the proxy's outdated listeners ask for are no fault in the server's resources, and expectAssignments
	// reports the assignments.
	current := fetched.Served.RouteNames()
	for _, l := range s.bootstrapListeners {
		for _, e := range l.routes() {
			current = append(current, e.Name)
		}
	}
	fetched.Served.Missing = slices.DeleteFunc(fetched.Served.Missing, func(m served.Missing) bool {
		isOutdated := m.Type == served.Routes && !slices.Contains(current, m.Name)
		return m.Type == served.Assignments || isOutdated
	})

	for _, m := range fetched.Served.Missing {
		isWithdrawn := m.Type == served.Routes && !m.Silent && !m.Withheld
		switch {
		case m.Type == served.Listeners && m.Why != nil:
			s.found.add(CodeNoListeners, allLDS)
			s.offer.noListeners = m.Why
		case s.found.has(routesNamed(m.Name), CodeNotReceived):
		case isWithdrawn && s.routes[m.Name] != nil && len(s.names) == 0:
			s.found.add(CodeDiffers, routesNamed(m.Name)).Changes = []Change{{Kind: Extra}} // the proxy keeps withdrawn routes
		}
	}
}

// recordRefusedType records the first type that an ADS server refuses although it serves others.
func (s *snapshot) recordRefusedType(fetched *source.Fetched) {
	if s.adsTransport == "" || len(fetched.Versions) == 0 {
		return
	}

	for _, t := range []served.Type{served.Listeners, served.Routes, served.Clusters} {
		if refusal := fetched.Refusals[t]; refusal != nil && refusal.Code != codes.Unavailable {
			s.offer.refused[wholeProxy] = delivery.TypeRefused(serviceNames[t], refusal.Text)
			return
		}
	}
}

func (cp *ControlPlane) expectServedListeners(s *snapshot, fetched *source.Fetched) {
	sent := fetched.Served.Listeners
	version, isAnswered := fetched.Versions[served.Listeners]
	if why := fetched.Unread[served.Listeners]; why != "" && len(s.listeners) > 0 {
		s.note("listeners were not compared: " + why)
	}
	if !isAnswered {
		return
	}

	s.offer.versions[allLDS] = version
	if s.client == diag.Envoy && len(served.APIListeners(sent)) == len(sent) {
		if len(s.listeners) > 0 { // they may come from another server
			s.note("listeners were not compared, because the control plane has none for this node")
			return
		}
		s.offer.noListeners = delivery.NoListeners(s.offer.askedAs, len(fetched.Served.Clusters) > 0 || !s.cds.IsRemote())
	}

	var all []*listener
	for _, r := range sent {
		m, ok := r.Message.(*listenerv3.Listener)
		if !ok {
			s.note("listeners were not compared, because one cannot be decoded")
			return
		}
		s.offer.versions[listenerNamed(r.Name)] = version
		all = append(all, cp.listeners.get(sha256.Sum256(r.Any.GetValue()), func() *listener { return decodedListener(m) }))
	}
	s.expectListeners(all)

	// Each channel of a gRPC process asks for its own listener, whereas edsctl has asked for all of them together.
	if len(s.targets) > 1 && len(s.listeners) == 0 && len(sent) == len(s.targets) {
		for i, name := range s.targets {
			others := slices.Concat(s.targets[:i], s.targets[i+1:])
			s.addMissing(served.Missing{Type: served.Listeners, Name: name, Withheld: true, Others: others})
		}
	}
}

func (s *snapshot) addMissing(m served.Missing) {
	kinds := map[served.Type]admindump.SubjectKind{
		served.Listeners: admindump.OfListener, served.Routes: admindump.OfRoutes, served.Clusters: admindump.OfCluster,
	}
	problem := m.Problem()
	why := &delivery.Explanation{Code: delivery.CodeNotServed, Message: problem.Message, Fix: problem.Hint}
	switch {
	case m.Withheld:
		why.Code = delivery.CodeWithheld
	case m.Silent && m.Type == served.Listeners:
		why.Code = delivery.CodeUnknownNode
		why.Message += fmt.Sprintf(", so it probably has nothing for node id %q", s.offer.askedAs)
		s.offer.unanswered = why
	}
	s.offer.absent[subject{kinds[m.Type], m.Name}] = why
}

// resourceType returns the type that the subscription of a subject asks for, or "".
func (s subject) resourceType() served.Type {
	if s.kind == admindump.OfType {
		return map[subject]served.Type{allLDS: served.Listeners, allCDS: served.Clusters}[s]
	}
	return map[admindump.SubjectKind]served.Type{admindump.OfCluster: served.Assignments, admindump.OfRoutes: served.Routes}[s.kind]
}

// hasRoutingFault reports whether the proxy's state has a reason about LDS or RDS that the server may settle.
func (s *snapshot) hasRoutingFault() bool {
	for key := range s.found {
		if key.subject == allLDS || key.kind == admindump.OfRoutes {
			return true
		}
	}
	return false
}

// probeOwnStreams finds out whether the server implements the services of the subscriptions that cannot open their own stream.
func (s *snapshot) probeOwnStreams(ctx context.Context, o xds.Options) {
	var lacks memo[served.Type, bool]
	for key := range s.found {
		t := key.resourceType()
		if key.code == CodeDisconnected && t != "" && lacks.get(t, func() bool { return isUnimplemented(probe(ctx, o, t)) }) {
			s.offer.refused[key.subject] = delivery.Unimplemented(serviceNames[t])
		}
	}
}

// probe requests a type from its own service.
func probe(ctx context.Context, o xds.Options, t served.Type) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	o.Service = xds.ServiceEDS
	subscriber, err := xds.NewSubscriber(ctx, o)
	if err != nil {
		return err
	}
	defer subscriber.Close()
	if err := subscriber.Request(ctx, string(t), nil); err != nil {
		return err
	}
	_, err = subscriber.Receive(ctx, string(t))
	return err
}
