package connect

import (
	"context"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/status/drift"
)

// ControlPlane returns the server that proxies are compared with. label begins an error in its address.
func (f *Flags) ControlPlane(ctx context.Context, env *console.Process, say *Remarks, label string, ref ProbedRef) (*drift.ControlPlane, error) {
	server, err := f.ServerOf(label, ref)
	if err != nil {
		return nil, err
	}
	conn, err := Connector{Flags: f, HoldsNodeID: true}.connection(ctx, env, say, server, nil)
	if err != nil {
		return nil, err
	}
	if conn.hasFallenBack {
		say.Note("found a server without TLS; this is the same as " + cmdline.Join(f.sameServer(conn, ref.Names)))
	}

	options := conn.Options
	if options.Transport == xds.SotW && !f.FlagSet.Changed("transport") {
		options.Transport = "" // that of each proxy
	}
	cp := &drift.ControlPlane{Options: options, TLSAdvice: conn.security.advice(), Preset: f.as, AllowLockout: f.allowLockout, Overrides: f.overrides()}
	cp.HasDefaultWait = f.hasDefaultWait()
	cp.IsFromBootstrap = server.Address == ""
	cp.NodeID = f.typedValue("node-id")
	cp.Lend = func(proxy string, node *corev3.Node, bootstrap []byte) (_ *corev3.Node, notes []string, err error) {
		lent, err := f.lend(ProxyNode{Node: node, Bootstrap: bootstrap, Source: proxy}, conn.Dial.Target, conn.given)
		if err != nil {
			return nil, nil, err
		}
		if len(lent.leftOut) > 0 {
			notes = []string{"the control plane was asked as the proxy" + lent.withoutMetadata()}
		}
		f.addMetadata(lent.node)
		return lent.node, notes, f.checkExposure(conn.security, conn.Dial, lent.payload)
	}
	return cp, nil
}
