package rewrite

import (
	"cmp"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// losesService reports whether requests that reached a host in service no longer do, in every locality mode that may apply.
// Dropping all requests is no accident.
func losesService(t *diff.Traffic) bool {
	for _, mode := range t.Modes() {
		isKnown := mode.Before.Accepted() && mode.After.Accepted()
		if !isKnown || !isServed(mode.Before) || isServed(mode.After) || mode.After.Dropped >= 1 {
			return false
		}
	}
	return true
}

func isServed(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Share > 0 && !outage.IsDown(e.Health) })
}

func hasLEDS(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLedsClusterLocalityConfig() != nil }

// refuseOutage refuses an update that leaves the requests of some viewpoint without a host.
func (j *judgement) refuseOutage(f *File, p Proposal) *Refusal {
	if len(j.unserved) == 0 || slices.ContainsFunc(j.now.Assignment.GetEndpoints(), hasLEDS) {
		return nil
	}

	fault := outage.Refusing // as for an empty subset
	if !outage.MayHaveHostInService(j.now.Assignment) {
		fault = outage.FaultOf(j.now.Resource)
	}
	needed := grouping.Where(f.clustersOf(j.now, fault, p), func(c outage.Cluster) bool { return outage.Edit.Counts(outage.Of(c)) })
	switch {
	case len(needed) == 0:
		return nil
	case fault != outage.Refusing:
		return refuseLastHost(j.was.Name, needed)
	}

	// The routes of the new version count, because they may have left a subset together with its hosts.
	inUse := grouping.Where(f.viewpoints(j.settings, []*workspace.Assignment{j.now}), func(v viewpoint) bool { return !v.assumed })
	for _, v := range j.unserved {
		if !slices.ContainsFunc(inUse, func(now viewpoint) bool { return now.subset == v.subset }) {
			continue
		}

		refusal := &Refusal{Kind: Outage, Reason: fmt.Sprintf("%sno request to %s would reach a host in service", v.introduction(), j.was.Name)}
		if v.subset != "" {
			refusal.Advice = "first give that subset another host, or move its routes to another subset"
		}
		return refusal
	}
	return nil
}

// findUnservedWithSmallTables is for a cluster whose hash tables are too large for its shares. Their size does not decide whether
// requests are served.
func (j *judgement) findUnservedWithSmallTables(f *File) error {
	small := judgement{versions: j.versions, maxLoad: j.maxLoad, isAccepted: j.isAccepted}
	small.settings = func(a *workspace.Assignment) *simulate.Options {
		options := *j.settings(a)
		options.SmallTables, options.Budget = true, nil
		return &options
	}

	err := small.run(f)
	j.unserved = small.unserved
	return err
}

// refuseLastHost refuses to leave an assignment without a host in service.
func refuseLastHost(name string, needed []outage.Cluster) *Refusal {
	reason := name + " would have no host in service"
	for _, c := range needed {
		if aggregate, found := outage.StrandedAggregate(c); found {
			reason += fmt.Sprintf(", and no other member of the aggregate cluster %q can serve its requests", aggregate)
			return &Refusal{Kind: LastMember, Reason: reason, Advice: "first add the new hosts, or give the aggregate cluster another member with hosts"}
		}
	}
	return &Refusal{Kind: Outage, Reason: reason}
}

// clustersOf returns the cluster of an assignment in every proxy that has it.
func (f *File) clustersOf(a *workspace.Assignment, fault outage.Fault, p Proposal) []outage.Cluster {
	name := a.ClusterName()
	proxies := grouping.Where(f.ws.ClusterDeployments(), func(d *deployment.Deployment) bool { return d.Assignment(name) != nil })
	if len(proxies) == 0 || a.Cluster.File == f.Name && len(f.Configs) > 0 { // then the routes may be changing too
		proxies = []*deployment.Deployment{a.Deployment}
	}

	return grouping.Map(proxies, func(d *deployment.Deployment) outage.Cluster {
		hosts := cmp.Or(d.Assignment(name), a.Resource)
		return outage.Cluster{Proxy: d, Hosts: hosts, Fault: fault, Clients: a.Validation.Clients, NewVersion: p.newVersion}
	})
}

// newVersion returns a cluster with the hosts that the command gives it.
func (p Proposal) newVersion(r *eds.Resource) *eds.Resource {
	file := workspace.AbsPath(r.File)
	for _, after := range append([]*eds.File{p.After}, p.Together...) {
		if workspace.AbsPath(after.Name) != file {
			continue
		}
		for _, edited := range after.Own() {
			if edited.Kind() == eds.KindAssignment && edited.Name == r.Name {
				changed := *r
				changed.Assignment = edited.Assignment
				return &changed
			}
		}
	}
	return r
}

// removedCluster refuses a version that lacks a cluster to which routes in other files send requests.
func (f *File) removedCluster(pairs []versions, after *eds.File) *Refusal {
	if len(f.Configs) > 0 { // its routes may go too
		return nil
	}

	for _, p := range pairs {
		if p.now != nil || p.was.Cluster == nil || !outage.MayHaveHostInService(p.was.Assignment) {
			continue
		}
		name := p.was.ClusterName()
		stays := slices.ContainsFunc(after.Resources, func(r *eds.Resource) bool { return r.Cluster != nil && r.ClusterName() == name })
		isRouted := func(d *deployment.Deployment) bool {
			return slices.ContainsFunc(d.Senders(name), deployment.Sender.MayHaveWeight)
		}
		if !stays && slices.ContainsFunc(f.ws.ClusterDeployments(), isRouted) {
			reason := fmt.Sprintf("routes still send requests to the cluster %q, which would be gone", name)
			return &Refusal{Kind: Outage, Reason: reason, Advice: "first remove the routes to that cluster"}
		}
	}
	return nil
}

// emptyDestination refuses a shift of routes to a cluster without a host in service.
func (f *File) emptyDestination(after *eds.File) *Refusal {
	destinations := after.Used()
	for _, cluster := range f.gaining {
		destinations = append(destinations, grouping.Where(f.Uses.DestinationsOf(f.Name, cluster), func(r *eds.Resource) bool { return r.File != f.Name })...)
	}

	for _, r := range destinations {
		gains := r.Cluster != nil && slices.Contains(f.gaining, r.ClusterName())
		if gains && r.Kind() == eds.KindAssignment && !hasUnusedHosts(r) && !outage.MayHaveHostInService(r.Assignment) {
			reason := fmt.Sprintf("requests would move to the cluster %q, which has no host in service", r.ClusterName())
			return &Refusal{Kind: Outage, Reason: reason, Advice: "first add or undrain hosts in that cluster"}
		}
	}
	return nil
}
