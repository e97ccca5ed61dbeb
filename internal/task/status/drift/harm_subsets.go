package drift

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// harmsSubset reports whether more requests for some subset of a cluster would fail with the expected endpoints.
func (s *snapshot) harmsSubset(name string, demand func() subsetDemand) bool {
	c := comparison{s.clusters[name], s.expected[name]}
	if c.actual == nil || !c.actual.isEDS() || !c.actual.resource().HasSubsets() {
		return false
	}

	updated := &cluster{c.actual.clusterConfig, c.updated()}
	for _, match := range demand().subsetsOf(c.actual, s.envoyVersion()) {
		before, oldErr := s.predictSubset(c.actual, match)
		after, err := s.predictSubset(updated, match)
		if oldErr == nil && err == nil && outage.CompareFailures(before, after).Rise() { // impact notes such an error
			return true
		}
	}
	return false
}

// subsetDemand says which subsets the requests of a proxy select.
type subsetDemand struct {
	byCluster map[string]hostload.Subsets
	isPartial bool // routes alone do not decide, so any subset may be selected
}

// expectedDemand reads the expected listeners and routes.
func (s *snapshot) expectedDemand() subsetDemand {
	chains := chainsOf(s.routingWith(s.expectedListeners, s.expectedRoutes))
	runtime := (&eds.Bootstrap{StaticLayers: s.runtime}).Runtime()

	byCluster := map[string]hostload.Subsets{}
	for _, split := range route.NewTable(chains).Splits(runtime, &simulate.Options{}) {
		for _, t := range split.Targets {
			if byCluster[t.Cluster] == nil {
				byCluster[t.Cluster] = hostload.Subsets{}
			}
			if t.Share > 0 {
				byCluster[t.Cluster].Add(t.MetadataMatch)
			}
		}
	}
	return subsetDemand{byCluster, !s.showsListeners || slices.ContainsFunc(chains, route.HasMetadataFilter)}
}

func (d subsetDemand) subsetsOf(c *cluster, envoyVersion int) hostload.Subsets {
	subsets := hostload.Subsets{}
	maps.Copy(subsets, d.byCluster[c.name])
	if d.isPartial {
		maps.Copy(subsets, hostload.LabelledSubsets(c.definition.Message, hostload.HostsOf(c.resource()), envoyVersion))
	}
	return subsets
}
