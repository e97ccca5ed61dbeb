package diagnose

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/read/envoylog"
)

const (
	askGRPCClient = "edsctl why csds://HOST:PORT"
	saveGRPCLog   = "GRPC_GO_LOG_SEVERITY_LEVEL=warning PROGRAM"

	fixAPIListener = "give the listener an api_listener with the HTTP connection manager, in place of its address and filter chains"
)

// clientNoun names a kind of client in a sentence.
func clientNoun(client diag.Client) string {
	if client == diag.GRPC {
		return "the gRPC client"
	}
	return "the proxy"
}

// commandForGRPC replaces a command that collects evidence from an Envoy.
func commandForGRPC(command string) string {
	equivalents := map[string]string{askProxy: askGRPCClient, saveDump: askGRPCClient, saveLog: saveGRPCLog, saveAccessLog: saveGRPCLog}
	return cmp.Or(equivalents[command], command)
}

func describeResolverError(c *Cause, e *envoylog.Event) {
	c.Effect = Failing
	c.stage = atRoute
	switch e.Kind {
	case envoylog.NoVirtualHost:
		c.Code = noRoute
		c.Message = fmt.Sprintf("no virtual host matches the gRPC client's target %q, so every call to it fails", e.Name)
		c.Fix = "add the target, with its port, to the domains of a virtual host"
	case envoylog.NoAPIListener:
		c.Code = noListener
		c.Message = fmt.Sprintf("listener %q has no api_listener, so every call to that target fails", e.Name)
		c.Fix = fixAPIListener
	default:
		c.Code = notReceived
		c.Message = "the gRPC client cannot resolve its target, so calls fail: " + e.Detail
		c.Fix = "make the control plane serve this node a valid listener named like the target, and its routes"
	}
}
