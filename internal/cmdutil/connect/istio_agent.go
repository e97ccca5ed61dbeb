package connect

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// readsTargets reports whether a read may follow gRPC targets. Istio's assignments have a "|" in their names, and targets do not.
func readsTargets(client diag.Client, names []string) bool {
	mayBeTarget := func(name string) bool { return !strings.Contains(name, "|") }
	return client == diag.GRPC && (len(names) == 0 || slices.ContainsFunc(names, mayBeTarget))
}

// checkAgent refuses istio-agent's socket without --allow-lockout.
func (f *Flags) checkAgent(o xds.Options) error {
	if source.IsIstioAgent(o) && !f.allowLockout {
		return source.ErrAgentLockout
	}
	return nil
}
