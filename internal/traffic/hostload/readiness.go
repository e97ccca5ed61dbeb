package hostload

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// reviewReadiness finds out whether the cluster falls below a minimum of the proxy's own health check.
func reviewReadiness(p diff.Pair, changes []diff.Change, o *simulate.Options) []Doubt {
	d, _ := o.Clusters.(*deployment.Deployment)
	if d == nil || p.New.Cluster == nil || len(changes) == 0 {
		return nil
	}

	for _, minimum := range d.MinHealthyPercentages(p.New.Cluster.Message.GetName()) {
		if usablePercent(p.Old) >= minimum && usablePercent(p.New) < minimum {
			leaves := func(c diff.Change) bool { return c.Kind == diff.Health || c.Kind == diff.Removed }
			at := changes[max(0, slices.IndexFunc(changes, leaves))]
			return []Doubt{{Kind: NotReady, Change: at, minimum: minimum}}
		}
	}
	return nil
}

// usablePercent counts hosts as the health check filter does: degraded ones are usable, and draining ones stay in the total.
func usablePercent(r *eds.Resource) int {
	byAddress := grouping.By(HostsOf(r), Host.Address)
	usable := 0
	for _, same := range byAddress {
		if !outage.IsDown(same[0].GetHealthStatus().String()) {
			usable++
		}
	}
	return 100 * usable / max(1, len(byAddress))
}
