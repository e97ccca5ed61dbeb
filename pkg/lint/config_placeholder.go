package lint

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/controlplane"
)

const ruleBackendUnusable = "route-backend-unusable"

// placeholderResponse reports the response that a control plane writes for a route without a usable backend.
func (r routeCheck) placeholderResponse(at diag.Path) {
	if owner, plane := controlplane.Owner(r.route); plane.IsPlaceholder(r.route) {
		p := problemf(ruleBackendUnusable, at.Field("direct_response"), "a route of %s responds with an empty %d, which %s writes in place of an unusable backend",
			owner, r.route.GetDirectResponse().GetStatus(), plane.Name)
		p.Hint = statusHint(owner)
		r.warnOfFailures(p)
	}
}

// explainPlaceholderCluster rewords the problem of an undefined cluster if the route's control plane left it undefined on purpose.
func (r routeCheck) explainPlaceholderCluster(p *diag.Problem) {
	if owner, plane := controlplane.Owner(r.route); plane != nil && plane == controlplane.OfPlaceholder(p.MissingCluster) {
		p.Message = "some requests of " + owner.String() + " fail, because " + plane.Name + " writes this undefined cluster in place of an unusable backend"
		p.Hint = statusHint(owner)
	}
}

func statusHint(o controlplane.Object) string {
	return "its status has the cause: `" + o.Describe() + "`"
}
