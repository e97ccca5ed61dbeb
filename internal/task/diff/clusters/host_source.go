package clusters

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkHostSource fails the gate if a cluster that may get requests is left with no source of hosts. The comparison of
// assignments does not show that if the old EDS file remains, or if the hosts came from a server.
func (c *Comparer) checkHostSource(r *result.Result, p diff.Pair) {
	usedUnseenEDS := p.Old.Kind() == eds.KindCluster && !side.LacksEDS(p.Old)
	hadHosts := usedUnseenEDS || len(hostload.HostsOf(p.Old)) > 0
	if !hadHosts || !lacksHostSource(p.New) {
		return
	}

	successor := c.ProxiesOf(p.Old).New
	if !successor.MayUse(r.Name) {
		return
	}

	change := diff.Change{Kind: diff.Cluster, Field: "hosts", Text: "no source of hosts remains", Effect: diff.Computed}
	change = c.Located(change, side.ClusterPlace(p.Old), side.ClusterPlace(p.New))
	r.Changes = append(r.Changes, change)
	message := result.TheSubject + " loses its hosts, because it has neither the type EDS nor a load_assignment"
	r.AddReason(result.NewReason(result.ReasonFailures, r.Name, change, message).CausedBy(successor.RemovalOf(r.Name)))
}

// movesToServer reports whether an old assignment only seems removed: its EDS file remains, and its cluster now asks a server.
func (c *Comparer) movesToServer(old *eds.Resource) bool {
	successor := c.ProxiesOf(old).New
	isFromFile := envoyapi.SourceFile(edsConfigOf(old)) != ""
	if successor == nil || !isFromFile {
		return false
	}
	if c.Checkout == nil || c.Checkout.Touches(old.File) {
		return false
	}

	config := edsConfigOf(successor.Assignment(side.ClusterOf(old).GetName()))
	return config.GetAds() != nil || config.GetApiConfigSource() != nil
}

func edsConfigOf(r *eds.Resource) *corev3.ConfigSource {
	return side.ClusterOf(r).GetEdsClusterConfig().GetEdsConfig()
}

// lacksHostSource reports whether a cluster has a type that takes its hosts from load_assignment, but not that field.
func lacksHostSource(r *eds.Resource) bool {
	listsHosts := slices.Contains([]string{policy.TypeStatic, policy.TypeStrictDNS, policy.TypeLogicalDNS}, policy.ClusterType(side.ClusterOf(r)))
	return listsHosts && r.Kind() == eds.KindCluster && !r.Reported()
}
