package eds

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
)

// IsAggregate reports whether the resource has an aggregate cluster. r may be nil.
func (r *Resource) IsAggregate() bool {
	return r != nil && r.Cluster != nil && policy.ClusterType(r.Cluster.Message) == policy.TypeAggregate
}

// HasSubsets reports whether Envoy balances the resource's cluster by subsets. Envoy uses only the first policy of a
// list that it knows, and that policy may contain others. r may be nil.
func (r *Resource) HasSubsets() bool {
	if r == nil || r.Cluster == nil {
		return false
	}
	config := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
	return config.Has("subset")
}
