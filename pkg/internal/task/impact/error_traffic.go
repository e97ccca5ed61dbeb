package impact

import (
	"cmp"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// isNewObstacle reports whether an obstacle keeps Envoy from loading the new version of a resource, and none stopped the old
// version. If both have one, the resource is simulated without it, and the report names it.
func (c *comparison) isNewObstacle(was, now *diag.Finding) bool {
	switch {
	case now == nil:
	case was == nil:
		return true
	case obstacle.SameRuleAndField(was, now) && c.errors.labelOf(diag.Envoy, now) <= oldError:
		setAside(&c.report, diag.Envoy, now)
	default:
		c.report.Notes.Add(obstacle.Note(now))
	}
	return false
}

// simulateUpdate adds the traffic of an assignment and what follows from it. If the assignment was rejected before and still
// is, the change needs review. The report then shows the real verdicts, and the gate judges the traffic without the error,
// which takes a second simulation.
func (c *clusterComparer) simulateUpdate(r *Result, u *update) error {
	isUnparsed := u.New != nil && (u.New.Unreadable || u.New.Cluster != nil && u.New.Cluster.Unreadable)
	if isUnparsed && c.comparesAll() && !includesEnvoy(u.clients()) { // gRPC has no shares, and the file's error is reported
		r.markNotComputed()
		return nil
	}

	if f := u.newObstacle(); f != nil && includesEnvoy(u.clients()) && c.isNewObstacle(u.was.Obstacle(), f) {
		u.after.Judge = u.now.Validator().Whole
	}
	if err := setTraffic(r, u, u.clients()); err != nil {
		return err
	}
	still := stillRejected(r.Traffic, c.errors)
	if still == nil {
		return c.judgeUpdate(r, u)
	}
	if f := still.NewCause; f != nil && c.now.Unnamed[f.File] {
		return c.simulateDespiteCluster(r, u, f)
	}

	r.addReason(r.rejectionReasons(still, r.firstComputedChange())[0])
	shown := r.Traffic
	u.before.AssumeAccepted, u.after.AssumeAccepted = true, true
	if err := setTraffic(r, u, u.clients()); err != nil {
		return err
	}
	err := c.judgeUpdate(r, u)
	r.asAccepted, r.Traffic = r.settledTraffic(), shown
	return err
}

// stillRejected returns the traffic of the first client that rejects both versions. It returns nil if there is none, or if any
// client newly rejects the assignment or meets an error that stops its traffic.
func stillRejected(traffic []diff.Traffic, table errorTable) (first *diff.Traffic) {
	for i, t := range traffic {
		if accepted(&t) {
			continue
		}
		rejectsBoth := t.OldVerdict == string(diag.Rejected) && t.NewVerdict == t.OldVerdict
		if !rejectsBoth || table.stopsTraffic(clientOf(&t), t.NewCause, t.OldCause) {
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

// simulateFlows follows a flow of each side. If now is nil, the requests match no route. The errors of the clusters are left
// out unless one stops the traffic, and those of the listener and its routes if both versions are rejected.
func (c *chainComparison) simulateFlows(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	after = &simulate.Result{Name: was.Name, Verdict: string(diag.Accept), Unavailable: 1}
	if now != nil {
		stops := func() bool { return isStopped(c.proxies, now, client, c.errors) }
		if after, err = current.follow(now, client, old.routing.Rejects(was, client), stops); err != nil {
			return nil, nil, err
		}
	}

	acceptListener := now == nil || !after.Accepted() || current.routing.Rejects(now, client)
	before, err = old.follow(was, client, acceptListener, func() bool { return false })
	reachesEnvoy := now != nil && client == diag.Envoy && after.Accepted()
	if err != nil || !reachesEnvoy {
		return before, after, err
	}

	if f := current.routing.Obstacle(); c.isNewObstacle(old.routing.Obstacle(), f) {
		after = &simulate.Result{Name: after.Name, Unavailable: 1}
		obstacle.SetVerdict(after, coverage.Rejection(f, client))
	}
	return before, after, nil
}

// follow simulates a flow. Only a flow that the client rejects is simulated again without the errors of its clusters, because
// finding those in advance would take as long as the simulation.
func (p *proxy) follow(flow *route.Flow, client diag.Client, acceptListener bool, stops func() bool) (*simulate.Result, error) {
	run := p.routing.Simulate
	if acceptListener {
		run = p.routing.SimulateAsAccepted
	}
	result, err := run(flow, client, p.options)
	if err != nil || !isRejected(result) || stops() {
		return result, err
	}
	return run(flow, client, withoutClusterErrors(*p.options, client))
}

// isStopped reports whether the new version of a flow leads to a cluster with an error that stops its traffic.
func isStopped(p proxyPair, flow *route.Flow, client diag.Client, table errorTable) bool {
	return slices.ContainsFunc(flow.Split(client, p.New.runtime, p.New.options).Targets, func(t simulate.Target) bool {
		f := p.New.clusterError(t.Cluster, client)
		stopsDespite := func(oldCluster string) bool {
			return table.stopsTraffic(client, f, p.Old.clusterError(oldCluster, client))
		}
		return f != nil && stopsDespite(t.Cluster) &&
			!slices.ContainsFunc(p.Old.clusters, func(r *eds.Resource) bool { return !stopsDespite(clusterOf(r).GetName()) })
	})
}

// clusterError returns the finding for which a client does not accept a cluster of the proxy or its endpoints, or nil.
func (p *proxy) clusterError(name string, client diag.Client) *diag.Finding {
	r := p.Assignment(name)
	if r == nil {
		return nil
	}
	if result, err := simulate.FromResource(r, client, p.options); err == nil && isRejected(result) {
		return result.Cause
	}
	return nil
}

// reviewRejectedClusters reports requests that begin to reach a cluster whose error was left out. If it is real, they fail.
func (c *chainComparison) reviewRejectedClusters(r *Result, was *node) {
	for _, t := range r.Traffic {
		for _, cluster := range t.After.Clusters {
			wasReached := slices.ContainsFunc(t.Before.Clusters, func(old simulate.ClusterShare) bool { return old.Name == cluster.Name && old.Share > 0 })
			if wasReached || cluster.Share == 0 || r.Same() {
				continue
			}
			if f := c.proxies.New.clusterError(cluster.Name, clientOf(&t)); f != nil {
				r.addReason(rejectedClusterReason(c.proxies, was, cluster.Name, f, &t).causedBy(r.edit))
			}
		}
	}
}

// rejectedClusterReason is a review unless served requests move to an empty EDS file that nothing seems to fill.
func rejectedClusterReason(p proxyPair, was *node, cluster string, f *diag.Finding, t *diff.Traffic) Reason {
	at := diff.Change{File: f.File, Line: f.Span.Start.Line}
	reason := newReason(reasonRejected, f.File, at, theSubject+" sends requests to "+cluster)
	if !isAboutEmptyFile(f) {
		reason.Message += ", of which " + rejection(t.Client, string(diag.Rejected), bothVersions, f.Message)
		return reason.forReview(checkLoads)
	}

	reason.Message += ", whose EDS file has no assignment"
	wasServed := !answersWithError(was) && hostload.LossOf(t.Before).Total() < 1-negligible
	if !wasServed || !shouldListHosts(p, cluster) {
		return reason.forReview("another program fills the file")
	}
	reason.Message += ", so they fail"
	return reason
}

// isRejected reports whether a client has a use for the configuration of a result, but does not accept it.
func isRejected(r *simulate.Result) bool {
	return !r.Accepted() && r.Verdict != string(diag.NotApplicable)
}

// withoutClusterErrors returns options under which a client accepts every cluster.
func withoutClusterErrors(o simulate.Options, client diag.Client) *simulate.Options {
	o.AssumeAccepted = true
	out := o
	out.Clusters = replacedClusters{o.Clusters, func(name string) *eds.Resource { return standInFor(name, client, &o) }}
	return &out
}

// standInFor replaces a cluster whose errors leave no shares to compute, such as a port that is not a number, and returns nil for
// any other. Requests are then followed as far as the cluster, as for one whose endpoints come from a management server.
func standInFor(name string, client diag.Client, o *simulate.Options) *eds.Resource {
	r := o.Clusters.Assignment(name)
	if r == nil || r.Cluster == nil {
		return nil
	}
	if result, err := simulate.FromResource(r, client, o); err != nil || !isRejected(result) {
		return nil
	}
	standIn := eds.AbsentResource(r.File)
	standIn.Name, standIn.Assignment = name, &endpointv3.ClusterLoadAssignment{ClusterName: name}
	standIn.Cluster = &eds.Cluster{File: r.Cluster.File, Message: &clusterv3.Cluster{
		Name: name, ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
	}}
	return standIn
}
