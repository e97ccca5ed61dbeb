package why

import (
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/pkg/diag"
)

const defaultWindow = 2 * time.Second

func (o *whyOptions) bindObserve(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&o.window, "observe", defaultWindow, "count a running Envoy's requests for this long; 0 judges its totals")
	flagset.LimitFlag(cmd.Flags(), "observe", "a duration like 10s", func() bool { return o.window >= 0 })
}

// observe reads the counters of the Envoys that have answered. Only a window that the user has not chosen may be extended.
func (o *whyOptions) observe(
	cmd *cobra.Command, env *console.Process, set *inputs.Set, config workspace.Config, q *diagnose.Question,
) map[string]*diagnose.Observation {
	envoys := map[string]*source.Client{}
	for name, in := range set.Live {
		if in.ReadErr == nil && in.Client != nil && in.Client.Kind == diag.Envoy {
			envoys[name] = in.Client
		}
	}

	observer := diagnose.Observer{Window: o.window, Extend: !cmd.Flags().Changed("observe"), Timeout: o.Live.Timeout}
	isNarrowQuestion := q.Request != nil || q.Endpoints != nil
	if isNarrowQuestion && observer.Extend && len(envoys) > 0 {
		observer.Narrowed = true
		observer.Routed = diagnose.RoutedClusters(cmd.Context(), config, slices.Sorted(maps.Keys(envoys)), q)
	}

	if progress := console.NewProgress(env, "counting requests"); progress.Terminal {
		defer progress.ShowElapsed()()
		observer.Progress = progress.Set
	}
	return observer.Observe(cmd.Context(), envoys)
}
