package hostload

import (
	"cmp"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// Subsets has the metadata of classes of requests, by a name such as "version=v2". The name of those without any is empty.
type Subsets map[string]map[string]any

// Add adds the requests with some metadata.
func (s Subsets) Add(match map[string]any) { s[route.SubsetName(match)] = match }

// LabelledSubsets returns the requests without metadata and each subset of a cluster that has one of the hosts, except for the
// subsets of single hosts, which come and go. A label that is a list counts as one value, even under list_as_any.
func LabelledSubsets(cluster *clusterv3.Cluster, hosts []Host, envoyVersion int) Subsets {
	labels := grouping.Distinct(grouping.Map(hosts, Host.GetMetadata)) // hosts share equal metadata

	subsets := Subsets{"": nil}
	balancing := policy.ForEnvoy(cluster, cmp.Or(envoyVersion, envoyapi.NewestEnvoy))
	for config := &balancing; config != nil; config = config.Child {
		if config.Subset == nil {
			continue
		}
		for _, s := range config.Subset.Selectors {
			if s.SingleHostPerSubset {
				continue
			}
			for _, metadata := range labels {
				subsets.Add(subsetOf(metadata, s.Keys))
			}
		}
	}
	return subsets
}

// subsetOf returns an endpoint's values for the keys of a subset selector, or nil if it lacks one.
func subsetOf(metadata *corev3.Metadata, keys []string) map[string]any {
	labels := metadata.GetFilterMetadata()["envoy.lb"].GetFields()
	match := map[string]any{}
	for _, key := range keys {
		if labels[key] == nil {
			return nil
		}
		match[key] = labels[key].AsInterface()
	}
	return match
}
