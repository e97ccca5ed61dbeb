package hostload

import (
	"cmp"
	"net/netip"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/eds"
)

// HostnameVersion is the first minor version of Envoy that applies a new hostname, which it does by making a new host.
const HostnameVersion = 39

// Cause is why Envoy has a host that the assignment does not describe.
type Cause int

// The causes of a leftover.
const (
	// Removed means that the assignment no longer lists the address.
	Removed Cause = iota
	// Replaced means that Envoy makes a new host for the address, and treats the old one as removed.
	Replaced
	// Promoted means that Envoy makes the new host at a lower priority number. It then loses track of the address, so the
	// next update makes another host, and treats this one as removed.
	Promoted
)

// Leftover is a host that a running Envoy keeps while it passes its health checks, and that later updates do not reach.
type Leftover struct {
	Address string
	Cause   Cause
	Field   string // whose change makes Envoy replace the host; empty if it was removed

	was placedHost
}

// placedHost is an endpoint with its group.
type placedHost struct {
	*endpointv3.LbEndpoint
	address string
	group   *endpointv3.LocalityLbEndpoints
}

// Leftovers returns the hosts that an update of an EDS cluster leaves in service, in the order of the old version.
// envoyVersion is as in simulate.Options.
func Leftovers(cluster *clusterv3.Cluster, before, after *eds.Resource, envoyVersion int) (all []Leftover) {
	if len(cluster.GetHealthChecks()) == 0 || cluster.GetIgnoreHealthOnHostRemoval() {
		return nil
	}

	rules := replacementRules{
		cluster:          cluster,
		comparesHostname: cmp.Or(envoyVersion, envoyapi.NewestEnvoy) >= HostnameVersion,
		comparesChecks:   !before.Reported() && !after.Reported(),
	}
	oldHosts, _ := placedHosts(before)
	newHosts, positions := placedHosts(after)
	for _, was := range oldHosts {
		if i, stays := positions[was.address]; stays {
			if leftover, ok := rules.leftoverOf(was, newHosts[i]); ok {
				all = append(all, leftover)
			}
		} else if KeepsRemoved(cluster, was.LbEndpoint) && was.GetHealthStatus() != corev3.HealthStatus_DRAINING {
			all = append(all, Leftover{Address: was.address, Cause: Removed, was: was})
		}
	}
	return all
}

// placedHosts returns the first endpoint of each address, which is the one that Envoy uses.
func placedHosts(r *eds.Resource) (hosts []placedHost, positions map[string]int) {
	positions = map[string]int{}
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			address := addressOf(e)
			if _, isCopy := positions[address]; !isCopy {
				positions[address] = len(hosts)
				hosts = append(hosts, placedHost{e, address, group})
			}
		}
	}
	return hosts, positions
}

// replacementRules decide which changes Envoy applies by making a new host.
type replacementRules struct {
	cluster          *clusterv3.Cluster
	comparesHostname bool
	comparesChecks   bool // a proxy reports only a part of health_check_config
}

// leftoverOf judges a host that both versions list. A drained one counts too, because Envoy goes on copying it after the
// drain ends.
func (r replacementRules) leftoverOf(was, now placedHost) (Leftover, bool) {
	field := r.replacingField(was, now)
	if field == "" {
		return Leftover{}, false
	}

	if now.group.GetPriority() < was.group.GetPriority() {
		return Leftover{was.address, Promoted, field, was}, KeepsRemoved(r.cluster, now.LbEndpoint)
	}

	staysInPlace := now.group.GetPriority() == was.group.GetPriority() && sameLocality(was, now)
	isKept := staysInPlace && isChecked(r.cluster, now.LbEndpoint) && KeepsRemoved(r.cluster, was.LbEndpoint)
	return Leftover{was.address, Replaced, field, was}, isKept
}

// replacingField returns a changed field that Envoy cannot update in place, or "".
func (r replacementRules) replacingField(was, now placedHost) string {
	switch {
	case !sameLocality(was, now):
		return "locality"
	case r.comparesHostname && was.GetEndpoint().GetHostname() != now.GetEndpoint().GetHostname():
		return "hostname"
	case r.comparesChecks && checkTargetOf(was.GetEndpoint()) != checkTargetOf(now.GetEndpoint()):
		return "health_check_config"
	}
	return ""
}

func sameLocality(a, b placedHost) bool {
	first, second := a.group.GetLocality(), b.group.GetLocality()
	return first == second || canonical.Locality(first) == canonical.Locality(second)
}

// checkTarget is where a host's health checks go.
type checkTarget struct {
	machine, hostname string
	port              uint32
	isDisabled        bool
}

func checkTargetOf(e *endpointv3.Endpoint) checkTarget {
	config := e.GetHealthCheckConfig()
	address := cmp.Or(config.GetAddress(), e.GetAddress())
	machine := cmp.Or(address.GetSocketAddress().GetAddress(), address.GetPipe().GetPath())
	if ip, err := netip.ParseAddr(machine); err == nil && ip.Is6() { // which has several spellings
		machine = ip.String()
	}

	return checkTarget{
		machine:    machine,
		hostname:   config.GetHostname(),
		port:       cmp.Or(config.GetPortValue(), address.GetSocketAddress().GetPortValue()),
		isDisabled: config.GetDisableActiveHealthCheck(),
	}
}
