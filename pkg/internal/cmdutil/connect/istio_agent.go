package connect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/xds"
)

// readsTargets reports whether a read may follow gRPC targets. Istio's assignments have a "|" in their names, and targets do not.
func readsTargets(client diag.Client, names []string) bool {
	mayBeTarget := func(name string) bool { return !strings.Contains(name, "|") }
	return client == diag.GRPC && (len(names) == 0 || slices.ContainsFunc(names, mayBeTarget))
}

// warnOfAgent says, once in a run, if the server is istio-agent. Like warnOfBootstrap, it bypasses Remarks.
func (f *Flags) warnOfAgent(env *console.Process, o xds.Options) {
	if !source.IsIstioAgent(o) {
		return
	}

	f.agentWarning.Do(func() {
		const format = "warning: %s is istio-agent, which serves one client at a time, so edsctl disconnects the pod's proxy\nhint: %s\n"
		fmt.Fprintf(env.Stderr, format, layout.OneLine(o.Dial.Target), source.AgentAdvice)
	})
}
