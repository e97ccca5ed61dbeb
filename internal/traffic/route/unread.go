package route

import (
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// HasUnreadRoutes reports whether a cluster has subsets, and the input does not say how requests reach it. d may be nil.
func HasUnreadRoutes(d *deployment.Deployment, r *eds.Resource) bool {
	return r.HasSubsets() && !SelectedIn(d, r, &simulate.Options{}).AreKnown()
}

// DependsOnUnreadRoutes reports whether the result of a cluster would fail all requests only because its routes are unknown.
func DependsOnUnreadRoutes(d *deployment.Deployment, r *eds.Resource) bool {
	return HasUnreadRoutes(d, r) && lacksFallback(r)
}
