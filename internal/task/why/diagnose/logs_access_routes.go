package diagnose

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// loggedRoutes finds the clusters of the logged requests whose host does not show one, by their virtual hosts.
type loggedRoutes struct {
	authorities *route.Authorities
	clusters    map[string]*workspace.Assignment
	isAsked     func(cluster string) bool
	hidesHosts  bool // a cluster of the question may have addresses that the input does not list
}

func (d *diagnosis) newLoggedRoutes(clusters map[string]*workspace.Assignment, asked map[string]bool) *loggedRoutes {
	var chains []*deployment.Chain
	for _, p := range d.inv.Proxies() {
		if p.LacksListeners() && d.proxies[p.File] == nil { // one from LDS may have taken any request
			chains = nil
			break
		}
		chains = append(chains, p.Chains()...)
	}
	isAsked := func(cluster string) bool { return asked[cluster] || d.named[cluster] }
	hidesHosts := slices.ContainsFunc(d.inQuestion, func(r *eds.Resource) bool { return r.Kind() != eds.KindAssignment || selector.UsesDNS(r) })
	return &loggedRoutes{route.IndexAuthorities(chains), clusters, isAsked, hidesHosts}
}

// candidates returns the clusters to which some requests may have gone, or nil if they are unknown or there may be none.
func (l *loggedRoutes) candidates(r loggedRequests) []string {
	if r.tookNoRoute() || r.wasLocal() {
		return nil
	}
	return l.authorities.Clusters(route.Logged{Authority: r.Authority, NoHost: r.NoHost, Forwarded: r.Host != "" || r.flag != ""})
}

// sole returns the only candidate, or "". That is never an aggregate cluster, whose requests are counted under its members.
func (l *loggedRoutes) sole(candidates []string) string {
	if len(candidates) != 1 || len(l.membersOf(candidates[0])) > 0 {
		return ""
	}
	return candidates[0]
}

func (l *loggedRoutes) isInQuestion(cluster string) bool {
	members := l.membersOf(cluster)
	return l.isAsked(cluster) || len(members) > 0 && grouping.Every(members, l.isAsked)
}

// mayBeInQuestion is false if requests took no route, went to another cluster's host, or have an authority that leads elsewhere.
// owners are the clusters that list their host.
func (l *loggedRoutes) mayBeInQuestion(r loggedRequests, candidates, owners []string) bool {
	mayLeadThere := func(cluster string) bool {
		return l.isAsked(cluster) || slices.ContainsFunc(l.membersOf(cluster), l.isAsked)
	}
	switch {
	case r.tookNoRoute(), r.NoHost && r.flag == "":
		return false
	case candidates != nil && !slices.ContainsFunc(candidates, mayLeadThere):
		return false
	case len(owners) > 0:
		return slices.ContainsFunc(owners, l.isAsked)
	}
	return r.Host == "" || l.hidesHosts
}

// membersOf returns none unless the cluster is an aggregate.
func (l *loggedRoutes) membersOf(cluster string) []string {
	if a := l.clusters[cluster]; a != nil && a.Resource.IsAggregate() {
		return policy.AggregateMembers(a.Resource.Cluster.Message)
	}
	return nil
}
