package diagnose

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/engine/served"
	"github.com/edsctl/edsctl/internal/load/routing"
	"github.com/edsctl/edsctl/internal/read/admindump"
	"github.com/edsctl/edsctl/internal/read/envoylog"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	askGRPCClient = "edsctl why csds://HOST:PORT"
	saveGRPCLog   = "GRPC_GO_LOG_SEVERITY_LEVEL=warning PROGRAM"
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
	c.Subject = e.Name
	switch e.Kind {
	case envoylog.NoVirtualHost:
		c.Code = noRoute
		c.Message = fmt.Sprintf("no virtual host matches the gRPC client's target %q, so every call to it fails", e.Name)
		c.Fix = "add the target, with its port, to the domains of a virtual host"
	case envoylog.NoAPIListener:
		c.describeSocketListener(e.Name)
	default:
		c.Code = notReceived
		c.Message = "the gRPC client cannot resolve its target, so calls fail: " + e.Detail
		c.Fix = "make the control plane serve this node a valid listener named like the target, and its routes"
	}
}

// examineTargets adds what only a running gRPC client shows about its listeners.
func (w *walk) examineTargets(p *routing.Proxy) {
	if !w.isGRPCClient(p.File) {
		return
	}
	for _, chain := range p.Chains() {
		if l := chain.Listener; l != nil && served.LacksAPIListener(l) {
			c := Cause{Subject: l.GetName(), proxy: p.File, Evidence: []Evidence{{File: p.File, Name: "listener " + l.GetName()}}}
			c.describeSocketListener(l.GetName())
			w.add(c)
		}
	}
}

// describeUndelivered completes the cause for a resource that a gRPC client has asked for in vain.
func (c *Cause) describeUndelivered(f *admindump.Fact) {
	c.Message, c.Fix = f.Message, f.Remedy()
	if f.Unusable {
		c.Effect = Failing
	}
}

// isGRPCClient reports whether an input is a running gRPC client, whose facts say for themselves whether calls fail.
func (d *diagnosis) isGRPCClient(file string) bool {
	p := d.proxies[file]
	return p != nil && p.client == diag.GRPC
}

func (c *Cause) describeSocketListener(name string) {
	problem := served.Missing{Type: served.Listeners, Name: name, NotAPI: true}.Problem()
	c.Code = noListener
	c.Effect = Failing
	c.stage = atRoute
	c.Message = problem.Message
	c.Fix = problem.Hint
}
