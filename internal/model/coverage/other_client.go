package coverage

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// ConcernsOtherClient reports whether a finding is only about a client that the validation does not cover, so that reports leave
// it out. That holds only for infos: a higher severity means that a rule level or a per-path client asked for the finding.
func ConcernsOtherClient(f *diag.Finding, selected []diag.Client) bool {
	if f.Severity != diag.Info || len(selected) == 0 {
		return false
	}

	concerns := func(c diag.Client) bool {
		isOwnRule := c == diag.GRPC && strings.HasPrefix(f.Rule, "grpc-")
		return isOwnRule || f.Clients[c].Effect != diag.None
	}
	return !slices.ContainsFunc(selected, concerns) && slices.ContainsFunc(diag.Clients[:], concerns)
}

// OnlyGRPC reports whether gRPC is the only selected client.
func OnlyGRPC(selected []diag.Client) bool { return len(selected) == 1 && selected[0] == diag.GRPC }
