package measure

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// UsesHashes reports whether a cluster, which may be nil, chooses hosts by the hash of a request.
func UsesHashes(c *clusterv3.Cluster) bool {
	if c == nil {
		return false
	}
	config := policy.ForEnvoy(c, envoyapi.NewestEnvoy)
	return config.Has("ring_hash", "maglev")
}

// HashesItself reports whether a cluster has a hash policy, so that its routes need none.
func HashesItself(c *clusterv3.Cluster) bool {
	return len(deployment.BalancerHashPolicy(c))+len(envoyapi.HTTPOptions(c).GetHashPolicy()) > 0
}

// AffinityReason is the failure for a change that ends the session affinity of a cluster. Its kind is the changed field.
func AffinityReason(r *result.Result, change *diff.Change, d *deployment.Deployment, cluster string) result.Reason {
	reason := r.NotComputedReason(change).CausedBy(result.NewEdit(result.EditAffinity, d, cluster))
	reason.Level = result.Fail
	reason.Message = result.TheSubject + " loses session affinity"
	reason.Check = ""
	if change.Effect == diff.Computed { // --accept not-computed must not approve it
		reason.Change = nil
		reason.Message += ", because its " + change.Field + " changes"
	}
	return reason
}
