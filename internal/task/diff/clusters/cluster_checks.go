package clusters

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterPair has the two versions of a cluster, as either step finds them.
type clusterPair struct {
	diff.Pair
	oldProxy, newProxy *deployment.Deployment // either may be nil
	hasAssignments     bool                   // they are compared too
}

// checkCluster judges the changed settings of a cluster. CompareAssignments and CompareClusters both call it, so a new check goes here.
func (c *Comparer) checkCluster(r *result.Result, p clusterPair) {
	checkAffinity(r, p.Pair, p.oldProxy, p.newProxy)
	if !p.hasAssignments { // their comparison would show a loss of hosts
		c.checkServiceName(r, p.Pair)
		c.checkHostSource(r, p.Pair)
	}
}

// checkServiceName fails the gate if a cluster asks for another assignment than before, while the input still has the old
// assignment and lacks the new one.
func (c *Comparer) checkServiceName(r *result.Result, p diff.Pair) {
	wanted := func(r *eds.Resource) string {
		return envoyapi.EDSName(side.ClusterOf(r))
	}
	has := func(name string) bool {
		return slices.ContainsFunc(c.New.Assignments, func(a workspace.Assignment) bool {
			return a.Kind() == eds.KindAssignment && a.Name == name && !a.Source.InLoadAssignment()
		})
	}

	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.NewPath == "eds_cluster_config.service_name" })
	if i < 0 || side.LacksEDS(p.Old) || side.LacksEDS(p.New) {
		return
	}

	was, now := wanted(p.Old), wanted(p.New)
	hadAssignment := p.Old.Kind() == eds.KindAssignment && has(was)
	if !hadAssignment || has(now) {
		return
	}

	c.Claim(match.RefOfHosts(p.Old))
	r.Changes[i].Effect = diff.Computed
	r.Fail(result.ReasonFailures, r.Changes[i], "%s loses its endpoints, because the input has an assignment named %q and none named %q",
		result.TheSubject, was, now)
}

// checkAffinity reports a change to a cluster after which requests with one key no longer reach one host. The deployments
// may be nil.
func checkAffinity(r *result.Result, p diff.Pair, before, after *deployment.Deployment) {
	was, now := side.ClusterOf(p.Old), side.ClusterOf(p.New)
	if was == nil || now == nil {
		return
	}

	r.Unhashed = before.NeverHashed(was) && after.NeverHashed(now)
	keyRemoved := measure.HashesItself(was) && !measure.HashesItself(now) && !after.Usage(now.GetName()).Hashed
	hadAffinity := measure.UsesHashes(was) && !before.NeverHashed(was)
	keepsAffinity := measure.UsesHashes(now) && !keyRemoved
	if !hadAffinity || keepsAffinity {
		return
	}

	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool {
		return slices.Contains([]string{"lb_policy", "load_balancing_policy", "typed_extension_protocol_options"}, c.Field)
	})
	if i < 0 {
		return
	}

	reason := measure.AffinityReason(r, &r.Changes[i], after, now.GetName())
	if !measure.HashesItself(was) && !before.Usage(was.GetName()).Hashed {
		reason.Message = result.TheSubject + " no longer keeps a session on one host, " +
			"and the input does not show whether its routes have a hash_policy"
		reason = reason.ForReview("no client depends on session affinity")
	}
	r.AddReason(reason)
}
