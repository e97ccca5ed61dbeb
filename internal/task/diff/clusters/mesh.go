package clusters

import (
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// explainLostPods words the removal of an assignment whose Service stays. The loss is nil if it had no endpoints.
func (c *Comparer) explainLostPods(r *result.Result, loss *istio.Loss) {
	r.Changes[0] = diff.Change{Kind: diff.Cluster, Field: "endpoints", Text: "no endpoints are left in the input", Effect: diff.Computed}
	if loss != nil && !c.Caller.IsIdle(r.Name) {
		r.AddReason(match.LossReason(r, result.ReasonFailures, loss).CausedBy(result.NewEdit(result.EditHosts, nil, loss.Service)))
	}
}

// isUnusedInMesh reports whether no caller sends requests to a cluster, and the clients accept it. It then has no traffic to judge.
func (c *Comparer) isUnusedInMesh(r *result.Result, u *update) (bool, error) {
	if !c.Caller.IsIdle(r.Name) {
		return false, nil
	}

	trial := &result.Result{Result: new(*r.Result)}
	err := setTraffic(trial, u, u.Clients())
	return !trial.IsRejected(), err
}
