package lint

import (
	"bytes"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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
	if surplus == 0 && hasShortText(c.Resource) {
		return
	}
	if p, isTooLarge := served.TooLarge(served.Assignments, proto.Size(c.Resource.Assignment), surplus); isTooLarge {
		report(p)
	}
}

// hasShortText reports whether an assignment is certain to be far below gRPC's limit. Measuring one takes a tenth of a run. The wire
// form of YAML without aliases is at most eight times as long, as in a list of digits in metadata.
func hasShortText(r *eds.Resource) bool {
	if !r.Node.IsValid() {
		return false
	}
	start, end := r.Node.Offsets()
	text := r.Node.Document().Source()[start:end]
	return len(text) < admindump.GRPCMessageLimit/16 && !bytes.Contains(text, []byte("*"))
}
