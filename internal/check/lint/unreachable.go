package lint

import (
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
)

// unreachable makes a problem with one address an outage if no other host can serve.
func (c *Context) unreachable(p diag.Problem) diag.Problem {
	if c.isUnreachable == nil {
		c.isUnreachable = new(c.showsHosts(c.Resource) && failover.ReachesNoHost(c.Resource))
	}
	if *c.isUnreachable {
		p.Envoy.Effect, p.FailsRequests = new(diag.Drop), true
	}
	return p
}
