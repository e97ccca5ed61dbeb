package diagnose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Description is what the input shows of one cluster of a running Envoy.
type Description struct {
	Name     string
	Proxy    string
	Settings *Settings // nil without a config dump
	Counters []Counter
	Hosts    []HostState

	// These say which figures of the hosts are known.
	HasWeights, HasShares, HasCounts bool
}

// Counter is a statistic of a cluster that is not zero.
type Counter struct {
	Name  string
	Total int64
	Rise  int64 // while the proxy was observed
}

// HostState is a host with its predicted share, and its totals since it was added.
type HostState struct {
	*simulate.Endpoint
	Flags            *adminv3.HostHealthStatus // nil without /clusters
	Requests, Errors int64
	LocalityWeight   uint32 // 0 if there is none, or the input does not show it
}

// heldCluster is a cluster of one proxy.
type heldCluster struct {
	proxy *proxy
	name  string
}

func (h heldCluster) isBuiltIn() bool {
	if r := h.proxy.resource(h.name); r != nil {
		return deployment.IsBuiltIn(r)
	}
	return controlplane.IsBuiltIn(h.name, nil, nil)
}

func (h heldCluster) isNamed(name string) bool {
	if r := h.proxy.resource(h.name); r != nil {
		return r.HasName(name)
	}
	return h.name == name
}

func (h heldCluster) isConcernedBy(c *Cause) bool {
	appliesToProxy := c.proxy == "" || c.proxy == h.proxy.Name
	return c.kind == admindump.OfCluster && appliesToProxy
}

// examinedClusters returns the clusters of running Envoys that the question leads to.
func (d *diagnosis) examinedClusters() (held []heldCluster) {
	for _, file := range slices.Sorted(maps.Keys(d.proxies)) {
		p := d.proxies[file]
		for _, name := range p.clusterNames(p.period.to) {
			isAskedAbout := !d.narrowed() || d.examined[name]
			if p.client == diag.Envoy && isAskedAbout {
				held = append(held, heldCluster{p, name})
			}
		}
	}
	return held
}

// clusterToDescribe returns the cluster that was named, or else the first that a cause blames, or else the only one.
func (d *diagnosis) clusterToDescribe() (heldCluster, bool) {
	held := d.examinedClusters()
	if d.Name != "" {
		held = slices.DeleteFunc(held, func(h heldCluster) bool { return !d.named[h.name] })
	}

	for _, c := range d.Causes {
		subject := c.Subject
		if p := d.proxies[c.proxy]; p != nil {
			subject = p.clusterAtFault(c)
		}
		if i := slices.IndexFunc(held, func(h heldCluster) bool { return h.isConcernedBy(c) && h.isNamed(subject) }); i >= 0 {
			return held[i], true
		}
	}

	if !d.narrowed() {
		held = slices.DeleteFunc(held, func(h heldCluster) bool { return h.proxy.IsControlPlane(h.name) || h.isBuiltIn() })
	}
	if len(held) == 0 {
		return heldCluster{}, false
	}
	isOnlyOne := grouping.Every(held, func(h heldCluster) bool { return h.name == held[0].name })
	return held[0], d.Name != "" || isOnlyOne
}

// describeCluster returns nil if no cluster stands out, or only its name is known.
func (d *diagnosis) describeCluster() *Description {
	held, ok := d.clusterToDescribe()
	if !ok {
		return nil
	}

	p := held.proxy
	out := &Description{Name: held.name, Proxy: p.Name, Counters: held.counters()}
	r := p.resource(held.name)
	isHeld := func(a workspace.Assignment) bool { return a.File == p.Name && a.ClusterName() == held.name }
	if i := slices.IndexFunc(d.inv.Assignments, isHeld); i >= 0 {
		r = d.inv.Assignments[i].Resource
		out.Hosts = held.hostStates(d.simulateAlone(&d.inv.Assignments[i]))
		out.HasWeights = r.Shows().Has(eds.ShowsPlacement)
		out.HasShares = showsShares(r)
		out.HasCounts = len(p.period.to.hosts[held.name]) > 0
	}
	if r != nil && r.Cluster != nil {
		out.Settings = settingsOf(r, p.members[held.name])
	}

	if out.Settings == nil && len(out.Counters) == 0 && len(out.Hosts) == 0 {
		return nil
	}
	return out
}

// showsShares reports whether the input has all that decides the shares of a cluster's hosts. With subsets, the route does too.
func showsShares(r *eds.Resource) bool {
	if r.Cluster == nil || r.HasSubsets() {
		return false
	}

	needed := eds.ShowsPlacement
	if balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy); balancing.FollowsLocalityWeights() {
		needed |= eds.ShowsPolicy
	}
	return r.Shows().Has(needed)
}

// counters returns those for statuses, timeouts, panic, health checks, ejections and updates.
func (h heldCluster) counters() (out []Counter) {
	names := slices.Concat(
		admindump.StatusCounters(),
		timedOut.stats, connectTimedOut.stats, []string{durationReached},
		[]string{chosenInPanic, checksBegun, checksPassed, checksFailed, checksUnheard},
		ejectionsByRule, []string{ejectionsRefused},
		[]string{failedUpdates, rejectedUpdates, fetchTimeouts, cachedAssignments, expiredAssignments},
	)

	ofTraffic, ofUpdates := h.proxy.clusterCounts(h.name), h.proxy.ClusterStats(h.name)
	for _, name := range names {
		c := Counter{Name: strings.TrimPrefix(name, "outlier_detection."), Total: cmp.Or(ofTraffic.now(name), valueOf(ofUpdates[name]))}
		if h.proxy.period.kind == window {
			c.Rise = ofTraffic.of(name)
		}
		if c.Total > 0 {
			out = append(out, c)
		}
	}
	return out
}

// hostStates joins the simulated hosts with their latest counters.
func (h heldCluster) hostStates(simulated *part) (out []HostState) {
	copies := map[string][]hostCounts{}
	for _, counted := range h.proxy.period.hostsOf(h.name) {
		copies[counted.address] = append(copies[counted.address], counted)
	}

	for _, host := range simulated.hosts {
		state := HostState{Endpoint: host.Endpoint, Flags: host.status.GetHealthStatus()}
		if _, locality := simulated.placeOf(host); locality != nil {
			state.LocalityWeight = locality.Weight
		}
		if same := copies[host.Address]; len(same) > 0 {
			state.Requests = same[0].now(hostRequests)
			state.Errors = max(same[0].now(hostErrorCount), same[0].now(hostRefusals)) // a TCP proxy counts only the latter
			copies[host.Address] = same[1:]
		}
		out = append(out, state)
	}
	return out
}
