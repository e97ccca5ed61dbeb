package simulate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
)

// manyRoutes is more than a report shows in detail unless it is asked to.
const manyRoutes = 100

// keepOwnHosts lets each of many routes to a subset leave out the other hosts of its cluster, if nothing will read them. Otherwise
// time and memory grow with the number of routes times the number of hosts.
func (r *simulateRun) keepOwnHosts(plan *scenario.Plan, subjects []scenario.Subject) {
	if !r.AllRoutes || len(subjects) <= manyRoutes || !r.showsOnlyOverview() {
		return
	}

	readsHosts := plan.Compare || plan.Sweep != nil || plan.Failures != "" || len(plan.Assertions) > 0 || r.wantsFleet()
	hasWhatIfs := len(r.edits) > 0 || scenario.HasWhatIfs(r.settings)
	if readsHosts || hasWhatIfs {
		return
	}

	labels := &labelindex.Cache{}
	for i := range subjects {
		subjects[i].Options = new(*subjects[i].Options)
		subjects[i].Options.OnlySubset = labels
	}
}

// showsOnlyOverview reports whether every report gives each of many routes only a row.
func (r *simulateRun) showsOnlyOverview() bool {
	optionsOf := output.RenderOptions(r.cmd, r.env)
	listsHosts := func(t output.Target) bool {
		return !slices.Contains([]string{"table", "markdown"}, t.Format) || optionsOf(t).ShowsEverything()
	}
	asksForDetails := r.explain || r.requests > 0 || len(r.settings.HashKeys) > 0
	return !asksForDetails && !slices.ContainsFunc(r.outputs, listsHosts)
}
