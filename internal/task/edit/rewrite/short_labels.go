package rewrite

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ShortLabels returns the envoy.lb keys that some assignments of the file use, or their clusters.
func (f *File) ShortLabels(assignments []*eds.Resource) (labels hostfield.ShortLabels) {
	clusterKeys := map[string][]string{}
	for _, user := range f.assignments(f.File.File) {
		clusterKeys[user.Name] = append(clusterKeys[user.Name], subsetKeysOf(user.Cluster)...)
	}

	for _, r := range assignments {
		keys := subsetKeysOfHosts(r)
		for _, key := range clusterKeys[r.Name] {
			keys[key] = true
		}
		labels = append(labels, keys)
	}
	return labels
}

func subsetKeysOfHosts(assignment *eds.Resource) map[string]bool {
	keys := map[string]bool{}
	for _, g := range assignment.Assignment.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			for key := range e.GetMetadata().GetFilterMetadata()[subsetNamespace].GetFields() {
				keys[key] = true
			}
		}
	}
	return keys
}

// subsetKeysOf returns the keys in the subset settings of a cluster, which may be nil.
func subsetKeysOf(c *eds.Cluster) (keys []string) {
	if c == nil {
		return nil
	}

	for p := new(policy.ForEnvoy(c.Message, envoyapi.NewestEnvoy)); p != nil; p = p.Child {
		if p.Subset == nil {
			continue
		}
		for key := range p.Subset.DefaultSubset {
			keys = append(keys, key)
		}
		for _, s := range p.Subset.Selectors {
			keys = append(keys, s.Keys...)
		}
	}
	return keys
}
