package routes

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// simulateFlows follows a flow of each side. If now is nil, the requests match no route. The errors of the clusters are left
// out unless one stops the traffic, and those of the listener and its routes if both versions are rejected, or if some
// library of gRPC has accepted the old one.
func (c *chainComparison) simulateFlows(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	after = &simulate.Result{Name: was.Name, Verdict: diag.Accept, Unavailable: 1}
	if now != nil {
		stops := func() bool { return isStopped(c.proxies, now, client, c.Errors) }
		if after, err = followFlow(current, now, client, old.Routing.Rejects(was, client), stops); err != nil {
			return nil, nil, err
		}
	}

	acceptListener := now == nil || !after.Accepted() || current.Routing.Rejects(now, client)
	neverStops := func() bool { return false }
	before, err = followFlow(old, was, client, acceptListener, neverStops)
	if err == nil && client == diag.GRPC && isRejected(before) && obstacle.SparesLibrary(before.Cause) {
		before, err = followFlow(old, was, client, true, neverStops)
	}

	reachesEnvoy := now != nil && client == diag.Envoy && after.Accepted()
	if err != nil || !reachesEnvoy {
		return before, after, err
	}

	if f := current.Routing.Obstacle(); c.IsNewObstacle(old.Routing.Obstacle(), f) {
		after = &simulate.Result{Name: after.Name, Unavailable: 1}
		obstacle.SetVerdict(after, coverage.Rejection(f, client))
	}
	return before, after, nil
}

// followFlow simulates a flow. Only a flow that the client rejects is simulated again without the errors of its clusters, because
// finding those in advance would take as long as the simulation.
func followFlow(p *side.Proxy, flow *route.Flow, client diag.Client, acceptListener bool, stops func() bool) (*simulate.Result, error) {
	run := p.Routing.Simulate
	if acceptListener {
		run = p.Routing.SimulateAsAccepted
	}
	outcome, err := run(flow, client, p.Options)
	if err != nil || !isRejected(outcome) || stops() {
		return outcome, err
	}
	return run(flow, client, withoutClusterErrors(*p.Options, client))
}

// isStopped reports whether the new version of a flow leads to a cluster with an error that stops its traffic.
func isStopped(p match.ProxyPair, flow *route.Flow, client diag.Client, table match.ErrorTable) bool {
	return slices.ContainsFunc(flow.Split(client, p.New.Runtime, p.New.Options).Targets, func(t simulate.Target) bool {
		f := clusterError(p.New, t.Cluster, client)
		stopsDespite := func(oldCluster string) bool {
			return table.StopsTraffic(client, f, clusterError(p.Old, oldCluster, client))
		}
		return f != nil && stopsDespite(t.Cluster) &&
			!slices.ContainsFunc(p.Old.Clusters, func(r *eds.Resource) bool { return !stopsDespite(side.ClusterOf(r).GetName()) })
	})
}

// clusterError returns the finding for which a client does not accept a cluster of a proxy or its endpoints, or nil.
func clusterError(p *side.Proxy, name string, client diag.Client) *diag.Finding {
	r := p.Assignment(name)
	if r == nil {
		return nil
	}
	if outcome, err := simulate.FromResource(r, client, p.Options); err == nil && isRejected(outcome) {
		return outcome.Cause
	}
	return nil
}

// reviewRejectedClusters reports requests that begin to reach a cluster whose error was left out. If it is real, they fail.
func (c *chainComparison) reviewRejectedClusters(r *result.Result, was *node) {
	for _, t := range r.Traffic {
		for _, cluster := range t.After.Clusters {
			wasReached := slices.ContainsFunc(t.Before.Clusters, func(old simulate.ClusterShare) bool {
				return old.Name == cluster.Name && old.Share > 0
			})
			if wasReached || cluster.Share == 0 || r.Same() {
				continue
			}
			if f := clusterError(c.proxies.New, cluster.Name, result.ClientOf(&t)); f != nil {
				r.AddReason(rejectedClusterReason(c.proxies, was, cluster.Name, f, &t).CausedBy(r.Edit))
			}
		}
	}
}

// rejectedClusterReason is a review unless served requests move to an empty EDS file that nothing seems to fill.
func rejectedClusterReason(p match.ProxyPair, was *node, cluster string, f *diag.Finding, t *diff.Traffic) result.Reason {
	at := diff.Change{File: f.File, Line: f.Span.Start.Line}
	reason := result.NewReason(result.ReasonRejected, f.File, at, result.TheSubject+" sends requests to "+cluster)
	if !measure.IsAboutEmptyFile(f) {
		reason.Message += ", of which " + result.RejectionText(t.Client, diag.Rejected, result.BothVersions, f.Message)
		return reason.ForReview(result.CheckProxiesAccept)
	}

	reason.Message += ", whose EDS file has no assignment"
	wasServed := !answersWithError(was) && outage.LossOf(t.Before).Total() < 1-result.Negligible
	if !wasServed || !measure.ShouldListHosts(p, cluster) {
		return reason.ForReview("another program fills the file")
	}
	reason.Message += ", so they fail"
	return reason
}

// isRejected reports whether a client has a use for the configuration of a result, but does not accept it.
func isRejected(r *simulate.Result) bool {
	return !r.Accepted() && r.Verdict != diag.NotApplicable
}

// withoutClusterErrors returns options under which a client accepts every cluster.
func withoutClusterErrors(o simulate.Options, client diag.Client) *simulate.Options {
	o.AssumeAccepted = true
	out := o
	standIn := func(name string) *eds.Resource { return standInFor(name, client, &o) }
	out.Clusters = measure.ReplacedClusters{ClusterSet: o.Clusters, Replacement: standIn}
	return &out
}

// standInFor replaces a cluster whose errors leave no shares to compute, such as a port that is not a number, and returns nil for
// any other. Requests are then followed as far as the cluster, as for one whose endpoints come from a management server.
func standInFor(name string, client diag.Client, o *simulate.Options) *eds.Resource {
	r := o.Clusters.Assignment(name)
	if r == nil || r.Cluster == nil {
		return nil
	}
	if outcome, err := simulate.FromResource(r, client, o); err != nil || !isRejected(outcome) {
		return nil
	}
	standIn := eds.AbsentResource(r.File)
	standIn.Name, standIn.Assignment = name, &endpointv3.ClusterLoadAssignment{ClusterName: name}
	standIn.Cluster = &eds.Cluster{File: r.Cluster.File, Message: &clusterv3.Cluster{
		Name: name, ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
	}}
	return standIn
}
