package lint

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// removedHostKept reports endpoints that leave the assignment but not the cluster: with active health checks and without
// ignore_health_on_host_removal Envoy keeps a host that passes its checks (upstream_impl.cc, pending_dynamic_removal). One
// that was UNHEALTHY or TIMEOUT, or is not checked, goes at once.
func removedHostKept(u *Update, report func(diag.Problem)) {
	if u.Now.Cluster == nil {
		return
	}
	for i := range u.was {
		was := &u.was[i]
		if _, stays := u.after[was.address]; stays || !hostload.KeepsRemoved(u.Now.Cluster.Message, was.LbEndpoint) {
			continue
		}
		does := "keeps its traffic"
		hint := "mark it UNHEALTHY in an earlier update, or set ignore_health_on_host_removal in the cluster"
		if isDraining(was.GetHealthStatus()) {
			does = "stays, excluded as DRAINING," // so that it gets requests in panic only
			hint = ""
		}
		report(diag.Problem{
			Rule: "removed-host-kept", Path: was.path,
			Message: fmt.Sprintf("endpoint %s is removed, but %s while its health checks pass (ignore_health_on_host_removal is not set)", was.address, does),
			Hint:    hint,
		})
	}
}
