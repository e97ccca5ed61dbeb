package rewrite

import (
	"cmp"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// doubledHosts warns of the hosts that a running Envoy will have twice. It makes a new host if the target of the health checks
// changes, and treats the old one as removed, unless the host also moves or its checks are turned off.
func doubledHosts(v versions) diag.Notes {
	cluster := v.now.Cluster
	if cluster == nil || len(cluster.Message.GetHealthChecks()) == 0 || eds.ClusterType(cluster.Message) != eds.TypeEDS {
		return nil
	}
	type identity struct{ group, address string }
	old := map[identity]*endpointv3.LbEndpoint{}
	for _, g := range v.was.Assignment.GetEndpoints() {
		group := canonical.Group(g)
		for _, e := range g.GetLbEndpoints() {
			old[identity{group, addressOf(e)}] = e
		}
	}
	var doubled []string
	for _, g := range v.now.Assignment.GetEndpoints() {
		group := canonical.Group(g)
		for _, now := range g.GetLbEndpoints() {
			was := old[identity{group, addressOf(now)}]
			isChecked := !now.GetEndpoint().GetHealthCheckConfig().GetDisableActiveHealthCheck()
			if was != nil && isChecked && checkTargetOf(was) != checkTargetOf(now) && hostload.KeepsRemoved(cluster.Message, was) {
				doubled = append(doubled, addressOf(now))
			}
		}
	}
	if len(doubled) == 0 {
		return nil
	}
	return diag.Notes{diag.Notef("old-host-kept", "the health_check_config of %s changes, so a running Envoy keeps the old host beside the new one "+
		"for as long as the old check passes; to avoid that, set ignore_health_on_host_removal in the cluster", phrase.List(doubled, phrase.Few))}
}

// checkTarget is where a host's health checks go.
type checkTarget struct {
	machine, hostname string
	port              uint32
}

func checkTargetOf(e *endpointv3.LbEndpoint) checkTarget {
	config := e.GetEndpoint().GetHealthCheckConfig()
	address := cmp.Or(config.GetAddress(), e.GetEndpoint().GetAddress())
	return checkTarget{
		machine:  cmp.Or(address.GetSocketAddress().GetAddress(), address.GetPipe().GetPath()),
		hostname: config.GetHostname(),
		port:     cmp.Or(config.GetPortValue(), address.GetSocketAddress().GetPortValue()),
	}
}
