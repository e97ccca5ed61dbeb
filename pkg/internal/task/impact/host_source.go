package impact

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// checkHostSource fails the gate if a cluster that may get requests is left with no source of hosts. The comparison of
// assignments does not show that if the old EDS file remains, or if the hosts came from a server.
func (c *clusterComparer) checkHostSource(r *Result, p diff.Pair) {
	usedUnseenEDS := p.Old.Kind() == eds.KindCluster && !lacksEDS(p.Old)
	hadHosts := usedUnseenEDS || len(hostload.HostsOf(p.Old)) > 0
	if !hadHosts || !lacksHostSource(p.New) {
		return
	}

	successor := c.proxiesOf(p.Old).New
	if !successor.mayUse(r.Name) {
		return
	}

	change := diff.Change{Kind: diff.Cluster, Field: "hosts", Text: "no source of hosts remains", Effect: diff.Computed}
	change = c.located(change, clusterPlace(p.Old), clusterPlace(p.New))
	r.Changes = append(r.Changes, change)
	message := theSubject + " loses its hosts, because it has neither the type EDS nor a load_assignment"
	r.addReason(newReason(reasonFailures, r.Name, change, message).causedBy(successor.removalOf(r.Name)))
}

// movesToServer reports whether an old assignment only seems removed: its EDS file remains, and its cluster now asks a server.
func (c *clusterComparer) movesToServer(old *eds.Resource) bool {
	successor := c.proxiesOf(old).New
	isFromFile := envoyapi.SourceFile(edsConfigOf(old)) != ""
	if successor == nil || !isFromFile {
		return false
	}
	if c.Checkout == nil || !c.comparesAll() || slices.Contains(c.Checkout.Changed, old.File) {
		return false
	}

	config := edsConfigOf(successor.Assignment(clusterOf(old).GetName()))
	return config.GetAds() != nil || config.GetApiConfigSource() != nil
}

func edsConfigOf(r *eds.Resource) *corev3.ConfigSource {
	return clusterOf(r).GetEdsClusterConfig().GetEdsConfig()
}

// lacksHostSource reports whether a cluster has a type that takes its hosts from load_assignment, but not that field.
func lacksHostSource(r *eds.Resource) bool {
	listsHosts := slices.Contains([]string{eds.TypeStatic, eds.TypeStrictDNS, eds.TypeLogicalDNS}, eds.ClusterType(clusterOf(r)))
	return listsHosts && r.Kind() == eds.KindCluster && !r.Reported()
}
