package diagnose

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

const askGRPCClient = "edsctl why csds://HOST:PORT"

// clientNoun names a kind of client in a sentence.
func clientNoun(client diag.Client) string {
	if client == diag.GRPC {
		return "the gRPC client"
	}
	return "the proxy"
}

// commandForGRPC replaces a command that collects evidence from an Envoy.
func (d *diagnosis) commandForGRPC(command string) string {
	switch command {
	case askProxy, saveDump:
		return askGRPCClient
	case saveLog, saveAccessLog:
		return d.logCommandOfClients()
	}
	return command
}

// logCommandOfClients returns the command that suits all gRPC clients in the input, or "" if there is none.
func (d *diagnosis) logCommandOfClients() string {
	var commands []string
	for _, p := range d.proxies {
		if p.client == diag.GRPC {
			commands = append(commands, grpcLogCommand(p.UserAgent))
		}
	}

	if commands = grouping.Distinct(commands); len(commands) == 1 {
		return commands[0]
	}
	return ""
}

// grpcLogCommand runs a client so that it logs its xDS errors. It returns "" for an unknown library, and for grpc-java, whose
// logging no variable controls.
func grpcLogCommand(userAgent string) string {
	switch {
	case strings.HasPrefix(userAgent, "gRPC Go"):
		return "GRPC_GO_LOG_SEVERITY_LEVEL=warning PROGRAM"
	case grpclib.OfUserAgent(userAgent).Has(diag.GRPCCore):
		return "GRPC_TRACE=xds_client GRPC_VERBOSITY=info PROGRAM"
	}
	return ""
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
