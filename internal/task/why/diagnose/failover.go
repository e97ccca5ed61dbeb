package diagnose

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// explainNoFailover completes the cause about a dead destination if another one beside it works. People expect failover from
// several settings that only divide requests.
func (d *diagnosis) explainNoFailover() {
	failing := slices.DeleteFunc(slices.Clone(d.Causes), func(c *Cause) bool { return c.kind != admindump.OfCluster || c.Effect != Failing })
	if len(failing) == 0 {
		return
	}

	explained := map[[2]string]bool{}
	for _, p := range d.inv.Proxies() {
		proxy, siblings := d.runningProxy(p.File), siblingsIn(p)
		works := func(s sibling) bool {
			fails := func(c *Cause) bool { return c.proxy == proxy && c.Subject == s.cluster }
			return !slices.ContainsFunc(failing, fails) && slices.ContainsFunc(candidatesOf(p.Assignment(s.cluster), nil), candidate.isAlive)
		}

		for _, c := range failing {
			key, r := [2]string{proxy, c.Subject}, p.Assignment(c.Subject)
			if c.proxy != proxy || r == nil || explained[key] {
				continue
			}

			if standby := standbyMember(p, r, c); standby != "" {
				explained[key] = true
				c.Message += fmt.Sprintf("; the aggregate cluster does not fail over to cluster %q while Envoy counts the failing hosts as healthy", standby)
				c.Fix += "; for failover, " + markUnhealthy
				continue
			}

			text := standbyWithin(r, c)
			if i := slices.IndexFunc(siblings[c.Subject], works); i >= 0 && c.isOfWholeCluster() {
				text = siblings[c.Subject][i].String()
			}
			if text != "" {
				explained[key] = true
				c.Message += "; " + text
				c.Fix += c.failoverAdvice()
			}
		}
	}
}

const markUnhealthy = "make health_checks or outlier_detection mark the failing hosts unhealthy"

// failoverAdvice returns the end of a fix. Failover goes by health alone, so a first priority whose failing hosts count as healthy
// would get every request.
func (c *Cause) failoverAdvice() string {
	if c.blamesHealthyHosts() {
		return "; for failover, first " + markUnhealthy + ", and only then use priorities or an aggregate cluster"
	}
	return "; for failover, use priorities or an aggregate cluster"
}

func (c *Cause) blamesHealthyHosts() bool {
	return c.Code == hostFailing && !slices.Contains(c.Because, panicMode)
}

// isOfWholeCluster reports whether a cause fails most requests to its cluster because of its hosts.
func (c *Cause) isOfWholeCluster() bool {
	if m := c.Measured; m != nil && c.Code == hostFailing {
		return sample{m.Failed, m.Total}.mostlyFailed()
	}
	return slices.Contains([]Code{noHosts, noUsableHost, panicMode}, c.Code)
}

// sibling is a cluster that a route names beside another, or that a later route names for the same requests.
type sibling struct {
	cluster    string
	laterRoute bool
}

func (s sibling) String() string {
	if s.laterRoute {
		return fmt.Sprintf("requests do not fail over to the later route to cluster %q, because the first match wins", s.cluster)
	}
	return fmt.Sprintf("weighted_clusters ignores health, so requests do not fail over to cluster %q", s.cluster)
}

// siblingsIn returns the siblings of each cluster.
func siblingsIn(p *routing.Proxy) map[string][]sibling {
	all := map[string][]sibling{}
	add := func(first, second *routev3.Route) {
		for _, cluster := range envoyapi.ClustersOf(first.GetRoute()) {
			for _, other := range envoyapi.ClustersOf(second.GetRoute()) {
				all[cluster] = append(all[cluster], sibling{other, first != second})
			}
		}
	}
	for _, chain := range p.Chains() {
		for _, host := range chain.Config.GetVirtualHosts() {
			routes := host.GetRoutes()
			for _, r := range routes {
				add(r, r)
			}
			for _, s := range route.Shadowed(routes) {
				add(routes[s.By], routes[s.Index])
			}
		}
	}
	return all
}

// candidate is a host, with the settings that divide requests between it and the others of its priority.
type candidate struct {
	address                string
	priority               uint32
	weight, localityWeight uint32
	labels                 *structpb.Struct
	isHealthy, isBlamed    bool
}

func (h candidate) isAlive() bool { return h.isHealthy && !h.isBlamed }

// candidatesOf returns the hosts of a cluster, which may be nil. blamed has the addresses of those whose requests fail.
func candidatesOf(r *eds.Resource, blamed []string) (hosts []candidate) {
	if r == nil {
		return nil
	}
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			address := simulate.EnvoyAddress(e.GetEndpoint().GetAddress())
			hosts = append(hosts, candidate{
				address: address, priority: group.GetPriority(), labels: e.GetMetadata().GetFilterMetadata()["envoy.lb"],
				weight: max(1, e.GetLoadBalancingWeight().GetValue()), localityWeight: max(1, group.GetLoadBalancingWeight().GetValue()),
				isHealthy: e.GetHealthStatus() <= corev3.HealthStatus_HEALTHY, isBlamed: slices.Contains(blamed, address),
			})
		}
	}
	return hosts
}

// standbyMember returns the member of an aggregate cluster that would take over if the failing hosts were unhealthy, or "".
func standbyMember(p *routing.Proxy, r *eds.Resource, c *Cause) string {
	if !r.IsAggregate() || !c.blamesHealthyHosts() || !c.isOfWholeCluster() {
		return ""
	}
	followsFailing := false
	for _, member := range policy.AggregateMembers(r.Cluster.Message) {
		hosts := candidatesOf(p.Assignment(member), c.blamed)
		switch {
		case slices.ContainsFunc(hosts, func(h candidate) bool { return h.isBlamed }):
			followsFailing = true
		case followsFailing && slices.ContainsFunc(hosts, candidate.isAlive):
			return member
		}
	}
	return ""
}

// standbyWithin says that a subset or a weight keeps requests from a host of the same cluster that works, or returns "".
func standbyWithin(r *eds.Resource, c *Cause) string {
	const standbyRatio = 10 // of weights; a smaller one is meant to share the load
	hosts := candidatesOf(r, c.blamed)
	i := slices.IndexFunc(hosts, func(h candidate) bool { return h.address == c.host })
	if i < 0 && (c.Code == panicMode || c.Code == noUsableHost) {
		i = slices.IndexFunc(hosts, func(h candidate) bool { return !h.isHealthy })
	}
	if i < 0 {
		return ""
	}
	dead := hosts[i]
	alive := slices.DeleteFunc(hosts, func(h candidate) bool { return !h.isAlive() || h.priority != dead.priority })
	inSameSubset := func(h candidate) bool { return proto.Equal(h.labels, dead.labels) }
	isStandby := func(h candidate) bool {
		return standbyRatio*uint64(h.weight) <= uint64(dead.weight) || standbyRatio*uint64(h.localityWeight) <= uint64(dead.localityWeight)
	}
	switch {
	case len(alive) == 0:
		return ""
	case r.HasSubsets() && !slices.ContainsFunc(alive, inSameSubset):
		return "requests do not fail over from a subset to the healthy hosts outside it, such as " + alive[0].address
	case dead.isHealthy && grouping.Every(alive, isStandby):
		return "weights only divide requests, so these do not fail over to " + alive[0].address + ", which has a small one"
	}
	return ""
}
