package cli

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

// readInputs reads the live sources and sets names. Beside a proxy, a control plane is no input of its own: it is what the proxy
// is compared with, and is asked as that proxy's node.
func (o *whyOptions) readInputs(cmd *cobra.Command, env *Env, args []string) (diagnose.Sources, error) {
	sources := diagnose.Sources{Timeout: o.live.timeout, Settle: drift.DefaultSettle}
	o.live.holdsServers = true
	o.names = o.readSources(cmd, env, args, nil)
	servers := o.live.heldServers
	others := slices.DeleteFunc(slices.Clone(o.names), source.IsControlPlane)
	if len(servers) == 0 || !o.hasProxy(cmd, env, others) {
		o.readLive(cmd, env, servers)
		return sources, nil
	}
	o.names = others
	for _, s := range servers {
		reference, err := o.live.controlPlane(cmd.Context(), env, string(source.XDS), s.Ref, o.allowLockout)
		if err != nil {
			return sources, err
		}
		sources.Servers = append(sources.Servers, diagnose.Server{Name: s.Name, Reference: reference, Names: s.Names})
	}
	sources.Wait = func() func() { return newProgress(env, "waiting for the control plane").countdown(o.live.timeout) }
	return sources, nil
}

// hasProxy reports whether any of the inputs is a running proxy or its saved pages.
func (o *whyOptions) hasProxy(cmd *cobra.Command, env *Env, names []string) bool {
	for _, in := range o.liveInputs {
		if in.Kind == source.Running {
			return true
		}
	}
	if len(names) == 0 {
		return false
	}
	config, err := o.projectConfig(cmd, env)
	return err == nil && hasSavedProxy(cmd.Context(), config, names)
}

// hasSavedProxy ignores errors, which the command reports when it loads the same inputs.
func hasSavedProxy(ctx context.Context, config workspace.Config, names []string) bool {
	ws, err := workspace.Open(ctx, config)
	if err != nil {
		return false
	}
	inv, _ := ws.Inventory(ctx, names)
	return inv != nil && diagnose.HasProxy(inv.Files)
}

// addServerGaps says what was not requested from a control plane that is an input of its own.
func (o *whyOptions) addServerGaps(report *diagnose.Report) {
	for _, name := range o.names {
		in := o.liveInputs[name]
		if in == nil || in.Kind != source.ControlPlane || in.err != nil {
			continue
		}
		gap := diagnose.Gap{What: "the listeners and routes of " + name + ", of which only clusters and assignments were requested", Command: "edsctl why admin://ADMIN " + name}
		if o.client == diag.GRPC.String() {
			gap.What += "; a gRPC client needs a listener named like its target, and a route to the cluster"
			gap.Command = "edsctl why csds://HOST:PORT " + name
		}
		report.Unchecked = slices.Insert(report.Unchecked, 0, gap)
	}
}
