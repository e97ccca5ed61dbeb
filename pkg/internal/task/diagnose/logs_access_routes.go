package diagnose

import (
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// loggedRoutes relates the logged requests without a known host to a narrowed question, by their virtual hosts.
type loggedRoutes struct {
	authorities *route.Authorities
	clusters    map[string]*workspace.Assignment
	isAsked     func(cluster string) bool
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
	return &loggedRoutes{route.IndexAuthorities(chains), clusters, isAsked}
}

// follow reports whether some requests can only have gone to clusters in the question. sole is set if that is one cluster, and
// no aggregate, whose requests are counted under its members.
func (l *loggedRoutes) follow(r loggedRequests) (sole string, inQuestion bool) {
	if r.tookNoRoute() {
		return "", false
	}

	request := route.Logged{Authority: r.Authority, NoHost: r.NoHost, Forwarded: r.Host != "" || r.flag != ""}
	candidates := l.authorities.Clusters(request)
	if len(candidates) == 0 || !every(candidates, l.isInQuestion) {
		return "", false
	}

	if len(candidates) == 1 && len(l.membersOf(candidates[0])) == 0 {
		return candidates[0], true
	}
	return "", true
}

func (l *loggedRoutes) isInQuestion(cluster string) bool {
	members := l.membersOf(cluster)
	return l.isAsked(cluster) || len(members) > 0 && every(members, l.isAsked)
}

// membersOf returns none unless the cluster is an aggregate.
func (l *loggedRoutes) membersOf(cluster string) []string {
	if a := l.clusters[cluster]; a != nil && a.Resource.IsAggregate() {
		return eds.AggregateMembers(a.Resource.Cluster.Message)
	}
	return nil
}
