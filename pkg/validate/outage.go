package validate

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/lint"
)

// outages keeps coverage.Subject.Outage for each client.
type outages [len(diag.Clients)]string

func (o *outages) consider(c *lint.Context, r *ruled) {
	if !concernsAllHosts(c, r) || mayBeSpare(c) {
		return
	}
	for _, client := range diag.Clients {
		if r.outcomes[client].Effect == diag.Drop {
			o[client] = r.Rule
		}
	}
}

// concernsAllHosts reports whether a client that loses requests to a problem is left without any host.
func concernsAllHosts(c *lint.Context, r *ruled) bool {
	switch r.Rule {
	case "no-usable-endpoint":
		isAboutSubset := r.GRPC.Effect != nil // gRPC has no subsets
		return !isAboutSubset
	case "panic-ignores-health": // with fail_traffic_on_panic
		isUp := func(h hostload.Host) bool { return !hostload.IsDown(h.GetHealthStatus().String()) }
		return !slices.ContainsFunc(hostload.HostsOf(c.Resource), isUp)
	}
	return false
}

// mayBeSpare reports whether an assignment may well fail no request without hosts: it is empty or drained, no route gives it
// requests, or other members of an aggregate cluster can stand in for it.
func mayBeSpare(c *lint.Context) bool {
	isMeantToServe := func(h hostload.Host) bool { return h.GetHealthStatus() != corev3.HealthStatus_DRAINING }
	if !slices.ContainsFunc(hostload.HostsOf(c.Resource), isMeantToServe) {
		return true
	}

	cluster := c.Resource.ClusterName()
	return c.Deployment.MayBeIdle(cluster) || c.Deployment.IsAggregateMember(cluster)
}
