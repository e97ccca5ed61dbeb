package cli

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

// readInputs reads the live sources and sets names. Beside a proxy, a control plane is read later, because it must be asked as
// that proxy's node.
func (o *whyOptions) readInputs(cmd *cobra.Command, env *Env, args []string) (diagnose.Sources, error) {
	sources := diagnose.Sources{Timeout: o.live.timeout, Settle: drift.DefaultSettle}
	o.live.holdsServers = true
	o.names = o.readSources(cmd, env, args, nil)
	if err := o.checkHeader(&o.live); err != nil {
		return sources, err
	}
	servers := o.live.heldServers
	others := slices.DeleteFunc(slices.Clone(o.names), source.IsControlPlane)
	if len(servers) == 0 || !o.hasProxy(cmd, env, others) {
		o.readLive(cmd, env, servers)
		return sources, nil
	}
	o.names = others
	progress := newProgress(env, "waiting for the control plane")
	for _, s := range servers {
		reference, err := o.live.controlPlane(cmd.Context(), env, string(source.XDS), s.Ref, o.allowLockout)
		if err != nil {
			return sources, err
		}
		reference.Name = s.Name
		reference.KeepServed = true
		reference.OnSilence = progress.hintAtSilence
		sources.Servers = append(sources.Servers, diagnose.Server{Name: s.Name, Reference: reference, Names: s.Names})
	}
	sources.Wait = func() func() { return progress.countdown(o.live.timeout) }
	return sources, nil
}

// hasProxy reports whether any of the inputs is a running proxy or its saved pages.
func (o *whyOptions) hasProxy(cmd *cobra.Command, env *Env, names []string) bool {
	for _, in := range o.liveInputs {
		isDown := in.err != nil && exitCodeOf(in.err) != exitUsage // the server is then examined alone
		if in.Kind == source.Running && !isDown {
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
