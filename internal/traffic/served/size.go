package served

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/pkg/diag"
)

// RuleTooLarge is the rule of TooLarge.
const RuleTooLarge = "grpc-response-too-large"

// TooLarge returns the problem of a resource that gRPC cannot receive, if it is one. size is its encoded size, and surplus that
// of the unrequested resources in its response.
func TooLarge(t Type, size, surplus int) (diag.Problem, bool) {
	const limit = admindump.GRPCMessageLimit
	if size+surplus <= limit {
		return diag.Problem{}, false
	}

	p := diag.Problem{
		Rule: RuleTooLarge, Path: diag.Path{}, GRPC: diag.Override{Message: "grpc: received message larger than max"},
		Message: fmt.Sprintf("the encoded %s has %d bytes, but gRPC receives at most %d", t.Noun(), size, limit),
	}
	if t == Clusters {
		p.Path = p.Path.Field("cluster")
	}
	if size <= limit {
		p.Message = fmt.Sprintf("with the %ss that the server sends unasked, the response has %d bytes, but gRPC receives at most %d", t.Noun(), size+surplus, limit)
		p.Hint = fmt.Sprintf("make the server send only the %ss that a request names", t.Noun())
	}
	return p, true
}
