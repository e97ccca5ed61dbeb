package lint

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleBackendUnusable = "route-backend-unusable"

// placeholderResponse reports the response that a control plane writes for a route without a usable backend.
func (r routeCheck) placeholderResponse(at diag.Path) {
	if broken := controlplane.Broken(r.route); broken != nil {
		p := problemf(ruleBackendUnusable, at.Field("direct_response"), "%s", broken.Message)
		p.Hint = broken.Fix("")
		if broken.MayBeMeant {
			r.isNeeded = nil
		}
		r.reportFailures(p)
	}
}

// explainPlaceholderCluster rewords the problem of an undefined cluster if the route's control plane left it undefined on purpose.
func (r routeCheck) explainPlaceholderCluster(p *diag.Problem) {
	if owner, plane := controlplane.Owner(r.route); plane != nil && plane == controlplane.OfPlaceholder(p.MissingCluster) {
		p.Message = fmt.Sprintf("some requests of %s fail, because %s has replaced an unusable backend with the undefined cluster %q", owner, plane.Name, p.MissingCluster)
		p.Hint = controlplane.ReadStatus("", owner)
		p.GRPC = diag.Override{}
	}
}
