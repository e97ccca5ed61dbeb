package deployment

import "github.com/edsctl/edsctl/internal/base/controlplane"

// IngressController returns the controller that has generated the deployment from Kubernetes objects, or nil. d may be nil.
func (d *Deployment) IngressController() *controlplane.Plane {
	if d == nil {
		return nil
	}
	d.routing.identify.Do(func() {
		if plane := d.controlPlane(); plane != nil && plane.RouteKind != "" {
			d.routing.controller = plane
		}
	})
	return d.routing.controller
}

func (d *Deployment) controlPlane() *controlplane.Plane {
	prefixes := map[string]bool{}
	for _, chain := range d.Chains() {
		prefixes[chain.HTTP.GetStatPrefix()] = true
		for _, host := range chain.Config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				if _, plane := controlplane.Owner(r); plane != nil {
					return plane
				}
			}
		}
	}
	return controlplane.Identify(func(name string) bool { return prefixes[name] || d.Assignment(name) != nil })
}
