package match

import (
	"maps"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// views are two forms of a pair. They differ if one side is a proxy and the other its configuration, which cannot hold the
// results of the proxy's own health checks and outlier detection.
type views struct {
	Sent   diff.Pair  // without those results, to find the changes
	Routed diff.Pair  // with them on both sides, to compute the traffic
	Notes  diag.Notes // name the hosts that differ between the two
}

func viewsOf(p diff.Pair) views {
	v := views{Sent: p, Routed: p}
	if p.Old == nil || p.New == nil || p.Old.Reported() == p.New.Reported() {
		return v
	}

	proxy, config := &v.Sent.Old, &v.Routed.New
	if p.New.Reported() {
		proxy, config = &v.Sent.New, &v.Routed.Old
	}
	lendBootstrap(*config, *proxy)
	useStaticCluster(*config, *proxy)
	if r := *config; side.LacksEDS(r) && policy.ClusterType(r.Cluster.Message) != policy.TypeStatic { // it may have names, not addresses
		*proxy = unresolved(*proxy)
		v.Routed = v.Sent
		return v
	}

	*proxy = failover.AsSent(*proxy, *config)
	v.Routed = v.Sent

	hosts := (*proxy).Hosts
	failing := map[string]bool{}
	for _, host := range hosts {
		if healthWith(host, corev3.HealthStatus_HEALTHY) != corev3.HealthStatus_HEALTHY {
			failing[simulate.EnvoyAddress(host.GetAddress())] = true
		}
	}
	if len(failing) == 0 {
		return v
	}

	v.Notes = diag.Notes{diag.Notef("local-health", "%s: the proxy's own checks mark %s as not healthy; that is not a change, and the shares assume that it stays so",
		(*proxy).Name, phrase.List(slices.Sorted(maps.Keys(failing)), phrase.Many))}
	*proxy = withHealth(*proxy, hosts, func(host *adminv3.HostStatus, _ corev3.HealthStatus) corev3.HealthStatus {
		return hoststatus.EDSHealth(host)
	})
	*config = withHealth(*config, hosts, healthWith)
	return v
}

// unresolved returns a proxy's DNS cluster with the names that it was given in place of their addresses.
func unresolved(r *eds.Resource) *eds.Resource {
	if !side.LacksEDS(r) || r.Cluster.Message.GetLoadAssignment() == nil {
		return r
	}
	out := *r
	out.Assignment = r.Cluster.Message.GetLoadAssignment()
	out.Original = out.Assignment
	out.Hosts = nil
	return &out
}

// useStaticCluster gives a served assignment the proxy's static EDS cluster in place of a served one with the same name, which
// Envoy ignores. Envoy Gateway defines its local cluster in both ways.
func useStaticCluster(config, proxy *eds.Resource) {
	hasEDSCluster := func(r *eds.Resource) bool { return r.Cluster != nil && !side.LacksEDS(r) }
	if !hasEDSCluster(config) || !hasEDSCluster(proxy) || proxy.Dumped == nil {
		return
	}

	isServed := config.Origin == eds.OriginCDS && config.Bootstrap == nil
	if isServed && config.Name == proxy.Name && len(proxy.Dumped.Named(config.Cluster.Message.GetName())) > 0 {
		config.Cluster = proxy.Cluster
	}
}

// lendBootstrap gives the proxy's locality, runtime and local cluster to a configuration that does not have its own.
func lendBootstrap(config, proxy *eds.Resource) {
	own, lent := config.Surroundings(), proxy.Dumped
	if lent == nil {
		return
	}
	if own == nil {
		config.Dumped = lent
		return
	}

	hasOwnSettings := own.LocalClusterName != "" || len(own.Runtime()) > 0
	if !hasOwnSettings && proto.Equal(own.NodeLocality, lent.NodeLocality) {
		config.Dumped = lent
	}
}

// healthWith returns the health that a host would be routed by if EDS gave it the status sent.
func healthWith(host *adminv3.HostStatus, sent corev3.HealthStatus) corev3.HealthStatus {
	flags := &adminv3.HostHealthStatus{}
	proto.Merge(flags, host.GetHealthStatus())
	flags.EdsHealthStatus = sent
	return hoststatus.EffectiveHealth(&adminv3.HostStatus{HealthStatus: flags})
}

func withHealth(r *eds.Resource, hosts []*adminv3.HostStatus, health func(*adminv3.HostStatus, corev3.HealthStatus) corev3.HealthStatus) *eds.Resource {
	out := *r
	out.Assignment = proto.CloneOf(r.Assignment)
	copies := hoststatus.CopiesOf(hosts)
	for _, h := range hostload.HostsOf(&out) {
		if status := copies.Take(h.Address()); status != nil {
			h.HealthStatus = health(status, h.GetHealthStatus())
		}
	}
	return &out
}
