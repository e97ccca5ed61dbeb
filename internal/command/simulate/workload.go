package simulate

import (
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/fleet"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// resolveCallers is ResolveWorkload with one sidecar for each caller of a fleet.
func (o *simulateOptions) resolveCallers(cmd *cobra.Command) (*istio.Options, error) {
	if len(o.Workloads) > 1 {
		return nil, exit.Usagef("--workload: simulate answers for one caller")
	}
	if len(o.Workloads) > 0 && len(o.callerFiles) > 0 {
		return nil, hint.With(exit.Usagef("--caller-file: cannot be combined with --workload"), "--fleet gives each zone's sidecar its own translation")
	}
	callers := istio.FirstReplica
	if o.wantsFleet() {
		callers = istio.AllReplicas
	}
	mesh, err := o.ResolveWorkload(cmd, callers)
	if err != nil || mesh == nil {
		return nil, err
	}
	for _, c := range o.callers {
		mesh.Localities = append(mesh.Localities, c.Locality)
	}
	return mesh, nil
}

// loadSidecarFleets is loadFleets for --workload. Each zone's sidecar has its own translation.
func (l *subjectLoader) loadSidecarFleets(paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	if err := l.checkOwnPriorities(); err != nil {
		return nil, nil, err
	}
	inv, err := l.inputs.LoadInventory(paths, &l.gaps, l.result)
	if err != nil {
		return nil, nil, err
	}
	if len(inv.Sidecars) == 0 {
		return nil, nil, exit.Usagef("--fleet: the input has no objects for --workload")
	}
	if len(inv.FirstCallers()) > 1 {
		return nil, nil, hint.With(exit.Usagef("--fleet: the renderings are several environments"), "pass the --render commands of one")
	}

	l.all = append(l.all, inv.Assignments...)

	var views []fleet.View
	var replicas []fleet.Caller
	known := fleet.Localities{}
	for _, s := range inv.Sidecars {
		if s.Locality == (simulate.LocalityID{}) && len(inv.Sidecars) == 1 {
			return nil, nil, hint.With(exit.Usagef("--fleet: the zones of the callers are unknown"), "pass --zones REGION/ZONE,... or add the Nodes to the input")
		}
		subjects, _, err := l.subjectsIn(s.Inventory, paths)
		if err != nil {
			return nil, nil, err
		}
		known[s.Locality] = true
		views = append(views, fleet.View{Locality: s.Locality, Subjects: subjects})
		replicas = append(replicas, fleet.Caller{Locality: s.Locality, Weight: float64(s.Replicas)})
	}

	callers, err := l.resolvedCallers(known)
	if err != nil {
		return nil, nil, err
	}
	if len(callers) == 0 {
		callers = replicas
		const text = "every caller is assumed to send the same number of requests"
		l.gaps.AddNotes(diag.Note{Code: "equal-callers", Text: text, Needs: diag.NeedsCallers})
	}

	subjects, err := fleet.FromViews(views, callers)
	if err != nil {
		return nil, nil, exit.Usagef("--fleet: %w", err)
	}
	return subjects, inv.Assignments, nil
}
