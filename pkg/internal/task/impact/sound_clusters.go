package impact

import (
	"errors"
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// simulateFlows follows a flow of each side without the errors that both have. If now is nil, the requests match no route.
func (c *chainComparison) simulateFlows(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	type simulator func(*workspace.Proxy, *route.Flow, diag.Client, *simulate.Options) (*simulate.Result, error)
	old, current := c.proxies.Old, c.proxies.New
	oldOptions, options := old.options, current.options
	both := func(run simulator) (before, after *simulate.Result, err error) {
		before, oldErr := run(old.routing, was, client, oldOptions)
		after = &simulate.Result{Name: was.Name, Verdict: string(diag.Accept), Unavailable: 1}
		if now != nil {
			after, err = run(current.routing, now, client, options)
		}
		return before, after, errors.Join(oldErr, err)
	}
	before, after, err = both((*workspace.Proxy).Simulate)
	if err == nil && (!accepts(before) || !accepts(after)) {
		oldOptions = asIfSound(oldOptions, client)
		if !c.hasNewClusterError(now, client) {
			options = asIfSound(options, client)
		}
		before, after, err = both((*workspace.Proxy).Simulate)
	}
	if err == nil && !before.Accepted() && (now == nil || !after.Accepted()) { // the error is in the listener or its routes
		before, after, err = both((*workspace.Proxy).SimulateAsAccepted)
	}
	if err != nil || now == nil || client != diag.Envoy || !after.Accepted() {
		return before, after, err
	}
	if f := current.routing.Obstacle(); c.isNewObstacle(old.routing.Obstacle(), f) {
		after = &simulate.Result{Name: after.Name, Unavailable: 1}
		obstacle.SetVerdict(after, coverage.Rejection(f, client))
	}
	return before, after, nil
}

func accepts(r *simulate.Result) bool { return r.Accepted() || r.Verdict == string(diag.NotApplicable) }

// clusterError returns the finding for which a client does not accept a cluster of the proxy or its endpoints, or nil.
func (p *proxy) clusterError(name string, client diag.Client) *diag.Finding {
	r := p.Assignment(name)
	if r == nil {
		return nil
	}
	if result, err := simulate.FromResource(r, client, p.options); err == nil && !accepts(result) {
		return result.Cause
	}
	return nil
}

// hasNewClusterError reports whether a flow, which may be nil, leads to a cluster with an error that no old cluster has.
// Whether one more instance of an old error fails the gate is for addRejections to say.
func (c *chainComparison) hasNewClusterError(flow *route.Flow, client diag.Client) bool {
	old, current := c.proxies.Old, c.proxies.New
	return flow != nil && slices.ContainsFunc(flow.Split(client, current.runtime, current.options).Targets, func(t simulate.Target) bool {
		f := current.clusterError(t.Cluster, client)
		hadIt := func(name string) bool { return obstacle.SameRuleAndField(old.clusterError(name, client), f) }
		return f != nil && !hadIt(t.Cluster) && !slices.ContainsFunc(old.clusters, func(r *eds.Resource) bool { return hadIt(clusterOf(r).GetName()) })
	})
}

// reviewUnsoundClusters asks for a review of requests that begin to reach a cluster with an old error. If the error is real,
// they fail, but nothing shows that it is.
func (c *chainComparison) reviewUnsoundClusters(r *Result) {
	for _, t := range r.Traffic {
		client := diag.Envoy
		if t.Client != client.String() {
			client = diag.GRPC
		}
		for _, cluster := range t.After.Clusters {
			wasReached := slices.ContainsFunc(t.Before.Clusters, func(old simulate.ClusterShare) bool { return old.Name == cluster.Name && old.Share > 0 })
			if wasReached || cluster.Share == 0 || r.Same() {
				continue
			}
			if f := c.proxies.New.clusterError(cluster.Name, client); f != nil {
				message := fmt.Sprintf("%s sends requests to %s, of which %s", theSubject, cluster.Name, rejection(t.Client, string(diag.Rejected), bothVersions, f.Message))
				at := diff.Change{File: f.File, Line: f.Span.Start.Line}
				r.addReason(newReason(reasonRejected, f.File, at, message).forReview(checkLoads).causedBy(r.edit))
			}
		}
	}
}

// asIfSound returns options under which a client accepts every cluster.
func asIfSound(o *simulate.Options, client diag.Client) *simulate.Options {
	plain, out := *o, *o
	plain.AssumeAccepted, out.AssumeAccepted = true, true
	out.Clusters = soundClusters{o.Clusters, client, &plain}
	return &out
}

// soundClusters stands in for the clusters whose errors leave no shares to compute, such as a port that is not a number.
// Requests are then followed as far as the cluster, as for one whose endpoints come from a management server.
type soundClusters struct {
	simulate.ClusterSet
	client  diag.Client
	options *simulate.Options
}

func (s soundClusters) Assignment(name string) *eds.Resource {
	r := s.ClusterSet.Assignment(name)
	if r == nil || r.Cluster == nil {
		return r
	}
	if result, err := simulate.FromResource(r, s.client, s.options); err != nil || accepts(result) {
		return r
	}
	standIn := eds.AbsentResource(r.File)
	standIn.Name, standIn.Assignment = name, &endpointv3.ClusterLoadAssignment{ClusterName: name}
	standIn.Cluster = &eds.Cluster{File: r.Cluster.File, Message: &clusterv3.Cluster{
		Name: name, ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
	}}
	return standIn
}
