package impact

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/eds/policy"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// clusterOf returns the cluster of a resource. Both may be nil.
func clusterOf(r *eds.Resource) *clusterv3.Cluster {
	if r == nil || r.Cluster == nil {
		return nil
	}
	return r.Cluster.Message
}

// usesHashes reports whether a cluster, which may be nil, chooses hosts by the hash of a request.
func usesHashes(c *clusterv3.Cluster) bool {
	if c == nil {
		return false
	}
	config := policy.ForEnvoy(c, eds.NewestEnvoy)
	return config.Has("ring_hash", "maglev")
}

// hashesItself reports whether a cluster has a hash policy, so that its routes need none.
func hashesItself(c *clusterv3.Cluster) bool {
	return len(deployment.BalancerHashPolicy(c))+len(envoyapi.HTTPOptions(c).GetHashPolicy()) > 0
}

// checkAffinity reports a change to a cluster after which requests with one key no longer reach one host. The deployments
// may be nil.
func (r *Result) checkAffinity(p diff.Pair, before, after *deployment.Deployment) {
	was, now := clusterOf(p.Old), clusterOf(p.New)
	if was == nil || now == nil {
		return
	}

	r.unhashed = before.NeverHashed(was) && after.NeverHashed(now)
	keyRemoved := hashesItself(was) && !hashesItself(now) && !after.Usage(now.GetName()).Hashed
	hadAffinity := usesHashes(was) && !before.NeverHashed(was)
	keepsAffinity := usesHashes(now) && !keyRemoved
	if !hadAffinity || keepsAffinity {
		return
	}

	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool {
		return slices.Contains([]string{"lb_policy", "load_balancing_policy", "typed_extension_protocol_options"}, c.Field)
	})
	if i < 0 {
		return
	}

	reason := r.affinityReason(&r.Changes[i], after, now.GetName())
	if !hashesItself(was) && !before.Usage(was.GetName()).Hashed {
		reason.Message = theSubject + " no longer keeps a session on one host, " +
			"and the input does not show whether its routes have a hash_policy"
		reason = reason.asAdvice("no client depends on session affinity")
	}
	r.addReason(reason)
}

// checkRouteAffinity fails the gate if a route stops giving a hash to a cluster that balanced by it.
func (c *chainComparison) checkRouteAffinity(r *Result, was, now node) {
	i := slices.IndexFunc(r.Changes, func(change diff.Change) bool { return change.Field == "hash_policy" })
	if i < 0 || was.Flow == nil || now.Flow == nil {
		return
	}

	before, after := c.proxies.Old, c.proxies.New
	oldTargets := was.Flow.Split(diag.Envoy, before.runtime, before.options).Targets
	hadAffinity := slices.ContainsFunc(oldTargets, func(t simulate.Target) bool {
		return !t.RandomHash && usesHashes(clusterOf(before.Assignment(t.Cluster)))
	})

	for _, t := range now.Flow.Split(diag.Envoy, after.runtime, after.options).Targets {
		if hadAffinity && t.RandomHash && !hashesItself(clusterOf(after.Assignment(t.Cluster))) {
			r.addReason(r.affinityReason(&r.Changes[i], after.Deployment, t.Cluster))
			return
		}
	}
}

// affinityReason is the failure for a change that ends the session affinity of a cluster. Its kind is the changed field.
func (r *Result) affinityReason(change *diff.Change, d *deployment.Deployment, cluster string) Reason {
	reason := r.notComputedReason(change).causedBy(newEdit(editAffinity, d, cluster))
	reason.Level = Fail
	reason.Message = theSubject + " loses session affinity"
	reason.Check = ""
	if change.Effect == diff.Computed { // --accept not-computed must not approve it
		reason.Change = nil
		reason.Message += ", because its " + change.Field + " changes"
	}
	return reason
}
