package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

// readInputs reads the live sources. Beside a proxy, a control plane is read later, because it must be asked as
// that proxy's node.
func (o *whyOptions) readInputs(cmd *cobra.Command, env *console.Process, args []string, mesh *istio.Options) (*inputSet, diagnose.Sources, error) {
	request := inputRequest{args: args, istio: mesh, bareAddresses: true, wantsState: true, holdsServers: true}
	if o.route == "" {
		request.focus = o.name
	}
	set := o.openInputs(cmd, env, request)
	if err := o.checkHeader(cmd.Flags(), set.onlyFiles); err != nil {
		return nil, diagnose.Sources{}, err
	}

	sources := diagnose.Sources{Timeout: o.live.timeout, Settle: drift.DefaultSettle}
	others := set.withoutHeldServers()
	if len(set.heldServers) == 0 || !hasProxy(cmd.Context(), others) {
		return set.withHeldServers(), sources, nil
	}

	progress := console.NewProgress(env, "waiting for the control plane")
	for _, s := range set.heldServers {
		reference, err := set.connection.ControlPlane(cmd.Context(), env, string(source.XDS), connect.ProbedRef{Ref: s.Ref}, o.allowLockout)
		if err != nil {
			return nil, sources, err
		}
		reference.Name = s.Name
		reference.KeepServed = true
		reference.OnSilence = progress.HintAtSilence
		sources.Servers = append(sources.Servers, diagnose.Server{Name: s.Name, Reference: reference, Names: s.Names})
	}
	sources.Wait = func() func() { return progress.Countdown(o.live.timeout) }
	return others, sources, nil
}

// hasProxy reports whether any of the inputs is a running proxy or its saved pages.
func hasProxy(ctx context.Context, set *inputSet) bool {
	for _, in := range set.live {
		isDown := in.err != nil && exit.CodeOf(in.err) != exit.Usage // the server is then examined alone
		if in.Kind == source.Running && !isDown {
			return true
		}
	}
	if len(set.names) == 0 {
		return false
	}
	config, err := set.projectConfig()
	return err == nil && hasSavedProxy(ctx, config, set.names)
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
