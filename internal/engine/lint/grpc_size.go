package lint

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// grpcResponseSize reports an assignment that gRPC cannot receive. The other requested ones do not count, because edsctl asks
// for more of them than one channel does.
func grpcResponseSize(c *Context, report func(diag.Problem)) {
	if c.InLoadAssignment() || c.EnvoyOnly {
		return
	}

	surplus := 0
	if r := c.Resource.Response; r != nil {
		surplus = r.Surplus
	}
	if p, isTooLarge := served.TooLarge(served.Assignments, proto.Size(c.Resource.Assignment), surplus); isTooLarge {
		report(p)
	}
}
