package deployment

import (
	healthv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/health_check/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// MinHealthyPercentages returns how much of a cluster must be usable for each health check filter that depends on it, in all
// proxies that use its hosts.
func (d *Deployment) MinHealthyPercentages(cluster string) (minimums []int) {
	for _, user := range d.UsersOf(cluster) {
		user.routing.indexMinimums.Do(func() { user.routing.minimums = minimumsByCluster(user.Chains()) })
		minimums = append(minimums, user.routing.minimums[cluster]...)
	}
	return minimums
}

func minimumsByCluster(chains []*Chain) map[string][]int {
	minimums := map[string][]int{}
	for _, c := range chains {
		for _, filter := range c.HTTP.GetHttpFilters() {
			check, _ := envoyapi.Settings(filter.GetTypedConfig()).(*healthv3.HealthCheck)
			if filter.GetDisabled() || check.GetPassThroughMode().GetValue() { // the upstream answers instead
				continue
			}
			for cluster, percent := range check.GetClusterMinHealthyPercentages() {
				minimums[cluster] = append(minimums[cluster], int(percent.GetValue())) // Envoy truncates it too
			}
		}
	}
	return minimums
}
