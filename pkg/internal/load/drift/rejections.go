package drift

import (
	"context"
	"crypto/sha256"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

const (
	listenerURL = "type.googleapis.com/envoy.config.listener.v3.Listener"
	routesURL   = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
)

// askForRouting asks the control plane for routes. It asks for listeners only if the proxy has counted a rejection of them or has
// never received them. Without an answer, these reasons stay as they are.
func (cp *ControlPlane) askForRouting(ctx context.Context, s *snapshot, o xds.Options) {
	if counted := s.found.get(CodeRejectedEarlier, allLDS); counted != nil && s.lds.ADS != nil {
		s.settleListeners(ctx, o, counted.Evidence)
	}
	if s.found.has(allLDS, CodeNotReceived) && s.lds.ADS != nil {
		s.askForListeners(ctx, o)
	}
	cp.expectServedRoutes(ctx, s, o)
}

// askForListeners finds out whether a new stream gets the listeners that the proxy never received.
func (s *snapshot) askForListeners(ctx context.Context, o xds.Options) {
	ctx, cancel := context.WithTimeout(ctx, lastChance)
	defer cancel()
	if response, err := xds.FirstResponse(ctx, o, listenerURL, nil); err == nil {
		s.offer.versions[allLDS] = response.GetVersionInfo()
	}
}

// expectServedRoutes asks for the route configurations that the proxy gets over ADS.
func (cp *ControlPlane) expectServedRoutes(ctx context.Context, s *snapshot, o xds.Options) {
	var names []string
	for of := range s.versions {
		if of.kind == admindump.OfRoutes {
			names = append(names, of.name)
		}
	}
	slices.Sort(names)
	isRejected := func(name string) bool { return s.found.has(routesNamed(name), CodeRejected) }
	if len(names) == 0 || len(s.names) > 0 && !slices.ContainsFunc(names, isRejected) {
		return
	}
	// go-control-plane in ADS mode does not answer a request that leaves any name out.
	response, err := xds.FirstResponse(ctx, o, routesURL, names)
	for _, resource := range response.GetResources() {
		m := &routev3.RouteConfiguration{}
		if resource.UnmarshalTo(m) == nil {
			s.offer.versions[routesNamed(m.GetName())] = response.GetVersionInfo()
			s.expectRoutes(m.GetName(), cp.routes.get(sha256.Sum256(resource.GetValue()), func() *routeConfig { return newRouteConfig(m, true) }))
		}
	}
	for _, name := range names {
		if len(s.names) == 0 && s.routes[name] != nil && s.expectedRoutes[name] == nil {
			s.note("not compared, because the control plane sent no route configuration", name)
		}
		if _, isSent := s.offer.versions[routesNamed(name)]; err == nil && !isSent {
			s.offer.absent[routesNamed(name)] = delivery.NoResource("route configuration", name)
		}
	}
}

// settleListeners looks for the one cause of a rejection that Envoy does not record: a violated constraint of the API.
func (s *snapshot) settleListeners(ctx context.Context, o xds.Options, counted []admindump.Evidence) {
	response, err := xds.FirstResponse(ctx, o, listenerURL, nil)
	if err != nil {
		return
	}
	for _, resource := range response.GetResources() {
		var l listenerv3.Listener
		if resource.UnmarshalTo(&l) != nil {
			return
		}
		if err := l.Validate(); err != nil { // its text has no values
			s.found.add(CodeRejected, subject{admindump.OfListener, l.GetName()}, counted...).Detail = err.Error()
		}
	}
	s.found.remove(CodeRejectedEarlier, allLDS)
}
