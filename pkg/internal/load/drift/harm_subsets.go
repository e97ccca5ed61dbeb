package drift

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// harmsSubset reports whether more requests for some subset of a cluster would fail with the expected endpoints.
func (s *snapshot) harmsSubset(name string) bool {
	c := comparison{s.clusters[name], s.expected[name]}
	if c.actual == nil || !c.actual.isEDS() || !c.actual.resource().HasSubsets() {
		return false
	}

	updated := &cluster{c.actual.clusterConfig, c.updated()}
	for _, match := range s.requestedSubsets(c.actual) {
		before, oldErr := s.predictSubset(c.actual, match)
		after, err := s.predictSubset(updated, match)
		if oldErr == nil && err == nil && hostload.CompareFailures(before, after).Rise() { // impact notes such an error
			return true
		}
	}
	return false
}

// requestedSubsets returns those that the expected routes select. If routes alone do not decide, it adds all that have a host.
func (s *snapshot) requestedSubsets(c *cluster) hostload.Subsets {
	chains := chainsOf(s.routingWith(s.expectedListeners, s.expectedRoutes))
	runtime := (&eds.Bootstrap{StaticLayers: s.runtime}).Runtime()

	subsets := hostload.Subsets{}
	for _, split := range route.NewTable(chains).Splits(runtime, &simulate.Options{}) {
		for _, t := range split.Targets {
			if t.Cluster == c.name && t.Share > 0 {
				subsets.Add(t.MetadataMatch)
			}
		}
	}

	filterMayChoose := func(chain *deployment.Chain) bool { return fieldclass.MayChooseSubset(chain.HTTP) }
	if !s.showsListeners || slices.ContainsFunc(chains, filterMayChoose) {
		maps.Copy(subsets, hostload.LabelledSubsets(c.definition.Message, hostload.HostsOf(c.resource()), s.envoyVersion()))
	}
	return subsets
}
