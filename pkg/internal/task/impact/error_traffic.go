package impact

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// isNewlyBlocked reports whether an obstacle keeps Envoy from loading the new version of a resource, and none stopped the old
// version. If both have one, the resource is simulated without it, and the report names it.
func (c *comparison) isNewlyBlocked(was, now *diag.Finding) bool {
	switch {
	case now == nil || !slices.Contains(c.clients(), diag.Envoy):
	case was == nil:
		return true
	case c.errors.find(diag.Envoy, now, was).label == oldError:
		setAside(&c.report, diag.Envoy, now)
	default:
		c.report.Notes.Add(obstacle.Note(now))
	}
	return false
}

// simulateUpdate adds the traffic of an assignment and what follows from it. If the assignment was rejected before and still
// is, the change needs review. The report then shows the real verdicts, and the gate judges the traffic without the error.
func (c *comparison) simulateUpdate(r *Result, u *update) error {
	if f := u.now.Obstacle(); f != nil && c.isNewlyBlocked(u.was.Obstacle(), f) {
		u.after.Judge = u.now.Validator().Whole
	}
	if err := setTraffic(r, u, c.clients()); err != nil {
		return err
	}
	still := stillRejected(r.Traffic, c.errors)
	if still == nil {
		return c.judgeUpdate(r, u)
	}
	r.addReason(r.rejectionReasons(still, r.firstComputedChange())[0])
	shown := r.Traffic
	u.before.AssumeAccepted, u.after.AssumeAccepted = true, true
	if err := setTraffic(r, u, c.clients()); err != nil {
		return err
	}
	err := c.judgeUpdate(r, u)
	r.asAccepted, r.Traffic = r.settledTraffic(), shown
	return err
}

// stillRejected returns the traffic of the first client that rejects both versions. It returns nil if there is none, or if any
// client newly refuses the assignment.
func stillRejected(traffic []diff.Traffic, table errorTable) (first *diff.Traffic) {
	for i, t := range traffic {
		if accepted(&t) {
			continue
		}
		rejectsBoth := t.OldVerdict == string(diag.Rejected) && t.NewVerdict == t.OldVerdict
		if !rejectsBoth || table.find(clientOf(&t), t.NewCause, t.OldCause).stopsTraffic() {
			return nil
		}
		first = cmp.Or(first, &traffic[i])
	}
	return first
}

func clientOf(t *diff.Traffic) diag.Client {
	if t.Client == diag.GRPC.String() {
		return diag.GRPC
	}
	return diag.Envoy
}

// simulateFlows follows a flow of each side. If now is nil, the requests match no route. The clusters are taken to be sound
// unless one has a new error, and so are the listener and its routes if both versions are refused.
func (c *chainComparison) simulateFlows(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	after = &simulate.Result{Name: was.Name, Verdict: string(diag.Accept), Unavailable: 1}
	if now != nil {
		hasNewError := func() bool { return reachesNewError(c.proxies, was, now, client, c.errors) }
		if after, err = current.follow(now, client, old.routing.Rejects(was, client), hasNewError); err != nil {
			return nil, nil, err
		}
	}
	isRefused := now == nil || !after.Accepted() || current.routing.Rejects(now, client)
	before, err = old.follow(was, client, isRefused, func() bool { return false })
	if err != nil || now == nil || client != diag.Envoy || !after.Accepted() {
		return before, after, err
	}
	if f := current.routing.Obstacle(); c.isNewlyBlocked(old.routing.Obstacle(), f) {
		after = &simulate.Result{Name: after.Name, Unavailable: 1}
		obstacle.SetVerdict(after, coverage.Rejection(f, client))
	}
	return before, after, nil
}

// follow simulates a flow. Only a flow that the client refuses is simulated again with sound clusters, because finding the
// unsound ones in advance would take as long as the simulation.
func (p *proxy) follow(flow *route.Flow, client diag.Client, acceptListener bool, hasNewError func() bool) (*simulate.Result, error) {
	run := p.routing.Simulate
	if acceptListener {
		run = p.routing.SimulateAsAccepted
	}
	result, err := run(flow, client, p.options)
	if err != nil || !obstacle.IsRefused(result) || hasNewError() {
		return result, err
	}
	return run(flow, client, obstacle.AsIfSound(p.options, client))
}

// reachesNewError reports whether the new version of a flow leads to a cluster with an error that stops its traffic.
func reachesNewError(p proxyPair, was, now *route.Flow, client diag.Client, table errorTable) bool {
	targets := now.Split(client, p.New.runtime, p.New.options).Targets
	var earlier []*diag.Finding
	for _, t := range slices.Concat(targets, was.Split(client, p.Old.runtime, p.Old.options).Targets) {
		earlier = append(earlier, p.Old.clusterError(t.Cluster, client))
	}
	return slices.ContainsFunc(targets, func(t simulate.Target) bool {
		return table.find(client, p.New.clusterError(t.Cluster, client), earlier...).stopsTraffic()
	})
}

// clusterError returns the finding for which a client does not accept a cluster of the proxy or its endpoints, or nil.
func (p *proxy) clusterError(name string, client diag.Client) *diag.Finding {
	r := p.Assignment(name)
	if r == nil {
		return nil
	}
	if result, err := simulate.FromResource(r, client, p.options); err == nil && obstacle.IsRefused(result) {
		return result.Cause
	}
	return nil
}

// reviewUnsoundClusters asks for a review of requests that begin to reach a cluster with an old error. If the error is real,
// they fail, but nothing shows that it is.
func (c *chainComparison) reviewUnsoundClusters(r *Result) {
	for _, t := range r.Traffic {
		for _, cluster := range t.After.Clusters {
			wasReached := slices.ContainsFunc(t.Before.Clusters, func(old simulate.ClusterShare) bool { return old.Name == cluster.Name && old.Share > 0 })
			if wasReached || cluster.Share == 0 || r.Same() {
				continue
			}
			if f := c.proxies.New.clusterError(cluster.Name, clientOf(&t)); f != nil {
				message := fmt.Sprintf("%s sends requests to %s, of which %s", theSubject, cluster.Name, rejection(t.Client, string(diag.Rejected), bothVersions, f.Message))
				at := diff.Change{File: f.File, Line: f.Span.Start.Line}
				r.addReason(newReason(reasonRejected, f.File, at, message).forReview(checkLoads).causedBy(r.edit))
			}
		}
	}
}
