package hostload

import (
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Subsets has the metadata of classes of requests, by a name such as "version=v2". The name of those without any is empty.
type Subsets map[string]map[string]any

// Add adds the requests with some metadata.
func (s Subsets) Add(match map[string]any) { s[route.SubsetName(match)] = match }

// SelectedSubsets returns the metadata with which routes send requests to a cluster.
func SelectedSubsets(splits []*simulate.Split, cluster string) Subsets {
	subsets := Subsets{}
	for _, split := range splits {
		for _, t := range split.Targets {
			if t.Cluster == cluster && t.Share > 0 {
				subsets.Add(t.MetadataMatch)
			}
		}
	}
	return subsets
}
