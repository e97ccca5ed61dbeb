package lint

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

const keptHostRule = "removed-host-kept"

// removedHostKept reports the hosts that a running Envoy keeps in service, although the update removes or replaces them.
func removedHostKept(u *Update, report func(diag.Problem)) {
	if u.Now.Cluster == nil {
		return
	}

	for _, host := range hostload.Leftovers(u.Now.Cluster.Message, u.Was.Resource, u.Now.Resource, u.Now.EnvoyVersion) {
		if host.Cause == hostload.Removed {
			report(removedHostProblem(host, u.was[u.before[host.Address]].path()))
		} else {
			report(doubledHostProblem(host, u.now[u.after[host.Address]].path()))
		}
	}
}

func removedHostProblem(host hostload.Leftover, path diag.Path) diag.Problem {
	return diag.Problem{
		Rule: keptHostRule, Path: path,
		Message: fmt.Sprintf("endpoint %s is removed, but keeps its traffic while its health checks pass (ignore_health_on_host_removal is not set)", host.Address),
		Hint:    "mark it UNHEALTHY in an earlier update, or set ignore_health_on_host_removal in the cluster",
	}
}

func doubledHostProblem(host hostload.Leftover, path diag.Path) diag.Problem {
	change := fmt.Sprintf("gets another %s, so a running Envoy keeps the old host beside the new one", host.Field)
	if host.Cause == hostload.Promoted {
		change = fmt.Sprintf("gets both another %s and a lower priority number, so a running Envoy keeps a copy of the host at the next update", host.Field)
	}

	return diag.Problem{
		Rule: keptHostRule, Path: path,
		Message: fmt.Sprintf("endpoint %s %s, and that copy ignores a drain while its health checks pass (ignore_health_on_host_removal is not set)", host.Address, change),
		Hint:    "set ignore_health_on_host_removal in the cluster, or restart Envoy after this update",
		Envoy:   diag.Override{Effect: new(diag.Ignore)},
	}
}
