package impact

import "slices"

// routesID names a route configuration on both sides.
type routesID struct{ file, name string }

// requestedRoutes returns the route configurations that belong to a proxy only because its listener requests them.
func (s *side) requestedRoutes() map[routesID]bool {
	requested := map[routesID]bool{}
	for _, d := range s.Deployments {
		for _, rc := range d.RequestedRouteConfigs() {
			requested[routesID{s.pairedName(rc.File), rc.Message.GetName()}] = true
		}
	}
	return requested
}

// withoutRoutes leaves out the route configurations without a listener that the other side has requested. They would seem to be
// added or removed, although only a listener has changed.
func (s *side) withoutRoutes(listeners []*listener, requested map[routesID]bool) []*listener {
	return slices.DeleteFunc(listeners, func(l *listener) bool {
		return l.message == nil && requested[routesID{s.pairedName(l.at.file), l.chains[0].config.GetName()}]
	})
}
