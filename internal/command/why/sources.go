package why

import (
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// readInputs reads the live sources. Beside a proxy, a control plane is read later, because it must be asked as
// that proxy's node.
func (o *whyOptions) readInputs(cmd *cobra.Command, env *console.Process, args []string, mesh *istio.Options) (*inputs.Set, diagnose.Sources, error) {
	request := inputs.Request{Args: args, Istio: mesh, BareAddresses: true, WantsState: true, HoldsServers: true, ReportsNoCluster: true}
	if o.Route == "" {
		request.Focus = o.name
	}
	set := o.Open(cmd, env, request)
	if err := o.CheckHeader(cmd.Flags(), set.OnlyFiles); err != nil {
		return nil, diagnose.Sources{}, err
	}

	sources := diagnose.Sources{Timeout: o.Live.Timeout, Settle: drift.DefaultSettle}
	if len(set.HeldServers) == 0 || !set.HasProxies(diagnose.HasProxy) {
		return set.WithHeldServers(), sources, nil
	}

	say := &connect.Remarks{Out: env.Stderr}
	progress := console.NewProgress(env, "waiting for the control plane")
	for _, s := range set.HeldServers {
		reference, err := set.Connection.ControlPlane(cmd.Context(), env, say, string(source.XDS), s.Probed)
		if err != nil {
			return nil, sources, err
		}
		reference.Name = s.Name
		reference.KeepServed = true
		reference.OnSilence = progress.HintAtSilence
		sources.Servers = append(sources.Servers, diagnose.Server{Name: s.Name, Reference: reference, Names: s.Names})
	}
	sources.Wait = func() func() { return progress.Countdown(o.Live.Timeout) }
	return set.WithoutHeldServers(), sources, nil
}

// refusedClusters returns the gap that stands for the note about a server's refusal of clusters.
func refusedClusters(set *inputs.Set) []diagnose.Gap {
	if !set.LeavesRefusalToReport() {
		return nil
	}
	return []diagnose.Gap{{What: "clusters, which the server does not supply, so it is unknown whether locality weights count"}}
}

// unreadRoutes returns a gap for each live source that was read without its listeners, because its address has names.
func unreadRoutes(set *inputs.Set) (gaps []diagnose.Gap) {
	for _, name := range set.Names {
		in := set.Live[name]
		if in == nil || in.ReadErr != nil || len(in.Names) == 0 {
			continue
		}
		if in.Fetched != nil && in.Fetched.HasTargets {
			continue
		}

		words := []string{"edsctl", "why", source.WithoutNames(in.Arg, in.Names)}
		if len(in.Names) == 1 {
			words = append(words, "--name", in.Names[0])
		}
		if in.Kind == source.ControlPlane {
			words = append(words, set.Connection.ServerFlags()...)
		}
		gaps = append(gaps, diagnose.Gap{What: "routes and filters, because the address ends in a name", Command: cmdline.Join(words)})
	}
	return gaps
}
