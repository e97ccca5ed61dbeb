package lint

import (
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// shadowedCluster reports a cluster from CDS that has the name of a static one.
func shadowedCluster(c *Context, report func(diag.Problem)) {
	b := c.nearestBootstrap()
	if b == nil || c.Cluster == nil || c.Resource.Origin != eds.OriginCDS {
		return
	}
	if static := b.Named(c.Cluster.Message.GetName()); len(static) > 0 {
		if p, differs := subscription.Shadowed(static[0].Message, c.Cluster.Message); differs {
			p.Path = inCluster("name")
			report(p)
		}
	}
}
